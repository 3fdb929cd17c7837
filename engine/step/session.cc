#include "engine/step/session.h"

#include <utility>

#include "engine/base/path.h"
#include "engine/journal/notices/notice_kinds.h"
#include "engine/journal/records/replay_warning.h"
#include "engine/journal/undo_order.h"

namespace runbook {

Session::Session(Loop& the_loop, Journal& the_journal, SecretVault& the_vault,
                 const Redactor& the_redactor, SessionSettings the_settings)
    : loop(the_loop),
      journal(the_journal),
      vault(the_vault),
      redactor(the_redactor),
      settings(std::move(the_settings)),
      root{.path = {}, .attempt = &top, .cancel = Cancel::root(), .mode = Mode::act},
      logs(settings.run_folder.empty() ? std::filesystem::path{} : settings.run_folder / "logs",
           redactor, loop.clock()),
      first_action(loop) {
  if (settings.collect_undos) {
    above_undos = enclosing_paths(steps_to_undo(state()));
  }
}

Task<void> Session::prepare_to_act() {
  if (std::optional<event::ValueRecorded> record = locations.unsaved(state())) {
    journal.append(std::move(*record));
  }
  return first_action.prepare(settings.resumed ? before_first_action : nullptr, root.cancel);
}

void Session::log(const Scope& scope, std::string_view line) {
  const Attempt& attempt = *scope.attempt;
  if (const StepState* step = state().find_step(attempt.path)) {
    logs.write(step->index + 1, attempt.path, attempt.number, "log", line);
  }
}

void Session::log_output(const Scope& scope, std::string_view stream, std::string_view lines) {
  if (lines.empty()) {
    return;
  }
  const Attempt& attempt = *scope.attempt;
  if (const StepState* step = state().find_step(attempt.path)) {
    logs.write_masked(step->index + 1, attempt.path, attempt.number, stream, lines);
  }
}

std::filesystem::path Session::log_file(const Scope& scope) const {
  const Attempt& attempt = *scope.attempt;
  const StepState* step = state().find_step(attempt.path);
  return step == nullptr ? std::filesystem::path()
                         : logs.file(step->index + 1, attempt.path, attempt.number);
}

void Session::warn(const std::string& kind, const Sentence& text, const std::string& step) const {
  if (!notice_kind(kind).is_recorded()) {
    show(Notice::warning(kind, text));
    return;
  }
  record_replay_warning(
      journal, {.step = step, .kind = kind, .text = vault.conceal(sentence_text(text))}, 0);
  show(Notice::warning(kind, step.empty() ? text : step + ": " + text));
}

void Session::show_wait(const Scope& scope, const std::string& why, Timestamp until) {
  const StepState* step = state().find_step(scope.attempt->path);
  const std::string shown = vault.conceal(std::string_view(why));
  const bool is_new = step != nullptr && (step->waiting_for != shown ||
                                          (!shown.empty() && step->waiting_until != until));
  if (is_new) {
    journal.append(event::StepWaiting{.why = shown, .until = until}, step->path,
                   scope.attempt->number);
  }
}

}  // namespace runbook
