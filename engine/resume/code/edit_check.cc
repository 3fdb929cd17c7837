#include "engine/resume/code/edit_check.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/work_records.h"
#include "engine/lua/library_search.h"
#include "engine/resume/code/inserted_steps.h"
#include "engine/resume/code/look_ahead.h"
#include "engine/resume/code/present_options.h"
#include "engine/resume/code/result_users.h"
#include "engine/resume/code/same_code.h"
#include "engine/resume/code/step_comparison.h"
#include "engine/session/prepared_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"
#include "engine/session/start_command.h"
#include "engine/step/fingerprint.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/step/replay/discarded_attempts.h"
#include "engine/step/replay/edited_code.h"
#include "engine/step/replay/finished_work.h"
#include "engine/step/replay/fixed_approvals.h"
#include "engine/step/values/value_tracker.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

Task<void> check_edits_before_attempt(EditCheck& check, decltype(Session::before_attempt) next,
                                      std::string path, Kind kind, CancelPtr cancel) {
  if (!is_ending(path)) {
    check.check_new_results(path);
  }
  if (next) {
    co_await next(path, kind, std::move(cancel));
  }
}

std::string not_compared_text(const std::string& steps, const std::string& problem) {
  return fmt::format(
      "could not compare the values and helpers of {}, only their own code. If an edit affects "
      "one, use --rerun STEP. Cause: {}",
      steps,
      problem.empty() ? "they were renamed, or depend on a value that needs I/O"
                      : one_line(problem));
}

/// The record of a step's function, which stops unattended sessions too, takes precedence.
bool has_edited_function(const RunState& state, const InputHistory& history,
                         const StepState& step) {
  const auto code = records::kEditedCode.find(state, step.path);
  return code && code->second != step.body && code->first > history.current_at(step);
}

void record_inserted_steps(Session& session, const ComparedSteps& compared) {
  for (const StepState& step : session.state().steps) {
    const auto finding = compared.findings.find(step.path);
    if (finding == compared.findings.end()) {
      continue;
    }
    for (const std::string& path : finding->second.inserted) {
      // The name of a step that has not started is not validated yet.
      const std::string key = valid_text(session.redactor.redact(path));
      if (!records::kInsertedBefore.exists(session.state(), key)) {
        session.journal.append(records::kInsertedBefore.event(step.path, key));
      }
    }
  }
}

}  // namespace

EditCheck::EditCheck(PreparedRun& run, const RunOptions& options)
    : run_(run), session_(run.parts.session), options_(options) {
  session_.look_ahead = [this](const std::set<std::string>& wanted) {
    return list_requests(run_.parts, options_.root,
                         {.file = options_.recorded_recipe(),
                          .parameters = run_.inputs.values,
                          .source = [this](const std::string& path) { return current_text(path); }},
                         wanted);
  };
}

EditCheck::~EditCheck() = default;

void EditCheck::add_loaded(const std::string& path, const std::string& text) {
  if (session_.settings.resumed) {
    texts_[path] = text;
  }
}

const std::optional<std::string>& EditCheck::current_text(const std::string& path) {
  if (!texts_.contains(path)) {
    texts_.emplace(path, lua::project_source(options_.root, options_.recipe.parent_path())(path));
  }
  return texts_.at(path);
}

/// Returns the value for kEditsCompared; an empty string if the run has never had another version.
std::string EditCheck::version_if_edited() {
  const RunState& state = session_.state();
  bool is_edited = !state.edits.empty() || records::kEditsCompared.exists(state);
  const Json& options = state.session.options;
  is_edited = is_edited || (options.contains("rerun") && !options.at("rerun").empty()) ||
              has_work_during_withdrawn_decision(state);
  Json version;
  for (const auto& [path, recorded] : records::kSource.all(state)) {
    const std::optional<std::string>& text = current_text(path);
    const std::string hash = text ? to_hex(sha256(*text)) : recorded;
    is_edited = is_edited || hash != recorded;
    version["sources"][path] = hash;
  }
  const bool may_outdate_approval = std::ranges::any_of(state.questions, [&](const auto& entry) {
    const StepState* gate = state.find_step(entry.first);
    return gate != nullptr && entry.second.inputs_changed > gate->started &&
           is_fixed_approval(state, *gate);
  });
  for (const auto& [name, parameter] : run_.inputs.current) {
    if (may_outdate_approval || records::kMayChange.exists(state, name)) {
      is_edited = true;
      version["parameters"][name] = parameter.value;
    }
  }
  if (Json variables = variables_version(session_); !variables.is_null()) {
    is_edited = true;
    version["variables"] = std::move(variables);
  }
  return is_edited ? fingerprint(version) : std::string();
}

Task<RunVersions> EditCheck::read_versions() {
  RunVersions versions;
  std::function<void(Store&)> read = [&](Store& store) {
    versions = read_run_versions(store, run_.parts.run_id, session_.journal.protected_values());
  };
  co_await session_.journal.on_store(std::move(read));
  co_return versions;
}

Task<void> EditCheck::compare() {
  co_await record_rewound_rollbacks(session_);
  ValueTracker::of(session_).record_changed_variables();
  const RunState& state = session_.state();
  RunVersions versions;
  bool is_due = false;
  try {
    const std::string version = version_if_edited();
    const std::string settled = records::kEditsCompared.find(state).value_or("");
    is_due = !version.empty() &&
             (!settled.starts_with(version) || has_work_during_withdrawn_decision(state) ||
              std::ranges::count(state.steps, State::pending, &StepState::state) > 0);
    if (!version.empty() && session_.dry_run == nullptr) {
      watch_attempts();
    }
    if (!is_due && settled.size() > version.size()) {
      session_.notice(settled.substr(version.size()));
    }
    if (is_due || !session_.replayed.edited.empty() ||
        (!version.empty() && has_unfinished_item(state))) {
      versions = co_await read_versions();
      session_.look_back = earlier_requests(
          run_.parts, options_.root,
          {.file = options_.recorded_recipe(), .parameters = run_.inputs.values}, versions);
    }
  } catch (const Error& error) {
    is_due = false;
    session_.notice(not_compared_text("the finished steps", error.message));
  }
  ignore_reformatted_steps(session_, versions);
  record_edited_code(session_);
  record_changed_approvals(session_);
  update_options();
  if (!is_due) {
    co_return;
  }
  ignore_edited_options(versions);
  comparison_ = std::make_unique<StepComparison>(
      run_.parts, options_, [this](const std::string& path) { return current_text(path); },
      run_.inputs.values, std::move(versions));
  const bool is_settled = !record(comparison_->compare_with_baselines()) && awaited_.empty() &&
                          records::kEditWarning.find(state).value_or("").empty();
  session_.journal.append(
      records::kEditsCompared.event(is_settled ? version_if_edited() + unreached_note_ : ""));
}

void EditCheck::update_options() {
  record_present_options(session_, [this](const std::string& path) { return current_text(path); });
}

/// The options of a nested step are part of the function around it.
void EditCheck::ignore_edited_options(RunVersions& versions) {
  std::set<std::pair<std::string, std::string>> sources;
  for (const RunVersions::SessionEnd& session : versions.sessions) {
    sources.insert(session.sources.begin(), session.sources.end());
  }
  for (const auto& [path, hash] : sources) {
    const std::optional<std::string>& text = current_text(path);
    if (text && differ_only_in_options(*text, versions.texts.at(hash))) {
      versions.texts.at(hash) = *text;
    }
  }
}

void EditCheck::print_notes(const ComparedSteps& compared) {
  constexpr std::size_t kMostShownValues = 3;
  const auto print = [this](const std::string& text) {
    if (notices_.insert(text).second) {
      session_.notice(text);
    }
  };
  for (const auto& [path, finding] : compared.findings) {
    for (const auto& [name, values] : finding.differences) {
      // A constant can be a password, so its value reaches no log.
      if (session_.settings.has_terminal && !values.empty() && !finding.is_allowed &&
          !names_secret(name) && notices_.size() < kMostShownValues) {
        print(fmt::format("{} has changed from {}", name, values));
      }
    }
  }
  InputHistory::Steps unreached;
  for (const StepState& step : session_.state().steps) {
    if (compared.unreached.contains(step.path)) {
      unreached.push_back(&step);
    }
  }
  if (!unreached.empty()) {
    unreached_note_ = valid_text(
        session_.redactor.redact(not_compared_text(listed_steps(unreached), compared.problem)));
    print(unreached_note_);
  }
}

/// Returns whether any step differs.
bool EditCheck::record(const ComparedSteps& compared) {
  const RunState& state = session_.state();
  const InputHistory history(state);
  for (const auto& [path, text] :
       compared.sources) {  // the baseline of the steps that are accepted
    if (record_source(run_.parts, path, text)) {
      run_.changed_files.push_back(path);
    }
  }
  bool differs = comparison_->has_doubts();
  for (const auto& [path, finding] : compared.findings) {
    const StepState& step = *state.find_step(path);
    EditedValues edited{.found = state.last + 1, .is_allowed = finding.is_allowed};
    for (const auto& [name, values] : finding.differences) {
      differs = true;
      if (!has_edited_function(state, history, step)) {
        edited.names.push_back(valid_text(session_.redactor.redact(name)));
      }
    }
    if (step.kind == Kind::gate && !edited.names.empty()) {
      edited.names = {kShownValue};
    }
    if (!finding.differences.empty() && !records::kWasEdited.exists(state, path)) {
      session_.journal.append(records::kWasEdited.event(true), path);
    }
    for (const std::string& name : names_of_missed_steps(state, finding.inserted)) {
      differs = true;
      edited.names.push_back(valid_text(session_.redactor.redact(name)));
    }
    const EditedValues known = records::kEditedValues.find(state, path).value_or(EditedValues());
    const bool is_recorded =
        known.found > history.current_at(step) && known.is_allowed == edited.is_allowed;
    if (known.names != edited.names || (!edited.names.empty() && !is_recorded)) {
      session_.journal.append(records::kEditedValues.event(edited), path);
    }
  }
  comparison_->record_doubts();
  record_inserted_steps(session_, compared);
  print_notes(compared);
  is_complete_ = compared.unreached.empty();
  awaited_ = compared.awaited;
  return differs;
}

void EditCheck::find_result_users() {
  record_result_users(run_, options_);
}

Sentence EditCheck::summary() {
  if (comparison_ == nullptr) {
    return {};
  }
  const RunState& state = session_.state();
  std::vector<InputChange> changes = input_changes(state, InputHistory(state));
  for (InputChange& change : changes) {  // a plan neither stops for edited code nor records --reuse
    const bool is_edit = change.cause == InputChange::Cause::value ||
                         (change.cause == InputChange::Cause::code && session_.dry_run != nullptr);
    std::erase_if(change.steps, [&](const StepState* step) {
      return !is_edit || reuse_flag_for(session_.settings, step->path) != nullptr;
    });
  }
  std::erase_if(changes, [](const InputChange& change) { return change.steps.empty(); });
  std::set<std::string> paths;
  for (const InputChange& change : changes) {
    for (const StepState* step : change.steps) {
      paths.insert(step->path);
    }
  }
  if (paths.empty()) {
    return {};
  }
  const CorrectionPlan plan =
      correction_plan(with_outdated_steps(state, comparison_->with_result_users(std::move(paths))));
  CommandLine command{"resume", run_.parts.run_id};
  if (session_.dry_run != nullptr) {  // it has recorded none of its options
    const Invocation typed =
        typed_invocation(options_, run_.opened.file.header.value_or(Header()).parameters);
    command = repeated_command(typed.without("--dry-run"));
  }
  for (const CommandLine::Option& option : plan_options(plan)) {
    if (std::ranges::count(command.options, option) == 0) {
      command.options.push_back(option);
    }
  }
  return format_sentence(
      "{}. {} To apply the change{}: {}", changes_text(changes),
      session_.dry_run == nullptr ? "That work is kept." : "This plan keeps that work.",
      next_question(plan) ? ", " + plan_meaning(plan) : "", command_with_repeats(state, command));
}

/// Returns whether there is a warning.
bool EditCheck::record_warning(const std::string& text) {
  if (comparison_ != nullptr && records::kEditWarning.find(session_.state()).value_or("") != text) {
    session_.journal.append(records::kEditWarning.event(session_.vault.conceal(text)));
  }
  return !text.empty();
}

void EditCheck::warn() {
  ValueTracker::of(session_).apply_corrections();
  const Sentence warning = summary();
  if (const std::string text = sentence_text(warning);
      record_warning(text) && notices_.insert(text).second) {
    session_.show(Notice::warning("edited_value", warning));
  }
}

void EditCheck::watch_attempts() {
  session_.before_attempt = [this, next = std::move(session_.before_attempt)](
                                const std::string& path, Kind kind, CancelPtr cancel) {
    return check_edits_before_attempt(*this, next, path, kind, std::move(cancel));
  };
}

void EditCheck::check_new_results(const std::string& next) {
  const RunState& state = session_.state();
  if (comparison_ != nullptr && comparison_->record_doubts()) {
    check_edited_values(session_);
  }
  // No step can use an item's result before its loop has ended.
  const auto is_available = [&](const std::string& path) {
    const StepState* step = state.find_step(path);
    return step == nullptr ? !is_under(next, path) : has_result(step->state);
  };
  if (std::ranges::any_of(started_, is_available)) {
    record(comparison_->compare_with_baselines());
    check_edited_values(session_);
    warn();
    std::erase_if(started_, is_available);  // after a stop, concurrent steps are held back too
  }
  if (awaited_.contains(next)) {
    const std::string loop(parent_path(next));
    started_.insert(session_.view.lists.contains(loop) ? loop : next);
  }
}

std::vector<Notice> EditCheck::end_session(const std::vector<FormerResult>& former,
                                           RunPhase phase) {
  const RunState& state = session_.state();
  if (!records::kEditWarning.find(state).value_or("").empty()) {
    record_warning(sentence_text(summary()));
  }
  const std::string& run = run_.parts.run_id;
  const bool is_over = is_for_good(phase);
  std::vector<Notice> notices;
  // A stop for a new result has named the steps that really used the old one.
  const bool has_asked = phase == RunPhase::unknown;
  if (!is_complete_ || (!started_.empty() && !has_asked)) {
    for (Sentence& sentence : new_results(state, run, former, is_over)) {
      notices.push_back(Notice::note(std::move(sentence)));
    }
  }
  // The report of a failure or a question has the command instead.
  const bool has_report = phase == RunPhase::failed || phase == RunPhase::unknown;
  if (notices.empty() && !has_report && options_.purpose == Purpose::run) {
    if (Sentence text = kept_steps_warning(state, run, is_over); !text.empty()) {
      notices.push_back(Notice::warning("kept_after_rerun", std::move(text)));
    }
  }
  return notices;
}

}  // namespace runbook
