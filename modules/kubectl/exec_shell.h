#pragma once
// The shell script that runs the command of kubectl.exec. kubectl exits with 0 if the connection to
// the node closes, so only the script's last line proves that the command has succeeded.

#include <string_view>

namespace runbook::kubectl {

/// The script prints this on stderr before it starts the command. It is a terminal code without
/// effect, so logs and results omit it.
inline constexpr std::string_view kExecStartMarker = "\033[0;0;0m";

/// Its last line is the one that kubectl prints for any other status. It exits before the marker in
/// a shell that drops variables such as `discovery.type`, as dash does. `exec` bypasses builtins.
inline constexpr const char* kExecScript =
    R"sh(odd() { grep -qsvz '^[A-Za-z_][A-Za-z0-9_]*=' /proc/$1/environ 2>/dev/null; }; )sh"
    R"sh(odd $$ && ! odd self && exit 1; printf '\033[0;0;0m' >&2 || exit; )sh"
    R"sh((exec "$@") && echo command terminated with exit code 0 >&2)sh";

}  // namespace runbook::kubectl
