#include "engine/cluster/job_request.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/version_range.h"
#include "engine/journal/submission.h"
#include "engine/session/session_options.h"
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

/// A duration is stored in milliseconds.
template <typename Value>
constexpr bool kIsDuration = std::is_convertible_v<std::chrono::milliseconds, Value>;

template <typename Value>
Json job_flag_json(const Value& value) {
  if constexpr (kIsDuration<Value>) {
    return std::optional<std::chrono::milliseconds>(value).value().count();
  } else {
    return value;
  }
}

template <typename Value>
void read_job_flag(const Json& json, Value& value) {
  if constexpr (kIsDuration<Value>) {
    value = std::chrono::milliseconds(json.get<std::int64_t>());
  } else {
    value = json.get<Value>();
  }
}

[[noreturn]] void reject_newer_request(const std::string& difference) {
  refuse_with_advice(
      Code::store_too_new,
      fmt::format("the job has runbook {}, but the run was submitted with {}",
                  JobRequest::program_version(), difference),
      format_advice("set image: in runbook.yaml to an image with the submitter's version, then {}",
                    CommandLine{"resume"}));
}

void apply_flags(RunOptions& options, const Json& flags, const std::filesystem::path& scratch) {
  const auto table = session_option_table();
  for (const auto& flag : flags.items()) {
    const std::string& name = flag.key();
    const Json& value = flag.value();
    const auto option = std::ranges::find(table, std::string_view(name), &SessionOption::job_key);
    if (option != table.end()) {
      std::visit([&](auto member) { read_job_flag(value, options.*member); }, option->member);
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
          .paths = request.value("paths", Json::object()),
          .is_attended = request.value("attended", false),
          .consented_sessions = request.value("consented_sessions", 0U),
          .settings = request.value("settings", std::map<std::string, std::string>()),
          .git = request.value("git", Json()),
          .checkout = request.value("checkout", Json()),
          .until = string_field(request, "until"),
          .values = string_field(request, "values")};
}

Json JobRequest::to_json() const {
  Json request{{"version", version}, {"files", files},         {"workspace", workspace},
               {"volume", volume},   {"purpose", purpose},     {"flags", flags},
               {"paths", paths},     {"attended", is_attended}};
  if (consented_sessions > 0) {
    request["consented_sessions"] = consented_sessions;
  }
  if (!settings.empty()) {
    request["settings"] = settings;
  }
  if (!checkout.is_null()) {
    request["checkout"] = checkout;
  }
  if (!until.empty()) {
    request["until"] = until;
  }
  if (!values.empty()) {
    request["values"] = values;
  }
  if (!git.is_null()) {
    request["git"] = git;
  }
  return request;
}

Json session_flags(const RunOptions& options, const Json& parameters) {
  const RunOptions defaults;
  Json flags = Json::object();
  for (const SessionOption& option : session_option_table()) {
    const auto add = [&](auto member) {
      if (!option.job_key.empty() && options.*member != defaults.*member) {
        flags[std::string(option.job_key)] = job_flag_json(options.*member);
      }
    };
    std::visit(add, option.member);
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
  options.is_attended = request.is_attended;
  options.consented_sessions = request.consented_sessions;
  apply_flags(options, decrypt_flags(keys, request.flags), scratch);
  options.submitted_values = decrypt_flags(keys, request.values);
  std::erase_if(options.rerun, [&submission](const std::string& step) {
    return std::ranges::find(submission.reruns, step) != submission.reruns.end();
  });
  if (submission.sessions > 0) {  // the operator confirmed these for the state at that time
    expire_session_options(options);
  }
  if (is_job_session(state.session)) {
    // Between jobs, only --update changes the sources. A cancel or an undo uses the stored
    // copy by default.
    options.accept_changes = options.accept_changes || options.purpose == Purpose::run;
    if (options.paths.empty() && state.places.back().root != options.root) {
      options.paths = "new";  // a path in the previous job's directory is in the project
    }
  }
}

}  // namespace runbook
