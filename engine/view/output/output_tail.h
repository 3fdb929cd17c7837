#pragma once
// The latest output of one step, in bounded memory, and the rules for which of it is shown.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/secrets/redactor.h"
#include "engine/journal/command_output.h"

namespace runbook {

class OutputTail {
 public:
  using Lines = std::vector<std::string>;

  void add(const CommandOutput& output, const Redactor& redactor, Timestamp now);

  /// Returns the latest line, of any call; an empty string if there is none.
  [[nodiscard]] std::string last_line() const;
  /// Returns the lines that are still being written.
  [[nodiscard]] Lines unfinished() const;
  /// Returns the lines to show while the step runs. A stream appears a second after its first line,
  /// so a command that prints a token and exits does not show it.
  [[nodiscard]] Lines window(Timestamp now) const;
  /// Returns the last lines that may stay after the step has succeeded.
  [[nodiscard]] Lines kept() const;
  /// Returns the number of such lines, including those that kept() omits.
  [[nodiscard]] std::size_t kept_count() const;
  /// If the recipe has used a command's stdout, returns the last of the other lines.
  [[nodiscard]] std::optional<Lines> without_used_stdout() const;

 private:
  struct Line {
    std::uint64_t order = 0;
    std::string text;
  };
  /// One stream of one call.
  struct Part {
    std::shared_ptr<const OutputSource> source;
    bool is_stdout = false;
    Timestamp since = 0;
    std::size_t count = 0;
    std::deque<Line> lines{};
    std::string unfinished{};

    [[nodiscard]] bool has_ended() const { return source && source->has_ended; }
    [[nodiscard]] bool is_used() const { return source && is_stdout && source->is_stdout_used; }
    [[nodiscard]] bool may_stay() const {
      return source && source->is_own && !is_used() && (!is_stdout || source->is_watched);
    }
  };

  Part& part_of(const CommandOutput& output, Timestamp now);
  [[nodiscard]] Lines merged(const std::function<bool(const Part&)>& is_wanted) const;

  std::vector<Part> parts_;
  std::uint64_t added_ = 0;
  std::size_t dropped_count_ = 0;  ///< the lines of dropped parts that could have stayed
  bool has_dropped_use_ = false;
};

}  // namespace runbook
