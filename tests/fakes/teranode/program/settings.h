#pragma once
// The settings of a node: settings.conf, then settings_local.conf, and the environment wins.

#include <map>
#include <string>

namespace teranode {

class Settings {
 public:
  /// Reads the files of the working folder. What the stand-in is told for good may stand at the end
  /// of the program's own file, as lines that begin with `standin_`.
  Settings();

  /// The value of the key with the longest context that has one: of `key.docker.m`, `key.docker`
  /// and `key` if SETTINGS_CONTEXT is docker.m. `${other}` in it is the value of that key.
  std::string get(const std::string& key, const std::string& otherwise = "") const;
  int number(const std::string& key, int otherwise) const;
  bool is_true(const std::string& key) const { return get(key) == "true"; }
  /// All settings, including secrets, as Teranode logs them at each start.
  std::string listing() const;

 private:
  std::map<std::string, std::string> values_;
};

/// What a test wants to go wrong now: the files are read again. Of `key = asset 3, p2p` it is 3 for
/// asset, 0 for p2p, and -1 for all others.
int fault(const std::string& key, const std::string& service);

}  // namespace teranode
