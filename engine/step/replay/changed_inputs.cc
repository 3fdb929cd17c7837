#include "engine/step/replay/changed_inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/git_refs.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/replay/replay_conflicts.h"

namespace runbook {
namespace {

bool has_finished_work(const RunState& state, const InputHistory& history, const StepState& item) {
  return std::ranges::any_of(state.steps, [&](const StepState& step) {
    return is_under(step.path, item.path) &&
           ((step.state == State::ok && history.may_have_effect(step)) ||
            std::ranges::count(state.calls_of(step), CallState::End::ok, &CallState::end) > 0);
  });
}

bool was_input_read_again(const RunState& state, const InputHistory& history, const StepState& item,
                          Sequence accepted) {
  return std::ranges::any_of(state.steps, [&](const StepState& step) {
    const bool is_rerun = step.index < item.index &&
                          step.started > std::max(item.started, accepted) &&
                          parent_path(step.path) != parent_path(item.path);
    const StepUsage* usage = is_rerun ? history.usage_of(step) : nullptr;
    return usage != nullptr && !usage->inputs.empty();
  });
}

/// Returns none if the list has no item that has yet to start.
InputHistory::Steps find_removed_items(const Session& session, const std::string& loop,
                                       std::size_t size) {
  const RunState& state = session.state();
  const Sequence accepted = records::kRemovalAccepted.find(state, loop).value_or(0);
  InputHistory::Steps removed;
  std::size_t known = 0;
  for (const StepState& step : state.steps) {
    if (step.state == State::pending || parent_path(step.path) != loop) {
      continue;
    }
    if (session.view.requested.contains(&step, step.path)) {
      ++known;
    } else if (step.kind == Kind::item) {
      removed.push_back(&step);
    }
  }
  if (removed.empty() || known >= size) {
    return {};
  }
  const InputHistory history(state);
  std::erase_if(removed, [&](const StepState* item) {
    return !was_input_read_again(state, history, *item, accepted) ||
           !has_finished_work(state, history, *item);
  });
  return removed;
}

void accept_call_inputs(Session& session, const std::string& step) {
  session.journal.append(records::kCallInputsAccepted.event(session.state().last), step);
}

/// Loops and calls are reached later than the check of finished work, which uses up the answer.
void record_input_answers(Session& session) {
  for (const OpenConflict& question : session.settings.open_questions) {
    const auto answers = [&](const std::string& name) { return is_under(question.step, name); };
    if (std::ranges::none_of(session.settings.reuse, answers)) {
      continue;
    }
    if (question.row().kind == StopKind::removed_item) {
      session.journal.append(records::kRemovalAccepted.event(session.state().last),
                             std::string(parent_path(question.step)));
    } else if (question.row().kind == StopKind::changed_input) {
      accept_call_inputs(session, question.step);
    }
  }
}

/// Returns the tags of the commit at which the run has left HEAD; none if HEAD is still there.
std::string tags_behind_head(const Session& session, const std::map<std::string, LeftRef>& refs,
                             const std::string& head) {
  std::set<std::string> commits;
  if (const Json* end = records::kGitAtEnd.find(session.state())) {
    commits.insert(commit_or_empty(string_field(*end, "commit")));
  }
  if (refs.contains("HEAD")) {  // a killed session has recorded only this
    commits.insert(commit_or_empty(refs.at("HEAD").id));
  }
  commits.erase("");
  if (head.empty() || commits.empty() || commits.contains(head)) {
    return {};
  }
  std::vector<std::string> arguments{"for-each-ref", "--format=%(refname:strip=2)"};
  for (const std::string& commit : commits) {
    arguments.push_back("--points-at=" + commit);
  }
  arguments.emplace_back("refs/tags");
  return run_git(session.settings.root, arguments).value_or(ProcessResult()).out;
}

/// This is no stop, because the new commit may only correct the recipe.
void warn_of_outdated_tags(Session& session) {
  const std::map<std::string, LeftRef> refs = left_refs(session.state(), {});
  if (refs.empty()) {
    return;
  }
  const std::string head = GitRefs(session.settings.root).resolve("HEAD");
  std::map<std::string, std::vector<std::string>> by_step;
  std::istringstream names(tags_behind_head(session, refs, head));
  for (std::string name; std::getline(names, name);) {
    if (const auto tag = refs.find("refs/tags/" + name); tag != refs.end()) {
      by_step[tag->second.steps.back()].push_back(shell_word(name));
    }
  }
  for (const auto& [step, tags] : by_step) {
    session.record_warning(
        step, "outdated_tag",
        fmt::format(
            "HEAD has moved to {:.12}, but the tag {} still names the earlier commit. If it "
            "needs the change, repeat the whole step, and replace any pushed copy of the tag: "
            "git tag -d {} && {}",
            head, fmt::join(tags, ", "), fmt::join(tags, " "),
            command_with_repeats(session.state(), Suggestion{"resume", session.journal.run()}.with(
                                                      "--rerun", step))));
  }
}

}  // namespace

void find_changed_inputs(Session& session, std::vector<OutdatedWork>& findings) {
  for (const std::string& note : session.inputs.compare()) {
    session.notice(note);
  }
  warn_of_outdated_tags(session);
  record_input_answers(session);
  for (const auto& outdated : InputHistory(session.state()).outdated_steps()) {
    OutdatedWork finding;
    finding.conflict.kind = StopKind::changed_input;
    finding.conflict.step = outdated.second.front()->path;
    finding.conflict.text = changed_input_text(outdated.first, outdated.second);
    finding.accept = [&session, file = outdated.first] { session.inputs.accept(file); };
    findings.push_back(std::move(finding));
  }
}

void check_inputs_after_pause(Session& session, const std::string& step) {
  std::vector<OutdatedWork> findings;
  find_changed_inputs(session, findings);
  if (!is_ending(step) && !findings.empty()) {
    resolve_outdated_work(session, std::move(findings));
  }
  session.inputs.end_pause();  // after a stop, the pause also holds back concurrent steps
}

void check_inputs_of_kept_call(Session& session, const Attempt& attempt, const CallState& call) {
  // An operator who marks a call as done has usually made it by hand, with the corrected file.
  if (call.end != CallState::End::ok || call.said_done.has_value() || is_ending(attempt.path)) {
    return;
  }
  const RunState& state = session.state();
  const Sequence accepted = records::kCallInputsAccepted.find(state, attempt.path).value_or(0);
  const std::vector<std::string> files = session.inputs.changed_call_inputs(
      *state.find_step(attempt.path), std::max(call.begun, accepted));
  if (files.empty()) {
    return;
  }
  OutdatedWork finding;
  finding.conflict.kind = StopKind::changed_input;
  finding.conflict.step = attempt.path;
  finding.conflict.text =
      fmt::format("{} has changed since the finished {} used it, and that call is not repeated",
                  one_line(files.front()), call.primitive);
  finding.on_replay = attempt.on_replay;
  finding.accept = [&session, &attempt] { accept_call_inputs(session, attempt.path); };
  resolve_outdated_work(session, {finding});
}

bool may_have_removed_items(const Session& session, const std::string& loop) {
  return session.settings.resumed && !session.settings.replay_only && session.dry_run == nullptr &&
         !is_ending(loop) && session.state().loop_sizes.contains(loop) &&
         records::kInputsVerified.exists(session.state());
}

Task<void> check_removed_items(Session& session, std::string loop, std::size_t size,
                               OnReplay on_replay) {
  if (find_removed_items(session, loop, size).empty()) {
    co_return;
  }
  if (session.replayed.next.empty()) {
    session.replayed.next = loop;
  }
  co_await session.prepare_to_act();  // takes the answer, or finds that the file has changed again
  const InputHistory::Steps removed = find_removed_items(session, loop, size);
  if (removed.empty()) {
    co_return;
  }
  ReplayConflict conflict;
  conflict.kind = StopKind::removed_item;
  conflict.step = removed.front()->path;
  conflict.text = fmt::format(
      "the list of \"{}\" no longer has {}, whose work is done. A new item may repeat that work "
      "under another key",
      loop, listed_steps(removed));
  const StopCase found{.on_replay = on_replay,
                       .is_open_question = !session.settings.open_questions.empty()};
  if (!must_stop(StopKind::removed_item, session.settings.stops, found)) {
    session.record_warning(conflict.step, stop_name(conflict.kind), conflict.text);
    co_return;
  }
  Error error(Code::replay_conflict, conflict.text, {}, conflict_fields_json(conflict));
  error.path = conflict.step;
  session.open_conflicts.push_back(std::move(conflict));
  throw SessionStop(RunPhase::unknown, error);
}

}  // namespace runbook
