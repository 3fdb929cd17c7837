#pragma once
// Formats every line of the commands' output, for --verbose.

#include <map>
#include <string>
#include <string_view>

#include "engine/base/secrets/redactor.h"
#include "engine/journal/command_output.h"
#include "engine/view/style.h"

namespace runbook {

/// Returns the rule in front of a line of output.
std::string_view output_rule(const Style& style);

class VerboseLines {
 public:
  /// `redactor` must outlive it.
  VerboseLines(const Redactor& redactor, Style style) : redactor_(redactor), style_(style) {}

  void event(const Event& event);
  /// Formats finished lines. Those of concurrent steps start with the step's name.
  std::string lines(const CommandOutput& output);
  /// Formats an unfinished line for a view that cannot replace it. Returns an empty string unless
  /// it has lasted a second, and later unless it has changed and five seconds have passed.
  std::string unfinished(const CommandOutput& output, Timestamp now);

 private:
  struct Unfinished {
    std::string printed;
    Timestamp due = 0;
  };
  struct Step {
    bool is_concurrent = false;
    Unfinished out, err;
  };

  std::string prefixed(const std::string& step, std::string_view lines);

  const Redactor& redactor_;
  Style style_;
  std::map<std::string, Step> running_;
  std::string heading_;  ///< the step that the previous lines belong to
};

}  // namespace runbook
