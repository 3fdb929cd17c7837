#include "modules/nomad/preview.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/shown_job.h"

namespace runbook::nomad {

namespace {

std::string nomad_command_line(const Call& call, std::string words, const std::string& arguments) {
  for (const char* option : {"region", "namespace"}) {
    if (call.has(option)) {
      words += fmt::format(" -{}={}", option, call.text(option));
    }
  }
  return fmt::format("nomad {} {}", words, arguments);
}

/// If it does, an old value may be the predecessor of that secret, which the run cannot mask.
bool job_holds_secret(const Call& call, const JobFile& file, const Plan& plan) {
  Json job = file.job;
  job.erase("VaultToken");
  job.erase("ConsulToken");
  return call.holds_secret(dump_json(job)) ||
         std::ranges::any_of(plan.differences,
                             [&call](const std::string& line) { return call.holds_secret(line); });
}

/// Hides the old value in a line of differences(), and the new value if it contains a secret.
std::string without_old_value(const Call& call, const std::string& line) {
  const std::size_t colon = line.find(": ");
  const bool has_secret = call.holds_secret(line);
  if (colon == std::string::npos || (line.starts_with('+') && !has_secret)) {
    return line;
  }
  std::string shown = fmt::format("{}: {}", line.substr(0, colon), kRedacted);
  const std::size_t arrow = line.rfind(" -> ");
  if (line.starts_with('~') && !has_secret && arrow != std::string::npos) {
    shown += line.substr(arrow);
  }
  return shown;
}

}  // namespace

std::string describe_run_job(Call& call) {
  std::string source = "(inline job)";
  if (call.has("file")) {
    source =
        std::filesystem::path(call.text("file")).lexically_proximate(call.host().root).string();
  }
  return nomad_command_line(call, "job run", source);
}

std::string describe_stop_job(Call& call) {
  return nomad_command_line(call, call.flag("purge") ? "job stop -purge" : "job stop",
                            call.text("id"));
}

std::string describe_promote(Call& call) {
  std::string words = "job promote";
  for (const Json& group : call.options().value("groups", Json::array())) {
    words += " -group=" + value_text(group);
  }
  return nomad_command_line(call, std::move(words), call.text("id"));
}

std::string describe_revert(Call& call) {
  const std::string version = call.has("version") ? value_text(call.options().at("version"))
                                                  : "(the version before the run's change)";
  return nomad_command_line(call, "job revert", call.text("id") + " " + version);
}

std::string describe_api_request(Call& call) {
  return nomad_command_line(call, "operator api -X " + call.text("method"), call.text("path"));
}

std::string registration_note(const Call& call, const JobFile& file, const Plan& plan,
                              const Json& versions) {
  std::string note = "creates job " + file.id;
  if (!versions.empty()) {
    note = flag_in(versions.front(), "Stop")
               ? fmt::format("starts job {}, which is stopped", file.id)
               : "updates job " + file.id;
  }
  const bool hides_old_values = job_holds_secret(call, file, plan);
  for (const std::string& line : plan.differences) {
    note += "\n" + (hides_old_values ? without_old_value(call, line) : line);
  }
  if (!plan.unplaced.empty() && !is_launched_later(file.job)) {
    note += "\nwaits for nodes: " + plan.unplaced;
  }
  return note;
}

Preview new_version_preview(const Call& call, const Agent& agent, const JobFile& file,
                            const Json& versions, std::string note) {
  Preview preview = Preview::change(std::move(note));
  preview.result = {{"id", file.id},
                    {"namespace", agent.space()},
                    {"version", versions.empty() ? 0 : number_in(versions.front(), "Version") + 1},
                    {"changed", true}};
  if (!call.flag("wait")) {
    preview.result["status"] = "registered";
  }
  return preview;
}

Preview current_version_preview(const Call& call, const Agent& agent, const Plan& plan,
                                const JobVersion& version, const Verdict& verdict) {
  const bool waits = call.flag("wait");
  Json result = {{"id", version.id},
                 {"namespace", agent.space()},
                 {"version", version.number},
                 {"index", version.index},
                 {"changed", false}};
  if (waits && verdict.kind != Verdict::Kind::done) {
    Preview preview = Preview::unknown(
        fmt::format("job {} is up to date, but not ready: {}", version.id, verdict.why));
    preview.result = std::move(result);
    return preview;
  }
  result["status"] = waits ? verdict.status : "registered";
  if (waits && !verdict.deployment.empty()) {
    result["deployment"] = verdict.deployment;
  }
  if (const Json next = next_launch_of(plan); !next.is_null()) {
    result["next_launch"] = next;
  }
  return Preview::unchanged(std::move(result));
}

}  // namespace runbook::nomad
