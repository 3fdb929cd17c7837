#include "engine/step/moves/work_transfer.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/work_records.h"
#include "engine/journal/rewind.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/moves/work_status.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

bool has_record_under(const RunState& state, std::string_view path) {
  return !path.empty() && !is_ending(path) &&
         !std::ranges::all_of(state.steps.under(path), &StepState::is_moved);
}

/// A restarted job and a printed command repeat the option, when a new step may have the old name.
bool was_transferred(const RunState& state, const Rename& rename) {
  const auto at = records::kTransferred.find(state, rename.to);
  return at && has_record_under(state, rename.to) &&
         std::ranges::none_of(state.steps, [&](const StepState& step) {
           const Sequence since = step.first_started == 0 ? step.finished : step.first_started;
           return !step.is_moved && is_under(step.path, rename.from) &&
                  !is_under(step.path, rename.to) && since < *at;
         });
}

/// Returns nothing for a bare name, or one that was applied before. A name may contain "=".
std::optional<Rename> typed_rename(const RunState& state, const std::string& text) {
  const std::size_t first = text.find('=');
  if (first == std::string::npos || has_record_under(state, text)) {
    return std::nullopt;
  }
  for (std::size_t sign = first; sign != std::string::npos; sign = text.find('=', sign + 1)) {
    Rename rename{text.substr(0, sign), text.substr(sign + 1)};
    if (was_transferred(state, rename)) {
      return std::nullopt;
    }
    if (has_record_under(state, rename.from)) {
      return rename;
    }
  }
  const std::string old = text.substr(first + 1);
  throw Error(Code::step_not_found,
              fmt::format("--same {}: the run has no record of \"{}\"{}",
                          shell_word(one_line(text)), one_line(old), near_step(state, old)));
}

/// `vacated`: the earlier options have moved the work away from these paths.
void check_rename(const RunState& state, const Rename& rename,
                  const std::set<std::string>& vacated) {
  try {
    for (const std::string_view segment : path_segments(rename.to)) {
      name_segment(segment);
    }
    name_segment(last_segment(rename.to));  // "a/" has an empty one at its end
  } catch (const Error& error) {
    throw Error(Code::usage, "--same: " + error.message, "write --same NEW=OLD");
  }
  const StepState* step = state.find_step(rename.to);
  const bool is_taken = step != nullptr && step->state == State::ok && step->attempts > 0 &&
                        !is_under(rename.from, rename.to) && !vacated.contains(rename.to) &&
                        is_recorded_work(state, InputHistory(state), *step);
  if (is_taken || is_ending(rename.to) || rename.to == rename.from) {
    throw Error(Code::usage,
                fmt::format("--same: \"{}\" {}", rename.to,
                            is_taken ? "has finished work of its own" : "is not a new name"),
                "write the new name first: --same NEW=OLD");
  }
}

/// Without a decision, a lost payment of the removed step would be sent.
void check_removal(const RunState& state, const std::string& run, const std::string& path) {
  if (!has_record_under(state, path)) {
    refuse_step(state, path);
  }
  if (const auto calls = undecided_calls_under(state, path); !calls.empty()) {
    const CallState& call = *calls.front();
    throw answered_error(
        Code::record_protected,
        fmt::format("--removed {}: the outcome of {} is unknown. Nothing was changed",
                    shell_word(path), open_call_text(call)),
        {{"to abandon that call", {CommandLine{"skip", run, {{"--reason '...'"}}, call.step}}}});
  }
}

void end_steps_that_get_a_result(Session& session, const Rename& rename, bool is_by_call) {
  const RunState& state = session.state();
  const Error why(Code::cancelled, "the step has ended under its former name");
  for (const StepState* renamed : state.steps.under(rename.to)) {
    const StepState& step = *renamed;
    const StepState* old = step.state == State::running
                               ? state.find_step(rename.from + step.path.substr(rename.to.size()))
                               : nullptr;
    if (old == nullptr) {
      continue;
    }
    const bool is_whole = has_result(old->state) && !is_under(old->path, step.path) &&
                          (!is_by_call || (old->body != 0 && old->body == step.body));
    if (is_whole || has_operator_decision(*old)) {
      record_error(session, step.path, step.attempts, State::interrupted, why);
    }
  }
}

void keep_enclosing_decision(Session& session, const Rename& rename) {
  const StepState* old = session.state().find_step(rename.from);
  const StepState* decided = decided_ancestor(session.state(), rename.from);
  if (decided != nullptr && !is_under(rename.to, decided->path) &&
      (old == nullptr || !has_result_or_failed_mark(*old))) {
    copy_decision(session, *decided, rename.from, old == nullptr ? 0 : old->attempts);
  }
}

}  // namespace

std::vector<const CallState*> undecided_calls_under(const RunState& state,
                                                    const std::string& path) {
  std::vector<const CallState*> calls = open_calls_under(state, path);
  std::erase_if(calls, [&state](const CallState* call) {
    return call->said_done.has_value() || is_given_up(state, *call) ||
           deciding_step(state, *call) != nullptr;
  });
  return calls;
}

void check_work_answers(const RunState& state, const std::string& run,
                        const std::vector<std::string>& same,
                        const std::vector<std::string>& removed) {
  std::set<std::string> vacated;
  for (const std::string& text : same) {
    if (const std::optional<Rename> rename = typed_rename(state, text)) {
      check_rename(state, *rename, vacated);
      vacated.insert(rename->from);
    }
  }
  for (const std::string& path : removed) {
    check_removal(state, run, path);
  }
}

void apply_work_answers(Session& session, const std::vector<std::string>& same,
                        const std::vector<std::string>& removed) {
  const RunState& state = session.state();
  for (const std::string& path : removed) {
    for (const StepState& step : state.steps) {
      if (!step.is_moved && is_under(step.path, path)) {
        set_work_status(session, step, records::kRemovedWork);
      }
    }
  }
  std::vector<Rename> renames;
  for (const std::string& text : same) {
    if (std::optional<Rename> rename = typed_rename(state, text)) {
      renames.push_back(std::move(*rename));
    }
  }
  for (const Rename& rename : renames) {
    if (has_record_under(state, rename.from)) {  // an earlier option may have moved it
      transfer_work(session, rename, false);
    }
  }
  session.view.requested = {};  // the recipe may request an old name as a new step
}

void move_records(Session& session, const Rename& rename) {
  keep_enclosing_decision(session, rename);
  WorkAccounting::of(session).note_rename(rename.from, rename.to);
  record_rename(session, rename.to, rename.from);
}

void transfer_work(Session& session, const Rename& rename, bool is_by_call) {
  keep_enclosing_decision(session, rename);
  end_steps_that_get_a_result(session, rename, is_by_call);
  move_records(session, rename);
  session.journal.append(records::kTransferred.event(session.state().last + 1, rename.to));
}

void copy_decision(Session& session, const StepState& decided, const std::string& path,
                   std::uint32_t attempt) {
  const std::string reason = fmt::format("its work comes from step \"{}\", which was {}",
                                         decided.path, decision_text(decided));
  const std::string& user = session.state().session.user;
  const std::string actor = user.empty() ? "--same" : user;  // only a recipe's own skip has none
  if (decided.state == State::skipped) {
    session.journal.append(
        event::StepSkipped{.reason = reason, .actor = actor, .value = decided.value}, path,
        attempt);
  } else {
    session.journal.append(event::StepMarked{.state = decided.state,
                                             .value = decided.value,
                                             .reason = reason,
                                             .actor = actor,
                                             .renamed_from = {}},
                           path, attempt);
  }
}

}  // namespace runbook
