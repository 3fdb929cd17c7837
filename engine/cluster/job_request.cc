#include "engine/cluster/job_request.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/base/error.h"
#include "engine/base/file.h"
#include "engine/base/hash.h"
#include "engine/base/version_range.h"
#include "engine/journal/submission.h"
#include "engine/store/shared_store.h"

namespace runbook {

NLOHMANN_JSON_SERIALIZE_ENUM(JobWorkspace, {{JobWorkspace::ephemeral, "ephemeral"},
                                            {JobWorkspace::volume, "volume"},
                                            {JobWorkspace::schedule, "schedule"}})
NLOHMANN_JSON_SERIALIZE_ENUM(Purpose, {{Purpose::run, "run"},
                                       {Purpose::cancel, "cancel"},
                                       {Purpose::undo, "undo"}})

namespace {

constexpr std::string_view kFlagsContext = "job flags";

/// Calls `visit` with the name and the member of each option that JSON can hold directly.
template <typename Visit>
void visit_job_flags(const Visit& visit) {
  visit("accept_changes", &RunOptions::accept_changes);
  visit("accept_files", &RunOptions::accept_files);
  visit("accept_new", &RunOptions::accept_new);
  visit("answer", &RunOptions::answers);
  visit("approve", &RunOptions::approve);
  visit("cancel_on_failure", &RunOptions::cancel_on_failure);
  visit("except", &RunOptions::except);
  visit("fresh", &RunOptions::beside_others);
  visit("host_gone", &RunOptions::host_gone);
  visit("limit", &RunOptions::limit);
  visit("may_change", &RunOptions::may_change);
  visit("new", &RunOptions::as_new);
  visit("own_parameters", &RunOptions::own_parameters);
  visit("paths", &RunOptions::paths);
  visit("reason", &RunOptions::reason);
  visit("rerun", &RunOptions::rerun);
  visit("retry_failed", &RunOptions::retry_failed);
  visit("same", &RunOptions::as_same);
  visit("until", &RunOptions::until);
}

[[noreturn]] void reject_newer_request(const std::string& difference) {
  refuse(
      Code::store_too_new,
      fmt::format("the job has runbook {}, but the run was submitted with {}",
                  JobRequest::program_version(), difference),
      "set image: in runbook.yaml to an image with the submitter's version, then runbook resume");
}

void apply_flags(RunOptions& options, Json flags, const std::filesystem::path& scratch) {
  visit_job_flags([&](const char* name, auto member) {
    options.*member = flags.value(name, options.*member);
    flags.erase(name);
  });
  for (const auto& [name, value] : flags.items()) {
    if (name == "timeout_ms") {
      options.timeout = std::chrono::milliseconds(value.get<std::int64_t>());
    } else if (name == "grace_ms") {
      options.grace = std::chrono::milliseconds(value.get<std::int64_t>());
    } else if (name == "parameters") {
      write_file_atomically(scratch / "parameters.json", dump_json(value));
      options.parameter_files.emplace_back(scratch / "parameters.json");
    } else {
      reject_newer_request("the newer option " + name);
    }
  }
}

}  // namespace

std::string JobRequest::program_version() {
  return RUNBOOK_VERSION;
}

JobRequest JobRequest::from_json(const Json& request) {
  return {.version = string_field(request, "version"),
          .files = string_field(request, "files"),
          .workspace = request.value("workspace", JobWorkspace::ephemeral),
          .volume = string_field(request, "volume"),
          .purpose = request.value("purpose", Purpose::run),
          .flags = string_field(request, "flags"),
          .paths = request.value("paths", Json::object())};
}

Json JobRequest::to_json() const {
  return {{"version", version}, {"files", files}, {"workspace", workspace}, {"volume", volume},
          {"purpose", purpose}, {"flags", flags}, {"paths", paths}};
}

Json session_flags(const RunOptions& options, const Json& parameters) {
  const RunOptions defaults;
  Json flags = Json::object();
  visit_job_flags([&](const char* name, auto member) {
    if (options.*member != defaults.*member) {
      flags[name] = options.*member;
    }
  });
  if (options.timeout) {
    flags["timeout_ms"] = options.timeout->count();
  }
  if (options.grace != defaults.grace) {
    flags["grace_ms"] = options.grace.count();
  }
  if (!parameters.empty()) {
    flags["parameters"] = parameters;
  }
  return flags;
}

std::string encrypt_flags(const SharedStore& store, const Json& flags) {
  if (flags.empty()) {
    return {};
  }
  require_state_key(&store, "the record of the job's options");
  return to_base64(store.keys().encrypt(dump_json(flags), kFlagsContext));
}

Json decrypt_flags(const StateKeys& keys, const std::string& text) {
  if (text.empty()) {
    return Json::object();
  }
  const std::string encrypted = from_base64(text);
  const std::optional<std::string> plain = keys.decrypt(encrypted, kFlagsContext);
  if (!plain) {
    keys.reject(encrypted, "the record of the job's options");
  }
  return parse_json(*plain, "the job's options");
}

void apply_request(RunOptions& options, const RunState& state, const StateKeys& keys,
                   const std::filesystem::path& scratch) {
  const Submission& submission = state.submission.value();
  const JobRequest request = JobRequest::from_json(submission.request);
  if (version_numbers(request.version) > version_numbers(JobRequest::program_version())) {
    reject_newer_request("version " + request.version);
  }
  options.submission = submission.number;
  options.workspace = request.workspace;
  options.purpose = request.purpose;
  apply_flags(options, decrypt_flags(keys, request.flags), scratch);
  std::erase_if(options.rerun, [&submission](const std::string& step) {
    return std::ranges::find(submission.reruns, step) != submission.reruns.end();
  });
  if (submission.sessions > 0) {  // the operator confirmed these for the state at that time
    options.retry_failed = options.accept_files = options.host_gone = false;
  }
  if (is_job_session(state.session)) {
    options.accept_changes = true;  // between jobs, only --update changes the sources
    if (options.paths.empty() && state.places.back().root != options.root) {
      options.paths = "new";  // a path in the previous job's directory is in the project
    }
  }
}

}  // namespace runbook
