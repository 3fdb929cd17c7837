#include "engine/session/conflict_report.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>

#include "engine/advice/decision.h"
#include "engine/advice/invocation.h"
#include "engine/base/advice_text.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_options.h"
#include "engine/step/replay/replay_conflicts.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

std::string indented_details(const std::string& details) {
  std::string text;
  std::istringstream lines(details);
  for (std::string line; std::getline(lines, line);) {
    text += "\n  " + line;
  }
  return text;
}

/// Returns the names that cover an unfinished step which the session has not reached.
std::vector<std::string> unused_answers(std::vector<std::string> names, const RunState& state) {
  std::erase_if(names, [&state](const std::string& name) {
    const StepState* named = state.find_step(name);
    if (named != nullptr && named->session == state.sessions) {
      return true;
    }
    return std::ranges::none_of(state.steps, [&](const StepState& step) {
      return is_under(step.path, name) && !has_result(step.state) && step.session != state.sessions;
    });
  });
  return names;
}

ReplayConflict masked_conflict(const Redactor& redactor, ReplayConflict conflict) {
  for (std::string* text :
       {&conflict.details, &conflict.headline, &conflict.earlier, &conflict.present}) {
    *text = valid_text(redactor.redact(*text));
  }
  return conflict;
}

}  // namespace

std::vector<ReplayConflict> complete_conflict_report(const EngineParts& parts,
                                                     const RunOptions& options, RunReport& report) {
  if (report.phase != RunPhase::unknown || !report.error) {
    return {};
  }
  Error& error = *report.error;
  std::vector<ReplayConflict> conflicts = conflicts_in_error(error);
  if (conflicts.empty()) {
    return conflicts;
  }
  const ReplayConflict first = conflicts.front();  // without values, because the hint is recorded
  for (const ReplayConflict& open : parts.session.open_conflicts) {
    if (open.step == error.path) {
      conflicts.front() = masked_conflict(parts.redactor, open);
    } else {
      conflicts.push_back(masked_conflict(parts.redactor, open));
      Json other = conflict_fields_json(open);
      other["step"] = open.step;
      other["text"] = open.text;
      error.detail["other_conflicts"].push_back(other);
    }
  }
  const RunState& state = parts.session.state();
  if (options.dry_run != nullptr) {  // nothing is recorded, so every option is needed again
    error.message = conflicts.front().shown_text() + indented_details(conflicts.front().details);
    error.hint = first.row().prevention;
    if (!options.run.empty()) {
      set_decision(error, decision_in_plan(state, first, invocation_of(options, parts.run_id)));
    }
    return conflicts;
  }
  const CommandLine resume{options.purpose == Purpose::undo ? "undo" : "resume", parts.run_id};
  const auto remaining = [&resume](const Invocation& invocation) {
    return complete(resume, invocation, CommandUse::after_session).options;
  };
  const Invocation next = invocation_of(options_after_question(options, state), parts.run_id);
  const CommandLine::Options flags = remaining(next);
  // A gate that asks again shows other values.
  const CommandLine::Options rerun_flags = remaining(next.without("--approve"));
  error.detail["flags"] = options_text(flags);
  if (first.row().is_about_finished_work) {
    error.detail["rerun_flags"] = options_text(rerun_flags);
  }
  set_decision(
      error, decision_at_conflict(state, first, {resume.command, resume.run, flags}, rerun_flags));
  return conflicts;
}

void save_conflict_details(EngineParts& parts, RunReporter& reporter,
                           const std::vector<ReplayConflict>& conflicts) {
  const std::filesystem::path file = parts.run_folder / kConflictDetailsFile;
  std::error_code failure;
  std::filesystem::remove(file, failure);
  if (failure) {
    reporter.report(Notice::warning(
        "trace_error", fmt::format("cannot remove {}: {}", file.string(), failure.message())));
  }
  if (conflicts.empty()) {
    return;
  }
  try {
    require_state_key(parts.journal.shared_store(), "the description of a conflict");
    make_private_directory(file.parent_path());
    write_file_atomically(file, dump_json(conflict_details_json(conflicts)), 0600);
  } catch (const Error& error) {
    reporter.notice(error.message);
    for (const ReplayConflict& conflict : conflicts) {
      reporter.report(
          {.kind = "unsaved_conflict",
           .text = fmt::format("conflict in step \"{}\"", conflict.step),
           .details = indented_details(conflict.shown_text() + "\n" + conflict.details)});
    }
  }
}

RunOptions options_after_question(const RunOptions& options, const RunState& state) {
  RunOptions next = options;
  expire_session_options(next);
  next.rerun.clear();
  next.except.clear();
  next.reuse = unused_answers(options.reuse, state);
  next.repeat = unused_answers(options.repeat, state);
  std::erase_if(next.as_new, [&state](const std::string& name) {
    const StepState* step = state.find_step(name);
    return step != nullptr && step->session == state.sessions;
  });
  return next;
}

}  // namespace runbook
