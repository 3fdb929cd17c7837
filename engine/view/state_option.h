#pragma once
// Completes the commands that messages suggest. They are written for the default store and the
// caller's latest run, so they may need --state or a run ID.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

class StateOption {
 public:
  /// Adds nothing.
  StateOption() = default;
  /// Adds the folder to `commands`, those that take the option, whose texts must outlive this.
  StateOption(std::string_view folder, std::vector<std::string_view> commands);

  /// Returns a copy that also names `run` in commands that have no run, or @last.
  StateOption for_run(std::string run) const;

  /// Returns `text` with the option in each command: "runbook resume --state FOLDER 7f3a".
  std::string put_into(std::string_view text) const;

 private:
  std::string option_;  ///< " --state FOLDER"; empty: found without
  std::vector<std::string_view> commands_;
  std::string run_;  ///< may be empty
};

}  // namespace runbook
