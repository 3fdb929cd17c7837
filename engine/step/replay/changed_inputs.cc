#include "engine/step/replay/changed_inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "engine/advice/kept_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/git/git_refs.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/replay_warning.h"
#include "engine/journal/signed_nonce.h"
#include "engine/step/replay/old_commits.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

void accept_call_inputs(Session& session, const std::string& step) {
  session.journal.append(records::kCallInputsAccepted.event(session.state().last), step);
}

/// Loops and calls are reached later than the check of finished work, which uses up the answer.
void record_input_answers(Session& session) {
  for (const ReplayConflict& question : session.settings.open_questions) {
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
std::string tags_behind_head(const RunState& state, const std::filesystem::path& root,
                             const std::map<std::string, LeftRef>& refs, const std::string& head) {
  std::set<std::string> commits;
  if (const Json* end = records::kGitAtEnd.find(state)) {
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
  return run_git(root, arguments).value_or(ProcessResult()).out;
}

/// The warning lasts if the run continues with the tag. A question replaces its first mention.
void find_outdated_tags(Session& session) {
  const auto by_step = outdated_tags(session.state(), session.settings.root);
  record_old_commit_tags(session, by_step);
  for (const auto& [step, tags] : by_step) {
    CommandLine rerun = command_with_repeats(
        session.state(), CommandLine{"resume", session.journal.run(), {{"--rerun", step}}});
    rerun.preparation = fmt::format("git tag -d {}", fmt::join(tags, " "));
    const Sentence text =
        fmt::format(
            "HEAD has moved to {:.12}, but the tag {} still names the earlier commit. A remote "
            "keeps a pushed tag until you replace it there. To move the local tag, repeat the "
            "whole step: ",
            GitRefs(session.settings.root).resolve("HEAD"), fmt::join(tags, ", ")) +
        Sentence(rerun);
    record_replay_warning(
        session.journal,
        {.step = step, .kind = "outdated_tag", .text = session.vault.conceal(sentence_text(text))},
        0);
  }
}

/// --reuse also settles the steps that a --rerun keeps.
void accept_steps_kept_after_rerun(Session& session) {
  if (session.settings.reuse.empty()) {
    return;
  }
  for (const StepState* step : steps_kept_after_rerun(session.state()).kept) {
    if (reuse_flag_for(session.settings, step->path) != nullptr) {
      session.journal.append(records::kChangesAccepted.event(session.state().last), step->path);
    }
  }
}

std::set<std::string> changed_file_names(const RunState& state) {
  std::set<std::string> names;
  for (const InputChange& change : file_changes(state, InputHistory(state))) {
    names.insert(change.file);
  }
  return names;
}

/// Returns the steps that have used a changed file other than those.
std::set<const StepState*> users_of_other_files(const RunState& state,
                                                const std::set<std::string>& names) {
  std::set<const StepState*> steps;
  for (const InputChange& change : file_changes(state, InputHistory(state))) {
    if (!names.contains(change.file)) {
      steps.insert(change.steps.begin(), change.steps.end());
    }
  }
  return steps;
}

/// Removes the steps that --reuse names from the changes, and records that they stay as they are.
/// The `excluded` steps remain.
void accept_reused_steps(Session& session, std::vector<InputChange>& changes,
                         const std::set<const StepState*>& excluded) {
  std::set<const StepState*> accepted;
  std::vector<InputChange> kept;
  for (InputChange& change : changes) {
    InputChange reused = change;
    reused.steps.clear();
    std::erase_if(change.steps, [&](const StepState* step) {
      const std::string* flag = reuse_flag_for(session.settings, step->path);
      if (flag == nullptr || excluded.contains(step)) {
        return false;
      }
      if (accepted.insert(step).second) {
        session.journal.append(records::kChangesAccepted.event(session.state().last), step->path);
      }
      // If the flag names a loop, it must not also answer a conflict in the loop's failed item.
      session.used_reuse.insert(*flag);
      reused.steps.push_back(step);
      return true;
    });
    if (!reused.steps.empty()) {
      kept.push_back(std::move(reused));
    }
  }
  std::erase_if(changes, [](const InputChange& change) { return change.steps.empty(); });
  if (!kept.empty()) {
    const bool has_commit =
        std::ranges::count(kept, InputChange::Cause::commit, &InputChange::cause) > 0;
    session.notice((has_commit ? "keeping finished work: " : "keeping finished work, although ") +
                   changes_text(kept));
  }
}

bool is_edited_value(const InputChange& change) {
  return change.cause == InputChange::Cause::value;
}

/// Edited values decide the kind and the step, which scripts read, only if nothing else differs.
OutdatedWork finding_of_changes(std::vector<InputChange> changes) {
  OutdatedWork finding;
  finding.conflict.text = changes_text(changes);
  if (!std::ranges::all_of(changes, is_edited_value)) {
    std::erase_if(changes, is_edited_value);
  }
  const bool is_declared = std::ranges::all_of(changes, [](const InputChange& change) {
    return change.cause == InputChange::Cause::declared;
  });
  const auto first = std::ranges::min_element(
      changes, {}, [](const InputChange& change) { return change.steps.front()->index; });
  finding.conflict.kind = is_declared ? StopKind::changed_input : StopKind::changed_command_input;
  finding.conflict.step = first->steps.front()->path;
  return finding;
}

void add_finding_of_changes(Session& session, std::vector<InputChange> changes,
                            std::vector<OutdatedWork>& findings,
                            const std::set<const StepState*>& excluded = {}) {
  accept_reused_steps(session, changes, excluded);
  std::erase_if(changes, [](const InputChange& change) { return change.is_allowed; });
  if (!changes.empty()) {
    findings.push_back(finding_of_changes(std::move(changes)));
  }
}

/// Returns the steps with side effects that this session has passed on its way to `path`, and that
/// first started after `event`. Concurrent items do not count.
InputHistory::Steps steps_inserted_since(const Session& session, const std::string& path,
                                         Sequence event) {
  const RunState& state = session.state();
  InputHistory::Steps passed;
  if (event > state.starts.back() || !records::kEditsCompared.exists(state)) {
    return passed;
  }
  for (const StepState& step : state.steps) {
    if (step.first_started < event || step.state != State::ok || is_under(step.path, path) ||
        !session.view.requested.contains(&step, step.path)) {
      continue;
    }
    std::string_view branch = step.path;
    while (!parent_path(branch).empty() && !is_under(path, parent_path(branch))) {
      branch = parent_path(branch);
    }
    const StepState* outermost = state.find_step(branch);
    if (outermost == nullptr || outermost->kind != Kind::item) {
      passed.push_back(&step);
    }
  }
  if (!passed.empty()) {
    const InputHistory history(state);
    std::erase_if(passed, [&](const StepState* step) { return !history.may_have_effect(*step); });
  }
  return passed;
}

}  // namespace

std::map<std::string, std::vector<std::string>> outdated_tags(const RunState& state,
                                                              const std::filesystem::path& root) {
  const std::map<std::string, LeftRef> refs = left_refs(state, {});
  if (refs.empty()) {
    return {};
  }
  const std::string head = GitRefs(root).resolve("HEAD");
  std::map<std::string, std::vector<std::string>> by_step;
  std::istringstream names(tags_behind_head(state, root, refs, head));
  for (std::string name; std::getline(names, name);) {
    if (const auto tag = refs.find("refs/tags/" + name);
        tag != refs.end() && !tag->second.is_fetched) {
      by_step[tag->second.steps.back()].push_back(shell_word(name));
    }
  }
  return by_step;
}

void find_changed_inputs(Session& session, std::vector<OutdatedWork>& findings) {
  // An answer at a prompt or in a form does not cover a file that changed while it waited.
  const bool is_answered =
      std::exchange(session.settings.is_reuse_from_question, false) &&
      std::ranges::any_of(session.settings.open_questions, [](const ReplayConflict& question) {
        return question.row().is_about_finished_work;
      });
  const auto listed = is_answered ? changed_file_names(session.state()) : std::set<std::string>();
  try {
    for (const std::string& note : session.inputs.compare()) {
      session.notice(note);
    }
  } catch (const Error& error) {
    throw SessionStop(RunPhase::interrupted, error);
  }
  find_outdated_tags(session);
  record_input_answers(session);
  add_finding_of_changes(
      session, input_changes(session.state(), InputHistory(session.state())), findings,
      is_answered ? users_of_other_files(session.state(), listed) : std::set<const StepState*>());
  accept_steps_kept_after_rerun(session);
}

void check_edited_values(Session& session) {
  std::vector<InputChange> changes = input_changes(session.state(), InputHistory(session.state()));
  std::erase_if(changes, std::not_fn(is_edited_value));
  std::vector<OutdatedWork> findings;
  add_finding_of_changes(session, std::move(changes), findings);
  if (!findings.empty()) {
    resolve_outdated_work(session, std::move(findings));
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
  StepUsage used = session.inputs.files_of_kept_call(*state.find_step(attempt.path), call);
  used.accepts_untracked = attempt.on_replay == OnReplay::reuse;  // as the present recipe has it
  const Sequence since = std::max(call.begun, accepted);
  std::vector<std::string> facts;
  if (!used.inputs.empty() || !used.reads.empty()) {
    if (const auto files = changed_files_of_call(state, used, since); !files.empty()) {
      facts.push_back(fmt::format("{} has changed since the finished {} used it",
                                  one_line(files.front()), call.primitive));
    }
  }
  if (const std::string name = changed_variable_of_call(session, call, accepted); !name.empty()) {
    facts.push_back(fmt::format("{}{} has changed since the finished {} used it", kVariablePrefix,
                                name, call.primitive));
  }
  // The only way to apply an insertion to a payment would be to pay twice.
  const InputHistory::Steps inserted =
      is_payment(call) ? InputHistory::Steps() : steps_inserted_since(session, attempt.path, since);
  if (!inserted.empty()) {
    facts.push_back(fmt::format("the recipe now has {} before the finished {}",
                                listed_steps(inserted), call.primitive));
    for (const StepState* step : inserted) {  // so that no answer repeats it as a later step
      if (!records::kInsertedBefore.exists(state, step->path)) {
        session.journal.append(records::kInsertedBefore.event(attempt.path, step->path));
      }
    }
  }
  if (facts.empty()) {
    return;
  }
  OutdatedWork finding;
  finding.conflict.kind = StopKind::changed_input;
  finding.conflict.step = attempt.path;
  finding.conflict.text = fmt::format("{}, and that call is not repeated", fmt::join(facts, "; "));
  finding.accept = [&session, &attempt] { accept_call_inputs(session, attempt.path); };
  resolve_outdated_work(session, {finding});
}

}  // namespace runbook
