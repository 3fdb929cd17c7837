#include "modules/nomad/job_file.h"

#include <fmt/core.h>

#include "engine/base/fs/text_file.h"
#include "modules/declaration.h"
#include "modules/hcl.h"
#include "modules/nomad/change.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/included_files.h"
#include "modules/nomad/program.h"
#include "modules/nomad/shown_job.h"
#include "modules/nomad/variables.h"

namespace runbook::nomad {

namespace {

/// What is longer the servers drop, and the mark beside it.
constexpr std::size_t kMostSource = 900'000;
constexpr std::string_view kMarkComment = "# runbook ";
constexpr const char* kOmittedSource = "# left out: it is long, or holds a secret\n";

std::string source_name(const Call& call) {
  return call.has("file")   ? std::filesystem::path(call.text("file")).filename().string()
         : call.has("text") ? "text"
                            : "job";
}

std::string source_of(const Call& call) {
  const int given = int{call.has("file")} + int{call.has("text")} + int{call.has("job")};
  if (given != 1) {
    refuse(Code::option_invalid, "specify exactly one of the options file, text and job",
           "cluster:run_job { \"web.nomad.hcl\", variables = { image = \"web:2\" } }");
  }
  if (call.has("job")) {
    return dump_json(call.options().at("job"));
  }
  return call.has("text") ? call.text("text") : read_text_file(call.text("file"));
}

bool is_json(const std::string& source) {
  const std::size_t first = source.find_first_not_of(" \t\r\n");
  return first != std::string::npos && source[first] == '{';
}

Json job_of_json(const Call& call, const std::string& source) {
  Json job = parse_json(source, source_name(call));
  if (job.size() == 1 && field(job, "Job").is_object()) {
    job = Json(field(job, "Job"));
  }
  if (string_field(job, "ID").empty() || !field(job, "TaskGroups").is_array()) {
    refuse(Code::nomad_job_invalid,
           fmt::format("{} is not a job in Nomad's API format: it lacks an ID or a TaskGroups list",
                       source_name(call)),
           "pass HCL in the file or text option, or convert it to the API format with: nomad job "
           "run -output FILE");
  }
  return job;
}

/// Whether clusters, by address, take variables: before 1.6 they go on without a word.
struct KnownClusters {
  std::map<std::string, bool> take_variables;
};

Task<bool> takes_variables(Call& call, Agent& agent) {
  std::map<std::string, bool>& known = call.host().of_session<KnownClusters>().take_variables;
  const std::string address = call.text("address");
  if (!known.contains(address)) {
    Json request{
        {"JobHCL", "variable \"name\" { default = \"no\" }\njob \"no\" { name = var.name }\n"},
        {"Variables", "name = \"yes\"\n"}};
    const Json job = co_await agent.send("POST", "/v1/jobs/parse", std::move(request));
    known[address] = string_field(job, "Name") == "yes";
  }
  co_return known.at(address);
}

/// Parses a job with the nomad CLI. Returns null if that is not installed.
Task<Json> job_of_installed_program(Call& call, std::string source, std::string variables) {
  if (call.is_dry_run() && !call.host().simulation->changed_files.empty()) {
    abandon_step(fmt::format("{} may read files that a dry run does not write", source_name(call)));
  }
  try {
    co_return co_await read_with_included_files(call, std::move(source), std::move(variables));
  } catch (const Error& error) {
    if (error.code != Code::tool_missing) {
      throw;
    }
  }
  co_return Json();
}

std::string install_cli_hint() {
  return fmt::format("install the nomad CLI to parse the job locally ({})",
                     program().program.install);
}

/// Parses a job with the nomad program, because the API cannot for the reason `why`.
Task<Json> job_of_program(Call& call, std::string source, std::string variables, std::string why) {
  Json job = co_await job_of_installed_program(call, std::move(source), std::move(variables));
  if (job.is_null()) {
    refuse(Code::nomad_job_invalid, fmt::format("{} {}", source_name(call), why),
           install_cli_hint() + ", then runbook resume");
  }
  co_return job;
}

/// The API would use the fallback values, which are right only if the files do not exist.
void reject_unread_files(Call& call, const std::string& source) {
  if (!reads_only_missing_files(call, source)) {
    refuse(Code::nomad_job_invalid,
           fmt::format("{} reads other files, which Nomad's API does not allow, and try() or can() "
                       "hides that error",
                       source_name(call)),
           install_cli_hint() + ", then runbook resume");
  }
}

/// Returns the function that the API refused to call, such as "file()".
std::string disabled_function(const std::string& message) {
  const std::size_t end = message.find("\" failed: filesystem function");
  const std::size_t quote = end == std::string::npos ? end : message.rfind('"', end - 1);
  if (quote == std::string::npos) {
    return "a filesystem function";
  }
  return message.substr(quote + 1, end - quote - 1) + "()";
}

Task<Json> job_of_hcl(Call& call, Agent& agent, std::string source, std::string variables) {
  if (hides_file_errors(source)) {
    Json job = co_await job_of_installed_program(call, source, variables);
    if (!job.is_null()) {
      co_return job;
    }
    reject_unread_files(call, source);
  }
  Json request = {{"JobHCL", source}, {"Canonicalize", false}};
  if (!variables.empty()) {
    if (!co_await takes_variables(call, agent)) {
      co_return co_await job_of_program(
          call, std::move(source), std::move(variables),
          "has variables, which the API supports only in Nomad 1.6 and later");
    }
    request["Variables"] = variables;
  }
  std::optional<Error> failure;
  try {
    co_return co_await agent.send("POST", "/v1/jobs/parse", std::move(request));
  } catch (const Error& error) {
    failure = error;
  }
  if (failure->message.find("filesystem function disabled") != std::string::npos) {
    std::string why = fmt::format("reads other files with {}, which Nomad's API does not allow",
                                  disabled_function(failure->message));
    co_return co_await job_of_program(call, std::move(source), std::move(variables),
                                      std::move(why));
  }
  throw failure->with_effect(EffectDone::none);
}

/// In its errors the file has the name that people know.
Task<Json> named_job_of_hcl(Call& call, Agent& agent, std::string source, std::string variables) {
  try {
    co_return co_await job_of_hcl(call, agent, std::move(source), std::move(variables));
  } catch (Error& error) {
    // The API calls the merged variable files input.hcl, too.
    const bool is_in_variables = error.message.find("parse var content") != std::string::npos;
    const std::string name = is_in_variables ? "var_files" : source_name(call);
    for (const std::string_view theirs : {"input.hcl:", "stdin:"}) {
      if (const std::size_t at = error.message.find(theirs); at != std::string::npos) {
        error.message.replace(at, theirs.size() - 1, name);
      }
    }
    throw;
  }
}

/// The source for Nomad's web UI. If it does not determine the job, the job's digest is added.
Json submission_of(const Call& call, const std::string& source, const Assignments& assignments,
                   const Json& job) {
  const bool is_shown = source.size() <= kMostSource && !call.holds_secret(source);
  bool is_complete =
      is_shown && !calls_file_function(source) && !hcl_calls_any(source, {"bcrypt", "uuidv4"});
  std::string variables;
  for (const auto& [name, assignment] : assignments) {
    const std::string& line = assignment.line;
    const bool is_hidden = call.holds_secret(line) || line.size() > kMostSource / 10;
    variables += is_hidden ? fmt::format("# {}: left out\n", name) : line;
    is_complete = is_complete && !is_hidden;
  }
  if (!is_complete) {
    variables += fmt::format("# digest {}\n", digest_of(job));
  }
  return {{"Format", is_json(source) ? "json" : "hcl2"},
          {"Source", is_shown ? source : kOmittedSource},
          {"Variables", variables}};
}

/// Groups that are there keep the count that an autoscaler or a person has set since.
Task<void> keep_counts(Agent& agent, JobFile& file) {
  const std::optional<Json> found = co_await agent.find(job_path(file.id));
  const Json current = found.value_or(Json());
  for (Json& group : file.job["TaskGroups"]) {
    // The minimum defaults to the count, so the live count would prevent scaling in.
    if (field(group, "Scaling").is_object() && setting(group["Scaling"], "Min").is_null()) {
      const Json count = setting(group, "Count");
      group["Scaling"]["Min"] = count.is_null() ? Json(1) : count;
    }
    for (const Json& now : field(current, "TaskGroups")) {
      if (string_field(now, "Name") == string_field(group, "Name")) {
        group["Count"] = number_in(now, "Count");
      }
    }
  }
}

/// Nomad would silently take that of the request.
void choose_namespace(const Call& call, Agent& agent, Json& job) {
  const std::string own = string_field(job, "Namespace");
  if (!own.empty() && call.has("namespace") && own != call.text("namespace")) {
    refuse(Code::nomad_job_invalid,
           fmt::format("the job specifies namespace {}, but the recipe specifies {}", own,
                       call.text("namespace")),
           "remove the namespace from the job or from the recipe, then runbook resume");
  }
  if (!own.empty()) {
    agent.enter(own);
  }
  job["Namespace"] = agent.space();
}

/// Nomad registers a job in the region that it names, where the request names none; and all else is
/// asked of the region of the address.
Task<void> check_region(const Call& call, Agent& agent, std::string own) {
  if (own.empty() || own == "global" || own == call.text_or("region", "")) {
    co_return;
  }
  bool is_another = call.has("region");
  if (!is_another) {
    const Json regions = co_await agent.get("/v1/regions");
    is_another = regions.size() > 1;
  }
  if (is_another) {
    refuse(Code::nomad_job_invalid,
           fmt::format("the job specifies region {}, but the recipe specifies {}", own,
                       call.text_or("region", "none")),
           fmt::format("set region = \"{}\" in nomad.cluster, or remove the region from the job",
                       own));
  }
}

}  // namespace

Task<JobFile> read_job(Call& call, Agent& agent) {
  const std::string source = source_of(call);
  const Assignments variables = read_variables(call);
  JobFile file;
  if (is_json(source)) {
    if (call.has("variables") || call.has("var_files")) {
      refuse(Code::option_invalid, "variables apply only to HCL, and this job is JSON");
    }
    file.job = job_of_json(call, source);
    drop_submission_fields(file.job);
  } else {
    check_declared(variables, source, source_name(call));
    reject_ignored_variables(variables, source, source_name(call));
    file.job = co_await named_job_of_hcl(call, agent, source, variable_file(variables));
  }
  choose_namespace(call, agent, file.job);
  co_await check_region(call, agent, string_field(file.job, "Region"));
  file.id = string_field(file.job, "ID");
  if (file.id.empty()) {
    refuse(Code::nomad_job_invalid, fmt::format("{} does not define a job", source_name(call)));
  }
  file.submission = submission_of(call, source, variables, file.job);
  add_submitter_tokens(call, file.job);
  if (call.flag("keep_counts")) {
    co_await keep_counts(agent, file);
  }
  co_return file;
}

Json marked_submission(const JobFile& file, const std::string& mark) {
  Json submission = file.submission;
  submission["Variables"] =
      fmt::format("{}{}\n{}", kMarkComment, mark, string_field(file.submission, "Variables"));
  return submission;
}

bool is_same_submission(const JobFile& file, const Json& stored) {
  std::string variables = string_field(stored, "Variables");
  if (variables.starts_with(kMarkComment)) {
    variables.erase(0, variables.find('\n') + 1);
  }
  return field(stored, "Source") == file.submission.at("Source") &&
         file.submission.at("Variables") == variables && field(stored, "VariableFlags").empty();
}

bool has_other_source(const JobFile& file, const Json& stored) {
  const std::string source = string_field(stored, "Source");
  return !source.empty() && source != kOmittedSource && file.submission.at("Source") != source;
}

std::vector<Option> with_job(std::vector<Option> own) {
  return joined(
      with_submitter_tokens(
          {as_input(positional({"file", Type::path, Required::no,
                                "job file in HCL, or in the JSON format of nomad job run -output"}),
                    job_inputs),
           {"text", Type::string, Required::no,
            "the job specification as a string; alternative to the file option"},
           {"job", Type::table, Required::no,
            "the job as a table in the API's format; alternative to the file option"},
           {"variables", Type::table, Required::no,
            "values for the job file's variables; may contain secrets"},
           as_input(
               {"var_files", Type::strings, Required::no,
                "variable files (HCL or JSON), relative to the project root; later files override "
                "earlier ones, and the `variables` option overrides all files"}),
           {"keep_counts", Type::boolean, Required::no,
            "preserve the current counts of existing task groups"}}),
      own);
}

std::vector<Option> with_submitter_tokens(std::vector<Option> own) {
  for (const char* name : {"vault_token", "consul_token"}) {
    own.push_back({name, Type::secret, Required::no,
                   "token to submit with the job, if the cluster requires one"});
  }
  return own;
}

void add_submitter_tokens(const Call& call, Json& body) {
  for (const auto& [option, name] :
       {std::pair("vault_token", "VaultToken"), std::pair("consul_token", "ConsulToken")}) {
    if (call.has(option)) {
      body[name] = call.text(option);
    }
  }
}

Json job_identity(Call& call) {
  Json same = {{"source", to_hex(sha256(source_of(call)))}};
  for (const char* key : {"address", "region", "namespace", "variables"}) {
    same[key] = call.options().value(key, Json());
  }
  for (const std::string& file : call.options().value("var_files", std::vector<std::string>())) {
    same["var_files"].push_back(to_hex(sha256(read_text_file(call.host().root / file))));
  }
  return same;
}

}  // namespace runbook::nomad
