#include "engine/report/build_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/decision.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/ci_job.h"
#include "engine/base/numbers/hash.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/report/report_steps.h"
#include "engine/report/run_history.h"
#include "engine/report/time_axis.h"
#include "engine/step/loops/item_limit.h"
#include "engine/view/context_rows.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/job_status.h"
#include "engine/view/remaining_changes.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

// docs/reports.md states these limits.
constexpr std::size_t kListEntries = 200;
constexpr std::size_t kListedDecisions = 1000;
constexpr std::uint64_t kEmbeddedBytes = std::uint64_t{10} << 20U;

/// Returns the latest `limit` entries, and states in the report that there are more.
template <typename Entry>
std::span<const Entry> latest_entries(ReportModel& report, const std::vector<Entry>& all,
                                      std::string_view what, std::size_t limit = kListEntries) {
  if (all.size() > limit) {
    report.omissions.push_back(
        fmt::format("Only the last {} of {} {} are listed.", limit, all.size(), what));
  }
  return std::span(all).last(std::min(all.size(), limit));
}

ReportFields value_fields(ReportModel& report, const ReportText& text,
                          const std::map<std::string, Json>& values, std::string_view what) {
  const std::vector<std::pair<std::string, Json>> all(values.begin(), values.end());
  ReportFields fields;
  for (const auto& [name, value] : latest_entries(report, all, what)) {
    fields.emplace_back(text.line(name), text.value(value));
  }
  return fields;
}

std::string headline_of(RunPhase phase, const std::string& elapsed) {
  switch (phase) {
    case RunPhase::running:
      return "Running for " + elapsed;
    case RunPhase::interrupted:
      return "Interrupted after " + elapsed;
    case RunPhase::waiting:
      return "Waiting";
    case RunPhase::failed:
      return "Failed after " + elapsed;
    case RunPhase::unknown:
      return "Stopped with an unknown outcome after " + elapsed;
    case RunPhase::cancelled:
      return "Cancelled after " + elapsed;
    case RunPhase::ok:
      return "Succeeded in " + elapsed;
    case RunPhase::undone:
      return "Undone";
  }
  return {};
}

void add_result(ReportModel& report, const ReportSource& source, const RunFacts& facts) {
  const RunState& state = source.state;
  const RunPhase phase = phase_now(state, source.driven);
  const RunHistory& history = source.history;
  const Timestamp end =
      history.sessions.empty() ? history.time.to : history.sessions.back().time.to;
  report.name = source.text.line(state.created.name);
  report.run = source.text.line(facts.row.id);
  report.state = shown_phase(state, source.driven);
  report.headline = headline_of(phase, report_duration(history.time.from, end));
  if (phase != RunPhase::failed && phase != RunPhase::unknown) {  // these have an error instead
    report.cause =
        source.text.line(why_not_moving(state, phase, facts.driver, facts.now, facts.driver_host));
  }
  if (const std::string why = why_without_job(state, facts.now); !why.empty() && !source.driven) {
    report.cause = source.text.line(why);
  }
  if (!facts.lost_events.empty()) {
    report.cause = source.text.line(facts.lost_events);
  }
  if (phase == RunPhase::unknown && !unanswered_conflicts(state).empty()) {
    report.headline = fmt::format("Stopped at {} after {}", conflict_label(state),
                                  report_duration(history.time.from, end));
  }
  if (report.state == "submitted") {
    report.headline = "Submitted";
  }
  ReportFields rows = {
      {"recipe", state.created.recipe},
      {"started", date_and_time(state.created_time) + " " + time_zone_text(state.created_time)},
      {"by", history.starter}};
  if (!source.driven && !state.session_open && state.exit >= 0) {
    rows.emplace_back(state.finished ? "ended" : "stopped",
                      fmt::format("{}, exit code {}", date_and_time(end), state.exit));
  }
  for (auto& row : run_option_rows(state, recorded_limit(state))) {
    rows.push_back(std::move(row));
  }
  for (auto& row : job_rows(state, {}, facts.now)) {
    rows.push_back(std::move(row));
  }
  if (!state.finished && !source.driven && facts.outline.has_finally) {
    rows.emplace_back("cleanup",
                      "pending; when the run ends, the finally handlers that it has reached run");
  }
  if (const std::vector<std::string> steps = remaining_steps(state); !steps.empty()) {
    rows.emplace_back("not undone", fmt::format("{}: {}", report_count(steps.size(), "step"),
                                                fmt::join(steps, ", ")));
  }
  if (!state.created.mocked.is_null()) {
    rows.emplace_back("mocked", "mocks responded to the calls of this run");
  }
  for (const auto& [name, value] : rows) {
    report.facts.emplace_back(name, source.text.line(value));
  }
  set_next_commands(report, status_decision(state, facts), facts, source.text);
  report.provenance = source.text.line(
      fmt::format("Generated {}. Times are in {}. Journal: {}, head {}.", date_and_time(facts.now),
                  time_zone_text(facts.now), report_count(facts.row.head, "event"),
                  to_hex(facts.row.head_hash)));
}

void add_history(ReportModel& report, const ReportSource& source) {
  const RunHistory& history = source.history;
  report.first_time = date_and_time(history.time.from);
  report.last_time = date_and_time(history.time.to);
  for (const TimeInterval& pause : latest_entries(report, history.pauses, "pauses")) {
    report.pauses.push_back(
        source.axis.bar(pause, "pause", "paused for " + report_duration(pause.from, pause.to)));
  }
  for (const auto& session : latest_entries(report, history.sessions, "sessions")) {
    const std::string state(phase_name(session.phase));
    std::string description =
        fmt::format("{} by {}", date_and_time(session.time.from), session.actor);
    if (!session.actor.ends_with("@" + session.started.host)) {
      description += " on " + session.started.host;
    }
    if (session.exit >= 0) {
      description += fmt::format(", exit code {}", session.exit);
    } else if (session.phase == RunPhase::interrupted) {
      description += ", exited unexpectedly";
    }
    const auto context = recorded_context(session.started, source.state.created);
    if (context && context->git && !context->git->commit.empty()) {
      description += ", commit " + git_state_text(*context->git);
    }
    if (const auto ci = recorded_ci_job(session.started.options)) {
      description += ", " + ci->name();
    }
    report.sessions.push_back({fmt::format("Session {}", &session - history.sessions.data() + 1),
                               state, report_duration(session.time.from, session.time.to),
                               source.text.line(description),
                               source.axis.bar(session.time, "session", "")});
  }
  for (const auto& made :
       latest_entries(report, history.decisions, "decisions", kListedDecisions)) {
    report.decisions.push_back(
        {date_and_time(made.time), source.text.line(made.actor), source.text.line(made.lead()),
         source.text.line(shown_step(source.state, made.step)), source.text.line(made.reason)});
  }
}

void add_attachments(ReportModel& report, const ReportSource& source, Store& store, bool embed) {
  std::uint64_t room = kEmbeddedBytes;
  for (const auto& added : latest_entries(report, source.state.attachments, "attachments")) {
    ReportAttachment attachment{source.text.line(added.name), source.text.line(added.caption),
                                report_count(added.size, "byte"), source.text.line(added.blob),
                                std::nullopt};
    if (embed && added.size <= room) {
      attachment.content = store.get_blob(added.blob);
      room -= added.size;
    }
    if (embed && !attachment.content) {
      report.omissions.push_back(fmt::format(
          "The attachment {} is not embedded: it is missing, or exceeds the total of 10 MiB.",
          attachment.name));
    }
    report.attachments.push_back(std::move(attachment));
  }
}

}  // namespace

ReportModel report_overview(const ReportSource& source, const RunFacts& facts) {
  const RunState& state = source.state;
  const ReportText& text = source.text;
  ReportModel report;
  add_result(report, source, facts);
  add_report_errors(report, source);
  add_history(report, source);
  for (const std::string& warning : warning_lines(state, kListEntries)) {
    report.warnings.push_back(text.block(warning));
  }
  report.outputs = value_fields(report, text, state.outputs, "outputs");
  report.targets = value_fields(report, text, state.targets, "targets");
  report.parameters = value_fields(
      report, text, current_parameters(state).get<std::map<std::string, Json>>(), "parameters");
  const ReportFields context = context_rows(state);
  for (const auto& [label, value] : latest_entries(report, context, "context entries")) {
    report.context.emplace_back(label, text.line(value));
  }
  for (const ServiceLine& service : latest_entries(report, facts.services, "services")) {
    report.services.emplace_back(text.line(service.name), text.line(service.status));
  }
  for (const std::string& note : latest_entries(report, state.notes, "notes")) {
    report.notes.push_back(text.block(note));
  }
  return report;
}

ReportModel build_report(Store& store, const RunState& state, const RunFacts& facts,
                         const ReportOptions& options) {
  const bool driven = facts.driver != 0;
  const RunHistory history = read_run_history(store, facts.row.id, state, driven, facts.now);
  const TimeAxis axis(history);
  const ReportText text(options.mask);
  const ReportSource source{state, history, axis, text, options.logs, driven};
  ReportModel report = report_overview(source, facts);
  add_report_steps(report, source);
  for (const std::string& line : expected_step_lines(expected_steps(facts.outline, state), true)) {
    report.expected.push_back(text.line(line));
  }
  add_attachments(report, source, store, options.embed_attachments);
  if (options.logs.empty()) {
    report.omissions.emplace_back("Logs and the results of calls are omitted (--no-logs).");
  }
  return report;
}

void set_next_commands(ReportModel& report, const Decision& decision, const RunFacts& facts,
                       const ReportText& text) {
  report.next_note = decision.is_choice ? kMustChoose : "";
  report.next.clear();
  for (const Answer& answer : decision.answers) {
    if (answer.command && !answer.is_minor) {
      report.next.emplace_back(text.line(facts.state_option.line(*answer.command), 4000),
                               text.line(answer.meaning, 2000));
    }
  }
}

}  // namespace runbook
