#include "engine/view/job_status.h"

#include <fmt/format.h>

#include <cstddef>
#include <sstream>

#include "engine/advice/next_commands.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/submission.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

constexpr std::size_t kLongestJobText = 600;

void add_line_rows(std::vector<std::pair<std::string, std::string>>& rows, std::string label,
                   const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    rows.emplace_back(std::exchange(label, {}), one_line(line, kLongestJobText));
  }
}

}  // namespace

std::string JobStatus::text() const {
  return one_line(
      state + (node.empty() ? "" : " on " + node) + (reason.empty() ? "" : ": " + reason),
      kLongestJobText);
}

std::string_view shown_phase(const RunState& state, bool driven) {
  return is_submitted(state) && !driven ? "submitted" : phase_name(phase_now(state, driven));
}

std::string why_without_job(const RunState& state, Timestamp now) {
  if (!runs_on_cluster(state)) {
    return {};
  }
  const Submission& submission = *state.submission;
  if (parse_code(string_field(submission.error, "code")) == Code::run_stopped) {
    return one_line(string_field(submission.error, "message"), kLongestJobText);
  }
  if (!submission.error.is_null()) {
    return fmt::format("its job did not execute it: {} {}", string_field(submission.error, "code"),
                       one_line(string_field(submission.error, "message"), kLongestJobText));
  }
  if (!submission.is_open) {
    return {};
  }
  if (!state.starts.empty() && state.starts.back() > submission.sequence) {
    return "its job was interrupted, and has not been restarted";
  }
  return fmt::format("its job was submitted {} by {}, and has not started the run yet",
                     ago(submission.time, now), one_line(submission.actor));
}

std::vector<std::pair<std::string, std::string>> job_rows(const RunState& state,
                                                          const JobStatus& job, Timestamp now) {
  std::vector<std::pair<std::string, std::string>> rows;
  if (!runs_on_cluster(state)) {
    return rows;
  }
  const Submission& submission = *state.submission;
  add_line_rows(rows, "hint", string_field(submission.error, "hint"));
  rows.emplace_back("cluster", fmt::format("{} ({})", submission.cluster, submission.place));
  rows.emplace_back("job", submission.job + (job.state.empty() ? "" : ", " + job.text()));
  if (job.is_over()) {
    rows.emplace_back("", "the cluster will not restart it; a resume submits a new job");
  } else if (job.deadline != 0 && now > job.deadline) {
    rows.emplace_back("", "it has not started within start_timeout");
  }
  add_line_rows(rows, "output", job.output);
  add_line_rows(rows, "hint", job.hint);
  return rows;
}

OrderedJson submission_json(const Submission& submission, const JobStatus& job) {
  OrderedJson json{{"number", submission.number}, {"cluster", submission.cluster},
                   {"place", submission.place},   {"job", submission.job},
                   {"open", submission.is_open},  {"error", OrderedJson(submission.error)}};
  if (!job.state.empty()) {
    json["state"] = job.state;
    json["node"] = job.node;
    json["reason"] = job.reason;
  }
  return json;
}

}  // namespace runbook
