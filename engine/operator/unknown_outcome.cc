#include "engine/operator/unknown_outcome.h"

#include <algorithm>
#include <utility>

#include "engine/module/decoded_output.h"
#include "engine/operator/prompts.h"

namespace runbook {
namespace {

/// Returns what a key says of the step; nullopt if the question is left.
std::optional<Instruction::Kind> meaning_of(const std::optional<std::string>& key) {
  return is_key(key, PromptKey::yes)           ? std::optional(Instruction::Kind::call_done)
         : is_key(key, PromptKey::no)          ? std::optional(Instruction::Kind::not_done)
         : is_key(key, PromptKey::mark_done)   ? std::optional(Instruction::Kind::mark_done)
         : is_key(key, PromptKey::mark_failed) ? std::optional(Instruction::Kind::mark_failed)
                                               : std::nullopt;
}

/// Returns the result that the next lines of the recipe read; nullopt if the question is left.
Task<std::optional<Json>> ask_result(OperatorDialog& dialog, std::string step, bool is_of_call,
                                     CancelPtr cancel) {
  const RunState& state = dialog.parts.journal.state();
  for (;;) {
    Prompt shown = result_prompt(state, step, is_of_call);
    const std::optional<std::string> text = co_await dialog.prompt(std::move(shown), cancel);
    if (!text) {
      co_return std::nullopt;
    }
    try {
      const Json result = text->empty() ? Json() : parse_json(*text, "the result");
      const auto is_bare = [&result](const CallState* call) {
        return is_bare_output(call->arguments, result);
      };
      if (!is_of_call || std::ranges::none_of(state.open_calls_of(step), is_bare)) {
        co_return result;
      }
      dialog.reporter.notice(R"(the result needs the field "value")");
    } catch (const Error&) {
      dialog.reporter.notice("invalid JSON; strings must be \"in double quotes\"");
    }
  }
}

/// Asks until something can be done. Throws Cancelled.
Task<OutcomeVerdict> ask_decision(OperatorDialog& dialog, const Error& unknown, CancelPtr cancel) {
  const RunState& state = dialog.parts.journal.state();
  for (;;) {
    Prompt shown = unknown_prompt(*state.find_step(unknown.path), state, unknown.message);
    const std::optional<std::string> key = co_await dialog.prompt(std::move(shown), cancel);
    if (is_key(key, PromptKey::rerun)) {
      co_return OutcomeVerdict::rerun;
    }
    const std::optional<Instruction::Kind> kind = meaning_of(key);
    if (!kind) {
      co_return OutcomeVerdict::none;
    }
    Instruction said = dialog.instruction(*kind, unknown.path);
    said.reason = "decided at the terminal: " + unknown.message;
    if (kind == Instruction::Kind::mark_done || kind == Instruction::Kind::call_done) {
      std::optional<Json> result =
          co_await ask_result(dialog, unknown.path, kind == Instruction::Kind::call_done, cancel);
      if (!result) {
        continue;
      }
      said.result = std::move(*result);
    }
    if (dialog.try_take(said)) {
      co_return OutcomeVerdict::settled;
    }
  }
}

}  // namespace

Task<OutcomeVerdict> decide_unknown(OperatorDialog& dialog, Error unknown) {
  const Session& session = dialog.parts.session;
  if (!dialog.reporter.observer.can_ask() || session.is_stopping() ||
      session.state().find_step(unknown.path) == nullptr) {
    co_return OutcomeVerdict::none;
  }
  co_await dialog.parts.journal.durable();
  const OperatorDialog::Turn turn(dialog, unknown.path, session.root.cancel);
  try {
    co_return co_await ask_decision(dialog, unknown, turn.node());
  } catch (const Cancelled&) {
    if (session.is_stopping()) {
      co_return OutcomeVerdict::none;
    }
  }
  co_return OutcomeVerdict::settled;  // somebody decided elsewhere
}

}  // namespace runbook
