#include "engine/report/report_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/view/errors/excerpt.h"
#include "engine/view/run_page.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

// docs/reports.md states these limits.
constexpr std::size_t kDetailedSteps = 500;
constexpr std::size_t kDetailedItems = 10;  ///< of each loop, in runs above kDetailedSteps
constexpr std::size_t kListedSteps = 20000;
constexpr std::size_t kDetailBytes = std::size_t{4} << 20U;
constexpr std::size_t kReportedErrors = 20;
constexpr std::size_t kReportedAttempts = 10;
constexpr std::size_t kReportedCalls = 20;
constexpr std::size_t kLogTailLines = 50;
constexpr std::size_t kErrorTailLines = 15;
constexpr std::size_t kLogLineBytes = 500;

template <typename Element>
std::span<const Element> last_elements(const std::vector<Element>& all, std::size_t count) {
  return std::span(all).last(std::min(all.size(), count));
}

Json parsed_or_null(const RawJson& value) {
  return value.empty() ? Json() : value.parse();
}

/// A message that is only a secret is recorded as a reference, not as a string.
std::string recorded_message(const Json& error) {
  return error.is_object() && error.contains("message") ? value_text(error["message"]) : "";
}

std::string code_and_message(const Json& error) {
  const std::string& code = string_field(error, "code");
  return code + (code.empty() ? "" : " ") + recorded_message(error);
}

bool is_failure_state(State state) {
  return state == State::failed || state == State::unknown || state == State::interrupted;
}

/// A session that ends at a question or suspended wait records the steps around it as interrupted.
bool waits_for_inner_question(const RunState& state, const StepState& step) {
  if (step.state != State::interrupted || state.phase != RunPhase::waiting ||
      step.session != state.sessions) {
    return false;
  }
  return contains_question_or_wait(state, step.path) && state.open_calls_of(step.path).empty();
}

std::string log_tail(const ReportSource& source, const RunHistory::Attempt& attempt,
                     std::size_t count) {
  if (source.logs.empty()) {
    return {};
  }
  std::vector<std::string> lines =
      source.read_log_tail ? last_lines_in_log(source.read_log_tail(attempt.log), count + 1)
                           : last_log_lines((source.logs / attempt.log).string(), count + 1);
  for (std::string& line : lines) {
    line = source.text.line(line, kLogLineBytes);
  }
  if (lines.size() > count) {
    lines.front() = "[earlier lines omitted]";
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

std::string remark_of(const ReportSource& source, const StepState& step) {
  if (std::string approval = approval_text(source.state, step); !approval.empty()) {
    return approval;
  }
  if (step.state == State::waiting || step.state == State::running) {
    return std::string(step.waiting_for.text());
  }
  if (step.marked || step.state == State::skipped) {
    const auto& made = source.history.decisions;
    const auto last = std::find_if(made.rbegin(), made.rend(), [&](const auto& decision) {
      return decision.step == step.path;
    });
    if (last != made.rend()) {
      return fmt::format("{} by {}: {}", last->lead(), last->actor, last->reason);
    }
  }
  const Json value = parsed_or_null(step.value);
  if (!has_result(step.state)) {
    return waits_for_inner_question(source.state, step) ? "" : code_and_message(value);
  }
  const std::string attempts = step.attempts > 1 ? fmt::format("{} attempts", step.attempts) : "";
  return value.is_null() || !attempts.empty() ? attempts : value_text(value);
}

void add_block(ReportStep& shown, std::string title, std::string text) {
  if (!text.empty()) {
    shown.blocks.emplace_back(std::move(title), std::move(text));
  }
}

/// Returns the number of bytes that it added.
std::size_t add_details(ReportStep& shown, const ReportSource& source, const StepState& step) {
  shown.is_detailed = true;
  shown.fields.emplace_back("kind", kind_name(step.kind));
  if (!step.site.empty()) {
    shown.fields.emplace_back("source", source.text.line(step.site.text()));
  }
  if (const auto found = source.state.questions.find(step.path);
      found != source.state.questions.end()) {
    const event::GateOpened& asked = found->second.asked;
    add_block(shown, "Question", source.text.block(asked.text));
    add_block(shown, "Shown for review",
              asked.shown.is_null() ? "" : source.text.value(asked.shown));
  }
  if (const Json value = parsed_or_null(step.value); has_result(step.state) && !value.is_null()) {
    add_block(shown, "Result", source.text.value(value));
  }
  add_report_calls(shown, source, step);
  add_report_attempts(shown, source, step);
  std::size_t bytes = 0;
  for (const auto& [title, text] : shown.blocks) {
    bytes += title.size() + text.size();
  }
  for (const auto& [name, text] : shown.fields) {
    bytes += name.size() + text.size();
  }
  return bytes;
}

/// Returns the steps in the order in which they get a place in the report, and how many of the
/// first ones deserve details: problems, then retries and decisions, then all but the late items of
/// loops.
std::pair<std::vector<const StepState*>, std::size_t> by_importance(const ReportSource& source) {
  constexpr int kRoutine = 4;
  const bool is_large = source.state.steps.size() > kDetailedSteps;
  std::unordered_map<std::string_view, std::size_t> children;
  std::unordered_map<std::string_view, bool> is_late;
  std::map<int, std::vector<const StepState*>> ranks;
  for (const StepState& step : source.state.steps) {
    if (step.is_moved) {
      continue;
    }
    bool late = false;
    for (std::string_view path = step.path; is_large && !path.empty(); path = parent_path(path)) {
      const auto [entry, is_new] = is_late.try_emplace(path, false);
      if (is_new) {
        const StepState* item = source.state.find_step(path);
        entry->second = item != nullptr && item->kind == Kind::item &&
                        ++children[parent_path(path)] > kDetailedItems;
      }
      late = late || entry->second;
    }
    int rank = late ? kRoutine : 3;
    if (step.path == string_field(source.state.error, "path")) {
      rank = 0;
    } else if (!has_result(step.state)) {
      rank = 1;
    } else if (step.attempts > 1 || step.marked || source.state.questions.contains(step.path)) {
      rank = 2;
    }
    ranks[rank].push_back(&step);
  }
  std::vector<const StepState*> ordered;
  for (const auto& [rank, steps] : ranks) {
    ordered.insert(ordered.end(), steps.begin(), steps.end());
  }
  const std::size_t notable = ordered.size() - ranks[kRoutine].size();
  return {std::move(ordered), notable};
}

ReportError error_entry(const ReportSource& source, const Json& error, const std::string& path) {
  ReportError entry{.path = source.text.line(shown_step(source.state, path))};
  entry.code = source.text.line(string_field(error, "code"));
  entry.message = source.text.block(recorded_message(error));
  entry.hint = source.text.block(string_field(error, "hint"));
  return entry;
}

ReportError step_error_entry(const ReportSource& source, const StepState& step) {
  ReportError entry = error_entry(source, parsed_or_null(step.value), step.path);
  entry.step = step.index + 1;
  entry.state = report_step_state(source, step);
  for (const ReplayConflict& conflict : unanswered_conflicts(source.state)) {
    if (conflict.step == step.path) {
      entry.message = source.text.block(conflict.text);
      entry.hint = "to fix the recipe, " + std::string(conflict.row().prevention);
    }
  }
  if (entry.message.empty()) {
    entry.message = "No outcome was recorded.";
  }
  if (const auto& attempts = source.history.attempts[step.index]; !attempts.empty()) {
    entry.log = log_tail(source, attempts.back(), kErrorTailLines);
  }
  return entry;
}

void add_errors(ReportModel& report, const ReportSource& source,
                const std::vector<const StepState*>& ordered) {
  const RunState& state = source.state;
  std::vector<const StepState*> failed;
  std::set<std::string_view> parents;  // they failed because a step within them did
  for (const StepState* step : ordered) {
    if (is_failure_state(step_state_now(*step, source.driven)) &&
        !waits_for_inner_question(state, *step) && (!step->handled || is_tolerated(state, *step))) {
      failed.push_back(step);
      for (auto path = parent_path(step->path); !path.empty(); path = parent_path(path)) {
        parents.insert(path);
      }
    }
  }
  std::erase_if(failed, [&](const StepState* step) { return parents.contains(step->path); });
  const RunPhase phase = phase_now(state, source.driven);
  const std::string& named = string_field(state.error, "path");
  if ((phase == RunPhase::failed || phase == RunPhase::unknown) && state.error.is_object() &&
      (failed.empty() || failed.front()->path != named)) {
    report.errors.push_back(error_entry(source, state.error, named));
    report.errors.back().state = phase_name(phase);
  }
  if (failed.size() > kReportedErrors) {
    report.omissions.push_back(fmt::format("Errors shows the first {} of {} failed steps.",
                                           kReportedErrors, failed.size()));
    failed.resize(kReportedErrors);
  }
  for (const StepState* step : failed) {
    report.errors.push_back(step_error_entry(source, *step));
  }
}

std::string counts_text(const ReportSource& source, const std::vector<const StepState*>& steps) {
  std::map<std::string, std::size_t> counts;
  for (const StepState* step : steps) {
    ++counts[report_step_state(source, *step)];
  }
  std::string text = report_count(steps.size(), "step");
  std::string_view separator = ": ";
  for (const auto& [state, count] : counts) {
    text += fmt::format("{}{} {}", std::exchange(separator, ", "), count, state);
  }
  return text;
}

}  // namespace

std::string report_step_state(const ReportSource& source, const StepState& step) {
  if (is_tolerated(source.state, step)) {
    return "tolerated";
  }
  if (step.handled && step.state == State::failed) {
    return "handled";
  }
  return waits_for_inner_question(source.state, step)
             ? "waiting"
             : std::string(state_name(step_state_now(step, source.driven)));
}

ReportStep report_step_summary(const ReportSource& source, const StepState& step) {
  ReportStep shown;
  shown.number = step.index + 1;
  shown.path = source.text.line(shown_step(source.state, step.path));
  shown.state = report_step_state(source, step);
  shown.remark = source.text.line(remark_of(source, step), 160);
  if (const auto& attempts = source.history.attempts[step.index]; !attempts.empty()) {
    // A wait that continues in a later session starts a new attempt, but is the same wait.
    auto first = attempts.end() - 1;
    while (first != attempts.begin() && (first - 1)->state == State::waiting) {
      --first;
    }
    const TimeInterval time{first->time.from, attempts.back().time.to};
    shown.duration = report_duration(time.from, time.to);
    shown.bars = {source.axis.bar(time, shown.state, "")};
  }
  return shown;
}

void add_report_attempts(ReportStep& shown, const ReportSource& source, const StepState& step) {
  const auto& attempts = source.history.attempts[step.index];
  shown.bars.clear();
  if (attempts.size() > kReportedAttempts) {
    shown.fields.emplace_back("omitted",
                              report_count(attempts.size() - kReportedAttempts, "earlier attempt"));
  }
  for (const RunHistory::Attempt& attempt : last_elements(attempts, kReportedAttempts)) {
    const std::string name = fmt::format("attempt {}", attempt.number);
    const std::string state(state_name(attempt.state));
    const std::string outcome =
        fmt::format("{}, {}", state, report_duration(attempt.time.from, attempt.time.to));
    const bool waited = only_waits(step.kind) && has_result(attempt.state);
    shown.bars.push_back(source.axis.bar(attempt.time, waited ? "waiting" : state,
                                         fmt::format("{}: {}", name, outcome)));
    shown.fields.emplace_back(
        name, fmt::format("{}, started {}", outcome, date_and_time(attempt.time.from)));
    if (attempt.waits.size() > kReportedAttempts) {
      shown.fields.emplace_back(
          "omitted", report_count(attempt.waits.size() - kReportedAttempts, "earlier wait"));
    }
    for (const RunHistory::Wait& wait : last_elements(attempt.waits, kReportedAttempts)) {
      const std::string label = "waited " + report_duration(wait.time.from, wait.time.to);
      shown.bars.push_back(source.axis.bar(wait.time, "waiting", label));
      shown.fields.emplace_back(label, source.text.line(wait.why));
    }
    const std::string suffix = attempts.size() > 1 ? " of " + name : "";
    add_block(shown, "Error" + suffix,
              source.text.block(code_and_message(parsed_or_null(attempt.error))));
    add_block(shown, "Log" + suffix, log_tail(source, attempt, kLogTailLines));
  }
}

void add_report_calls(ReportStep& shown, const ReportSource& source, const StepState& step) {
  if (step.calls.size() > kReportedCalls) {
    shown.fields.emplace_back("omitted",
                              report_count(step.calls.size() - kReportedCalls, "earlier call"));
  }
  for (const std::uint32_t index : last_elements(step.calls, kReportedCalls)) {
    const CallState& call = source.state.calls[index];
    std::string_view outcome = "no outcome recorded";
    std::string text = source.text.value(call.arguments);
    if (call.end == CallState::End::failed) {
      outcome = "failed";
      text += "\n\n" + source.text.block(code_and_message(call.error));
    } else if (call.end == CallState::End::ok) {
      outcome = "ok";
      // The result of a call holds its output, so it is left out together with the logs.
      if (!call.result.empty() && !source.logs.empty()) {
        text += "\n\nreturned:\n" + source.text.value(call.result.parse());
      }
    }
    add_block(
        shown,
        source.text.line(fmt::format("Call {} (attempt {}): {}{}", call.primitive, call.attempt,
                                     outcome, call.forgotten ? ", rewound" : "")),
        std::move(text));
  }
}

void add_report_errors(ReportModel& report, const ReportSource& source) {
  std::vector<const StepState*> steps;
  for (const StepState& step : source.state.steps) {
    if (!step.is_moved) {
      steps.push_back(&step);
    }
  }
  const StepState* cause = source.state.find_step(string_field(source.state.error, "path"));
  if (const auto found = std::ranges::find(steps, cause); found != steps.end()) {
    std::rotate(steps.begin(), found, found + 1);
  }
  report.counts = counts_text(source, steps);
  add_errors(report, source, steps);
}

void add_report_steps(ReportModel& report, const ReportSource& source) {
  auto [ordered, notable] = by_importance(source);
  if (ordered.size() > kListedSteps) {
    report.omissions.push_back(
        fmt::format("{} of {} steps are not listed. To list them: runbook status {} --all",
                    ordered.size() - kListedSteps, ordered.size(), report.run));
    ordered.resize(kListedSteps);
  }
  std::size_t bytes = 0;
  std::size_t detailed = 0;
  for (const StepState* step : ordered) {
    report.steps.push_back(report_step_summary(source, *step));
    if (detailed < std::min(notable, kDetailedSteps) && bytes < kDetailBytes) {
      bytes += add_details(report.steps.back(), source, *step);
      ++detailed;
    }
  }
  if (detailed < ordered.size()) {
    report.omissions.push_back(
        fmt::format("Calls and logs are omitted for {}. To see them: runbook show {} STEP, runbook "
                    "logs {} STEP",
                    report_count(ordered.size() - detailed, "step"), report.run, report.run));
  }
  std::ranges::sort(report.steps, {}, &ReportStep::number);
}

}  // namespace runbook
