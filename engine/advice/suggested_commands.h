#pragma once
// Renders the commands that a message suggests. Modules, recipes and recorded errors write them for
// the usual case: "runbook resume", for the latest run in the default store.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// How the user continues after correcting the cause of an error.
enum class Continuation : std::uint8_t {
  resume,
  undo,
  start,  ///< no run was created
  plan,
  repeat_command
};

struct SuggestionContext {
  Continuation continuation = Continuation::resume;
  std::string run{};     ///< for commands that name no run, or @last; may be empty
  std::string recipe{};  ///< of a plan that has no run
  std::string state{};   ///< the value of --state; empty for the default store
  std::vector<std::string_view> state_commands{};  ///< the commands that take --state

  // Options for the commands that execute `run`. A command that has the option keeps its own.
  std::string until{};  ///< only for a resume
  bool is_here = false;
  bool is_mocked = false;
};

/// Adapts the commands in `text` to the context, and keeps the advice around them.
std::string render_suggestions(std::string_view text, const SuggestionContext& context);

}  // namespace runbook
