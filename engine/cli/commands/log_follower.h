#pragma once
// `runbook logs -f`: prints the logs of a run's steps as another process writes them.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/store/store.h"
#include "engine/view/text_stream.h"

namespace runbook {

/// Copies a log to `out` in blocks of whole lines, so a log of any size needs little memory. On a
/// terminal, control characters are removed. Throws Error(file_unreadable).
void print_log(TextStream& out, const std::filesystem::path& log);

/// Prints what is new each time it looks.
class LogFollower {
 public:
  /// Follows the steps at `path` and below it, or all if it is empty. `logs` is the folder of the
  /// run's logs. `store` and `out` must outlive this.
  LogFollower(Store& store, std::string run, std::filesystem::path logs, std::string path,
              TextStream& out);

  /// Prints the whole lines that the steps wrote since the last look, attempt by attempt. A log
  /// that cannot be read is left out. Throws Error(run_not_found | journal_corrupt).
  void look();
  /// Returns whether a step that was asked for has begun.
  bool has_begun() const { return begun_; }
  const RunState& state() const { return state_; }

 private:
  struct Log {
    std::uint32_t attempt = 1;
    std::uintmax_t printed = 0;  ///< bytes
  };
  void read_events();
  bool is_wanted(const StepState& step) const;
  void print_new(const StepState& step);
  void print_rest(const StepState& step, Log& log);

  Store& store_;
  std::string run_;
  std::filesystem::path logs_;
  std::string path_;
  TextStream& out_;
  RunState state_;
  std::map<std::uint32_t, std::vector<Log>> printed_;  ///< by the step's index, then by attempt
  std::string last_heading_;
  bool begun_ = false;
};

}  // namespace runbook
