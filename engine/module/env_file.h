#pragma once
// Env files: NAME=VALUE lines, as docker compose and shells read them.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct EnvValue {
  std::string name;
  std::string value;
  std::size_t line = 0;
  char quote = '\0';         ///< that was removed from both ends
  bool is_unclosed = false;  ///< it starts with a quote that does not close at its end
  bool is_exported = false;  ///< its line starts with `export`
};

/// How a value is read.
enum class EnvRules {
  /// A # behind a blank begins a comment, unless it stands in quotes, which may span lines. A $ and
  /// a backslash stay as they are; a quote behind a backslash ends the value only if no other does.
  today,
  /// Of runbook 0.1.0: quotes only around all that stands behind the =, and no comments there.
  first_release
};

/// Returns the values in order; a name may come twice. Throws Error(parameters_invalid), which
/// names the line, and never what stands there. REQUIRES: `text` is valid UTF-8 (text_file.h).
std::vector<EnvValue> parse_env_file(std::string_view text, EnvRules rules = EnvRules::today);

/// Returns the name for a message, or its line if it may be the end of a wrapped base64 value.
std::string shown_name(const EnvValue& value);

/// Returns how a shell or Docker Compose would read the value differently, as text that follows
/// "the value of NAME". Empty if they would not. It never quotes the value.
std::string shell_difference(const EnvValue& value);

}  // namespace runbook
