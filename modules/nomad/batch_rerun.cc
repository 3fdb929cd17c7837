#include "modules/nomad/batch_rerun.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <vector>

#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"

namespace runbook::nomad {
namespace {

std::string unfinished_batch_key(const Call& call, const Json& intent) {
  return "nomad unfinished " + deployed_job_id(call, intent);
}

bool continues_wait(const Call& call, const Agent& agent, const JobVersion& version) {
  const auto has_waited = [&version](const Json& intent) {
    return number_in(intent, flag_in(intent, "sends") ? "index" : "before") == version.index;
  };
  const std::vector<Json> attempts = call.failed_intents();
  const Json job{{"id", version.id}, {"namespace", agent.space()}};
  return std::ranges::any_of(attempts, has_waited) ||
         (call.flag("wait") &&
          call.recall(Memory::run, unfinished_batch_key(call, job)) == version.index);
}

}  // namespace

bool must_rerun(const Call& call, const Agent& agent, const JobVersion& version,
                const JobSnapshot& now) {
  if (now.versions.empty() || !runs_to_completion(now.versions.front())) {
    return false;
  }
  const Verdict verdict = judge(version, now);
  const bool is_sysbatch = string_field(now.versions.front(), "Type") == "sysbatch";
  if (verdict.kind != Verdict::Kind::done) {
    // It was stopped, has failed, or Nomad has forgotten its outcome.
    return verdict.kind == Verdict::Kind::failed && call.flag("rerun") && !is_sysbatch;
  }
  if (allocations_of(version, now).empty() || continues_wait(call, agent, version)) {
    return false;
  }
  if (!call.has("rerun") || (is_sysbatch && call.flag("rerun"))) {
    // A new version of a sysbatch job runs only if its tasks or their metadata differ.
    refuse(
        call.has("rerun") ? Code::option_invalid : Code::option_missing,
        fmt::format("job {} is unchanged and has already completed, so Nomad would not run it "
                    "again",
                    version.id),
        fmt::format("{}, or set rerun = false to accept the earlier result; then runbook resume",
                    is_sysbatch ? "to run a sysbatch job each time, give it meta { run = uuidv4() }"
                                : "set rerun = true to run it again"));
  }
  return call.flag("rerun");
}

Task<void> note_unfinished_batch(Call& call, Json index) {
  if (string_field(call.intent(), "type").ends_with("batch")) {
    const std::string key = unfinished_batch_key(call, call.intent());
    co_await call.remember(Memory::run, key, index);
  }
}

}  // namespace runbook::nomad
