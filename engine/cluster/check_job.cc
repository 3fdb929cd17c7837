#include "engine/cluster/check_job.h"

#include <fmt/core.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/loop.h"
#include "engine/io/terminal/signals.h"

namespace runbook {
namespace {

constexpr std::string_view kCheckReportPrefix = "runbook-check: ";
constexpr std::chrono::milliseconds kCheckInterval{2'000};
/// A failure counts after this time, because logs and Nomad's variables can arrive late.
constexpr std::chrono::milliseconds kCheckSettleTime{15'000};
/// The time that a started job gets in addition to start_timeout.
constexpr std::chrono::milliseconds kCheckRunTime{120'000};
/// Nomad's Docker driver can lose the log of a container that exits at once. So the job waits after
/// its report, and a job that fails earlier without output is repeated.
constexpr std::chrono::milliseconds kLogCollectionTime{2'000};
constexpr int kCheckAttempts = 3;

CheckJobResult inspect_check_job(const ClusterLauncher& launcher, const std::string& name) {
  const Json found = launcher.call("inspect", {{"name", name}});
  CheckJobResult result{.status = job_status_of(found), .remedy = found.value("remedy", Json())};

  std::istringstream lines(result.status.output);
  for (std::string line; std::getline(lines, line) && !lines.eof();) {
    if (line.starts_with(kCheckReportPrefix)) {
      result.report = parse_json(line.substr(kCheckReportPrefix.size()), "the job's report");
    }
  }
  return result;
}

bool has_check_failed(const CheckJobResult& result) {
  return result.status.is_over() || !result.status.output.empty() ||
         (result.remedy.is_object() && !result.remedy.value("transient", false));
}

Task<void> wait_for_check_job(const ClusterContext& context, const ClusterLauncher& launcher,
                              const std::string& name, Loop& loop, CheckJobResult& result) {
  const auto deadline = context.clock.steady() + launcher.settings().start_timeout;
  auto last_healthy = context.clock.steady();
  for (std::string shown;;) {
    co_await loop.sleep(kCheckInterval, nullptr);
    result = inspect_check_job(launcher, name);
    const auto now = context.clock.steady();
    if (!has_check_failed(result)) {
      last_healthy = now;
    }
    if (!result.report.is_null() || now - last_healthy >= kCheckSettleTime ||
        now >= (result.status.state == "running" ? deadline + kCheckRunTime : deadline)) {
      loop.stop();
      co_return;
    }
    if (const std::string text = result.status.text(); std::exchange(shown, text) != text) {
      context.print(fmt::format("Job {}: {}", name, text));
    }
  }
}

void remove_check_job(const ClusterContext& context, const ClusterLauncher& launcher,
                      const std::string& name) {
  try {
    launcher.call("remove", {{"name", name}});
  } catch (const Error& error) {
    context.warn("remaining_job",
                 fmt::format("job {} was not removed: {}", name, one_line(error.message)));
  }
}

CheckJobResult attempt_check_job(const ClusterContext& context, const ClusterLauncher& launcher,
                                 const Json& request) {
  const std::string name = dns_label("runbook-doctor", new_uuid());
  Json job = launcher.describe_job(name, {}, "");
  job["arguments"] = Json::array({"doctor", "--in-job", dump_json(request)});
  job["is_check"] = true;
  CheckJobResult result;
  Loop loop(context.clock);
  const Signals signals(loop, [&loop](StopLevel /*level*/, int /*signal*/) { loop.stop(); });
  launcher.call("submit", job);
  try {
    loop.spawn(wait_for_check_job(context, launcher, name, loop, result));
    loop.run();
  } catch (const Error&) {
    remove_check_job(context, launcher, name);
    throw;
  }
  remove_check_job(context, launcher, name);
  if (signals.signal() != 0) {
    throw Error(Code::cancelled, "the check was interrupted");
  }
  return result;
}

bool has_lost_output(const CheckJobResult& result) {
  return result.status.is_over() && result.status.output.empty() && result.remedy.is_null();
}

}  // namespace

CheckJobResult run_check_job(const ClusterContext& context, const ClusterLauncher& launcher,
                             const Json& request) {
  CheckJobResult result = attempt_check_job(context, launcher, request);
  for (int attempt = 1; attempt < kCheckAttempts && has_lost_output(result); ++attempt) {
    context.print("The job has ended without output. Submitting another one.");
    result = attempt_check_job(context, launcher, request);
  }
  return result;
}

void send_check_report(const Json& report) {
  const std::string line = fmt::format("{}{}\n", kCheckReportPrefix, dump_json(report));
  std::fputs(line.c_str(), stderr);
  const char* file = std::getenv("RUNBOOK_CHECK_REPORT");
  if (file == nullptr) {
    std::this_thread::sleep_for(kLogCollectionTime);
  } else if (!(std::ofstream(file) << line << std::flush)) {
    throw Error(Code::file_unwritable, fmt::format("cannot write {}", file));
  }
}

}  // namespace runbook
