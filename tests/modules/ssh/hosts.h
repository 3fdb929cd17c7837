#pragma once
// Hosts that recipes log in to by ssh: folders, which a stand-in for ssh runs commands in, or those
// of a real server (tests/real/ssh_server.sh; the second tier), which all names lead to.

#include <filesystem>
#include <string>

#include "tests/support/program.h"

namespace runbook::test {

/// When a ssh on PATH kills the engine, or the ssh behind it: so a call is cut off at a known
/// moment.
enum class CutOff { before, during, after, lost };

class Hosts {
 public:
  enum class Kind { folders, server };
  explicit Hosts(Kind kind);
  ~Hosts();
  Hosts(const Hosts&) = delete;
  Hosts& operator=(const Hosts&) = delete;

  bool is_server() const { return server_ != 0; }
  Environment environment() const;
  /// The home folder of a host's user.
  std::filesystem::path home(const std::string& host = "web1") const;
  /// Interrupts the first ssh whose arguments contain `words`, or the first such request on a
  /// channel. In a folder, the command of a separate ssh ends with it.
  void cut_off(CutOff moment, const std::string& words) const;
  /// From now on sudo of all hosts wants this password.
  void want_password(const std::string& password) const;
  /// Gives the user of a server this login shell.
  void use_login_shell(const std::filesystem::path& shell) const;
  /// That of a server.
  std::string port() const;
  std::string read(const std::string& name) const { return folder_.read(name); }
  const std::filesystem::path& folder() const { return folder_.path(); }

 private:
  const Folder folder_;
  int server_ = 0;
};

}  // namespace runbook::test
