#pragma once
// What a check reports before a session. A check neither prints nor asks.

#include <functional>
#include <optional>
#include <string>

#include "engine/base/advice.h"
#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/journal/notices/notice.h"

namespace runbook {

struct [[nodiscard]] ResumeFinding {
  std::string note{};               ///< a line for the operator, whether or not the command stops
  std::optional<Notice> warning{};  ///< likewise, for the view of a session
  std::optional<Error> stop{};      ///< a terminal may choose one of its answers that have a key
  std::string question{};           ///< precedes those answers
};

/// What the checks need to know about the command, besides its RunOptions.
struct TypedResume {
  CommandLine::Options placement{};  ///< --here, --on and --update
  std::string environment{};         ///< the run_environment() of a new run
  bool can_ask = false;
  bool has_yes = false;
  bool has_once_for = false;
  bool has_continue = false;
  bool is_dry_run = false;
  std::function<std::string(Timestamp)> age{};  ///< returns "5m ago"
};

}  // namespace runbook
