#pragma once
// The output of commands on its way from a call to a view.

#include <memory>
#include <string>

namespace runbook {

/// The call that has printed some output. The session updates it until the step ends.
struct OutputSource {
  bool is_own = false;  ///< a command of the recipe, and not a module's query
  bool has_ended = false;
  bool is_watched = false;      ///< the recipe has the result, and any use of stdout is noticed
  bool is_stdout_used = false;  ///< read, returned or decoded, so it may be a token
};

struct CommandOutput {
  std::string step;
  /// Masked, but not sanitized. The last line may lack its newline.
  std::string text;
  bool is_stdout = false;
  /// The command is still writing this line. The stream's next output replaces it.
  bool is_unfinished = false;
  std::shared_ptr<const OutputSource> source{};  ///< null if the output was read from a log
};

}  // namespace runbook
