#include "modules/nomad/reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "engine/io/process/last_lines.h"
#include "modules/nomad/fields.h"
#include "modules/tool.h"

namespace runbook::nomad {

namespace {

constexpr std::size_t kLinesOfError = 10;
constexpr std::size_t kBytesOfLine = 300;
constexpr std::size_t kBytesOfLongLine = 65'536;
constexpr const char* kNoReadyNodes = "no nodes are ready in the job's datacenters and node pool";

/// "memory" → " (999999 MB asked)", summed over the tasks of a group.
std::string asked_for(const Json& failed, std::string_view dimension) {
  const bool is_memory = dimension == "memory";
  if (!is_memory && dimension != "cpu") {
    return {};
  }
  std::int64_t sum = 0;
  for (const Json& task : field(failed, "ResourcesExhausted")) {
    sum += number_in(task, is_memory ? "MemoryMB" : "CPU");
  }
  return sum == 0 ? "" : fmt::format(" ({} {} requested)", sum, is_memory ? "MB" : "MHz");
}

std::string unplaced_group(const std::string& group, const Json& failed) {
  const std::int64_t nodes = number_in(failed, "NodesEvaluated");
  std::vector<std::string> reasons;
  const auto add = [&](const char* name, const auto& sentence) {
    for (const auto& [what, count] : field(failed, name).items()) {
      reasons.push_back(sentence(one_line(what), count.is_number() ? count.dump() : "some"));
    }
  };
  const auto left_out = [](const std::string& what, const std::string& count) {
    return fmt::format("{} filtered by {}", count, what);
  };
  add("ConstraintFiltered", left_out);
  add("ClassFiltered", left_out);
  add("DimensionExhausted", [&](const std::string& what, const std::string& count) {
    return fmt::format("{} with insufficient {}{}", count, what, asked_for(failed, what));
  });
  for (const Json& quota : field(failed, "QuotaExhausted")) {
    reasons.push_back("quota exhausted: " + one_line(quota.dump()));
  }
  if (nodes == 0) {
    for (const auto& [center, count] : field(failed, "NodesAvailable").items()) {
      if (count == 0) {
        reasons.push_back("no nodes in datacenter " + one_line(center));
      }
    }
  }
  if (nodes == 0 && reasons.empty()) {
    reasons.emplace_back(kNoReadyNodes);
  }
  const std::int64_t more = number_in(failed, "CoalescedFailures");
  return fmt::format("group {} cannot be placed on {}{}{}{}", one_line(group),
                     nodes == 0 ? "any node" : fmt::format("any of {} nodes", nodes),
                     reasons.empty() ? "" : ": ", fmt::join(reasons, ", "),
                     more == 0 ? "" : fmt::format(" (and {} more allocations)", more));
}

/// What a task says of itself that explains a failure, the most telling first.
constexpr std::array<std::string_view, 9> kTelling{
    "Driver Failure", "Failed Artifact Download", "Setup Failure", "Failed Validation",
    "Template",       "Task hook failed",         "Terminated",    "Alloc Unhealthy",
    "Killing"};

std::string told_by(const Json& state) {
  std::string told;
  auto best = kTelling.end();
  for (const Json& event : field(state, "Events")) {  // the newest is the last
    const auto rank = std::ranges::find(kTelling, string_field(event, "Type"));
    if (rank == kTelling.end() || rank > best) {
      continue;
    }
    best = rank;
    told = string_field(field(event, "Details"), "oom_killed") == "true"
               ? "killed: out of memory"
               : string_field(event, "DisplayMessage");
  }
  return one_line(told, kBytesOfLine);
}

bool is_troubled(const Json& allocation, const Json& state) {
  const std::string status = string_field(allocation, "ClientStatus");
  const bool is_unhealthy = field(field(allocation, "DeploymentStatus"), "Healthy") == false;
  return flag_in(state, "Failed") || number_in(state, "Restarts") > 0 || status == "failed" ||
         status == "lost" || is_unhealthy;
}

}  // namespace

std::string unplaced_job_text(const Json& failed_groups) {
  return failed_groups.empty() ? kNoReadyNodes : unplaced_text(failed_groups);
}

std::string unplaced_text(const Json& failed_groups, bool is_system) {
  std::string text;
  for (const auto& [group, failed] : failed_groups.items()) {
    const bool is_meant = is_system && number_in(failed, "NodesEvaluated") > 0 &&
                          field(failed, "DimensionExhausted").empty();
    if (failed.is_object() && !is_meant) {
      text += (text.empty() ? "" : "; ") + unplaced_group(group, failed);
    }
  }
  return text;
}

std::vector<TaskProblem> problems_of(const std::vector<Json>& allocations) {
  std::vector<std::pair<std::int64_t, TaskProblem>> found;
  for (const Json& allocation : allocations) {
    const std::string name = one_line(string_field(allocation, "Name"));
    for (const auto& [task, state] : field(allocation, "TaskStates").items()) {
      if (!is_troubled(allocation, state)) {
        continue;
      }
      const std::int64_t restarts = number_in(state, "Restarts");
      const std::string told = told_by(state);
      std::string sentence = fmt::format(
          "{} on {}, task {}{}{}{}", name, one_line(string_field(allocation, "NodeName")),
          one_line(task), restarts == 0 ? "" : fmt::format(", restarted {} times", restarts),
          told.empty() ? "" : ": ", told);
      const std::int64_t weight = (flag_in(state, "Failed") ? 1'000'000 : 0) + restarts;
      found.emplace_back(
          weight, TaskProblem{string_field(allocation, "ID"), name, task, std::move(sentence)});
    }
  }
  std::ranges::stable_sort(found, std::greater(), &std::pair<std::int64_t, TaskProblem>::first);
  std::vector<TaskProblem> problems;
  for (auto& [weight, problem] : found) {
    problems.push_back(std::move(problem));
  }
  return problems;
}

Task<std::string> log_of(Agent& agent, std::string allocation, std::string task, std::string stream,
                         std::size_t count) {
  const std::size_t most = count * kBytesOfLine + kBytesOfLongLine;
  std::string path =
      fmt::format("/v1/client/fs/logs/{}?task={}&type={}&plain=true&origin=end&offset={}",
                  percent_encode(allocation), percent_encode(task), stream, most);
  std::string text;
  try {
    HttpResponse response =
        co_await agent.ask("GET", std::move(path), "", std::chrono::milliseconds{0});
    text = std::move(response.body);
  } catch (const Error& error) {
    if (error.message.find("No logs available") == std::string::npos) {
      throw;
    }
  }
  if (text.size() >= most) {  // its first line is cut, and a part of a secret would not be masked
    text.erase(0, std::min(text.find('\n'), text.size() - 1) + 1);
  }
  std::size_t begin = text.size() - (text.ends_with('\n') ? 1 : 0);
  while (count > 0 && begin > 0 && begin != std::string::npos) {
    begin = text.rfind('\n', begin - 1);
    --count;
  }
  co_return begin == std::string::npos || begin == 0 ? text : text.substr(begin + 1);
}

Task<std::string> failing_check(Agent& agent, std::string allocation) {
  const std::string path =
      fmt::format("/v1/client/allocation/{}/checks", percent_encode(allocation));
  std::string said;
  try {
    const Json checks = co_await agent.get(path);
    for (const Json& check : checks) {
      if (string_field(check, "Status") == "failure") {
        said = fmt::format("{}: {}", one_line(string_field(check, "Check")),
                           one_line(string_field(check, "Output"), kBytesOfLine));
      }
    }
  } catch (const Error&) {  // before 1.4, or of a node that is gone: the rest says enough
    said.clear();
  }
  co_return said;
}

Task<std::vector<std::string>> last_lines(Call& call, Agent& agent, TaskProblem problem) {
  LastLines last([&call](std::string_view text) { return call.whole_length(text); });
  try {
    std::string text =
        co_await log_of(agent, problem.allocation, problem.task, "stderr", kLinesOfError);
    if (text.empty()) {
      text = co_await log_of(agent, problem.allocation, problem.task, "stdout", kLinesOfError);
    }
    std::istringstream lines(tool::plain_output(text));
    for (std::string line; std::getline(lines, line);) {
      last.add(line);
    }
  } catch (const Error& error) {
    last.add("cannot read the task's log: " + error.message);
  }
  co_return last.lines();
}

}  // namespace runbook::nomad
