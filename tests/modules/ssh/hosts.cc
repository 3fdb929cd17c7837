#include "tests/modules/ssh/hosts.h"

#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "engine/base/fs/file.h"
#include "tests/support/real_cache.h"

namespace runbook::test {

namespace fs = std::filesystem;

namespace {

const fs::path kHere = fs::path(SOURCE_FOLDER) / "tests/modules/ssh";

/// Before the real ssh or the stand-in. Descriptor 3 is for what runs in the background, which
/// would have no stdin.
constexpr const char* kCuttingSsh = R"sh(#!/bin/sh
here=$(dirname -- "$0")
printf '%s\n' "$*" >>"$here/asked"
# The request to close a connection can outlive the engine.
case " $* " in *" -O stop "*) exec "$here/uncut_ssh" "$@" ;; esac
# The ssh of a service is not below the engine, nor does it end with it. Those before it were.
if [ -z "${RUNBOOK_SERVICE:-}" ]; then
  pid=$PPID
  while [ "$(cat "/proc/$pid/comm")" != runbook ]; do pid=$(cut -d ' ' -f 4 "/proc/$pid/stat") || exit 255; done
  echo "$pid" >"$here/engine.$$"
  mv "$here/engine.$$" "$here/engine"  # at once: another ssh may be reading it
fi
kill_engine() {
  kill -9 "$(cat "$here/engine")"
  [ "${RUNBOOK_SERVICE:-}" ] || sleep 60
}
# Passes on the requests of a channel, which is process $$.
relay() {
  while read -r token count && IFS= read -r line; do
    request=$(printf '%s\n' "$token $count" "$line"; head -n "$count"; echo .) moment=none
    case " $line " in *"$(cat "$here/words")"*) ! mkdir "$here/cut" || moment=$(cat "$here/moment") ;; esac
    case $moment in
      none) printf %s "${request%.}"; continue ;;
      1 | 3) printf %s "${request%.}"; sleep 0.5 ;;
      2) printf %s "${request%.}" | "$here/uncut_ssh" "$@" >/dev/null ;;
    esac
    if [ "$moment" = 3 ]; then kill -9 $$; else kill -9 "$(cat "$here/engine")"; fi
    return
  done
}
case " $* " in
  *" serve ")
    if [ -e "$here/words" ]; then
      mkfifo "$here/requests.$$"
      exec 3<&0
      relay "$@" <&3 >"$here/requests.$$" 2>/dev/null &
      exec <"$here/requests.$$" 3<&-
    fi ;;
  *"$(cat "$here/words" 2>/dev/null || echo '"nothing"')"*)
    if mkdir "$here/cut" 2>/dev/null; then
      exec 3<&0
      case $(cat "$here/moment") in
        0) kill_engine ;;
        1) "$here/uncut_ssh" "$@" <&3 & sleep 0.5; kill_engine; wait; exit ;;
        2) "$here/uncut_ssh" "$@" >/dev/null; kill_engine ;;
        3) "$here/uncut_ssh" "$@" <&3 & sleep 0.5; kill -9 $!; exit 255 ;;
      esac
    fi ;;
esac
exec "$here/uncut_ssh" "$@"
)sh";

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace

Hosts::Hosts(Kind kind) {
  fs::create_directories(folder() / "bin/on_hosts");
  write_file_atomically(folder() / "bin/ssh", kCuttingSsh, 0755);
  if (kind == Kind::folders) {
    fs::copy(kHere / "stand_in/ssh", folder() / "bin/uncut_ssh");
    folder_.write("bin/recorded", (kHere / "recorded").string());
    return;
  }
  server_ = start_program(
      {"setpriv", "--pdeathsig", "TERM", "sh",
       (fs::path(SOURCE_FOLDER) / "tests/real/ssh_server.sh").string(), folder().string()},
      folder(), {{"RUNBOOK_REAL_CACHE", real_cache().string()}});
  while (!fs::exists(folder() / "ready")) {
    if (waitpid(server_, nullptr, WNOHANG) != 0) {
      server_ = 0;
      throw std::runtime_error("no ssh server: " + folder_.read("background.out"));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  std::string config = folder_.read("config");
  folder_.write("config", config.replace(config.find("server"), 6, "*"));  // any host is this one
  write_file_atomically(
      folder() / "bin/uncut_ssh",
      "#!/bin/sh\nexec \"${RUNBOOK_TEST_SSH:-/usr/bin/ssh}\" -F \"${0%/*}/../config\" \"$@\"\n",
      0755);
}

Hosts::~Hosts() {
  if (is_server()) {
    kill(server_, SIGTERM);
    wait_for(server_);
  }
}

Environment Hosts::environment() const {
  return {{"PATH", (folder() / "bin").string() + ":" + variable("PATH")}};
}

fs::path Hosts::home(const std::string& host) const {
  return is_server() ? folder() / "home" : folder() / "bin/hosts" / host;
}

std::string Hosts::port() const {
  const std::string config = read("config");
  const std::size_t port = config.find("Port ") + 5;
  return config.substr(port, config.find('\n', port) - port);
}

void Hosts::use_login_shell(const fs::path& shell) const {
  std::string users = read("passwd");
  const std::size_t end = users.find('\n');  // of root's line
  const std::size_t begin = users.rfind(':', end) + 1;
  // In place, because the server has this file mounted.
  std::ofstream(folder() / "passwd") << users.replace(begin, end - begin, shell.string());
}

void Hosts::cut_off(CutOff moment, const std::string& words) const {
  folder_.write("bin/moment", std::to_string(static_cast<int>(moment)));
  folder_.write("bin/words", words);
}

void Hosts::want_password(const std::string& password) const {
  const fs::path bin = folder() / (is_server() ? "bin" : "bin/on_hosts");
  fs::copy(kHere / "stand_in/sudo", bin / "sudo", fs::copy_options::overwrite_existing);
  if (!password.empty()) {
    folder_.write(fs::relative(bin / "password", folder()).string(), password + "\n");
  }
}

}  // namespace runbook::test
