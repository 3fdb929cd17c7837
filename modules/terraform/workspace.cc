#include "modules/terraform/workspace.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "engine/base/file.h"
#include "engine/base/shown_text.h"
#include "engine/base/suggestion.h"
#include "engine/io/http/http_url.h"
#include "modules/declaration.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/hints.h"
#include "modules/terraform/variables.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kDefault = "default";

std::string version_in(const std::string& out) {
  const std::size_t at = out.find(" v");  // Terraform v1.5.7, OpenTofu v1.9.1
  return at == std::string::npos ? "" : first_version(out.substr(at));
}

tool::Tool tool_called(std::string_view name, std::string_view install) {
  return {.program = {.name = name,
                      .version_arguments = {"version"},
                      .version_in = version_in,
                      .install = install},
          .diagnose = diagnose,
          .env = {{"TF_IN_AUTOMATION", "1"}, {"CHECKPOINT_DISABLE", "1"}},
          // Options of the person's own; a log that prints secrets.
          .unset = tool::inherited({"TF_CLI_ARGS", "TF_LOG"}),
          .grace = std::chrono::minutes(10)};
}

const Json& backend_options(const Call& call) {
  static const Json none = Json::object();
  return call.has("backend") ? call.options().at("backend") : none;
}

tool::Command command_in(Call& call, std::string_view workspace, std::vector<std::string> words) {
  tool::Command command{.name = words.front(), .cwd = folder_of(call)};
  command.arguments = std::move(words);
  tool::add_environment(call, command);
  command.env.emplace_back("TF_WORKSPACE", workspace);
  if (call.has("backend")) {
    command.env.emplace_back("TF_DATA_DIR", data_folder(call).string());
  }
  command.timeout = call.duration_or("timeout", std::chrono::milliseconds{0});
  return command;
}

std::vector<std::string> workspaces_in(const std::string& out) {
  std::vector<std::string> names;
  std::istringstream lines(out);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("* ") || line.starts_with("  ")) {
      names.push_back(line.substr(2));
    }
  }
  return names;
}

// Any command in a workspace that does not exist creates it: so it is looked for from `default`.
Task<void> require_workspace(Call& call) {
  const std::string wanted = call.text("workspace");
  tool::Command command = command_in(call, kDefault, {"workspace", "list"});
  command.logged = tool::Logged::nothing;
  const tool::Output ran = co_await run_with_variables(call, std::move(command));
  const std::vector<std::string> there = workspaces_in(ran.out);
  if (std::ranges::find(there, wanted) == there.end()) {
    refuse(Code::terraform_workspace,
           fmt::format("workspace \"{}\" does not exist in {}; available workspaces: {}{}", wanted,
                       backend_of(call), fmt::join(there, ", "), did_you_mean(wanted, there)),
           "correct the workspace or backend option; to create the workspace, set create = true");
  }
}

/// A URL without its user and its query; what is none, as consul's "host:8500", as it is.
std::string without_login(const std::string& url) {
  if (!url.starts_with("http://") && !url.starts_with("https://")) {
    return url;
  }
  const HttpOrigin origin = parse_origin(url);
  const std::size_t path = std::min(url.find('/', url.find("://") + 3), url.size());
  return fmt::format("{}://{}:{}{}", origin.scheme, origin.host, origin.port,
                     url.substr(path, url.find('?', path) - path));
}

/// What tells one state of a backend from another, and is no credential.
std::string place_of(const Json& config) {
  std::string place;
  for (const char* key : {"address", "hostname", "organization", "workspaces",
                          "storage_account_name", "container_name", "bucket", "prefix", "path",
                          "key", "schema_name", "namespace", "secret_suffix"}) {
    const Json value = config.value(key, Json());
    if (value.is_null() || value.empty() || value == "") {
      continue;
    }
    std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    if (std::string_view(key) == "address") {
      text = without_login(text);
    }
    place += (place.empty() ? "" : "/") + text;
  }
  return place;
}

/// Runs init. Returns false if `tolerates_absence` and the backend has no such workspace; the
/// backend is configured by then, so its workspaces can be listed.
Task<bool> init_in(Call& call, std::string workspace, bool tolerates_absence) {
  std::vector<std::string> words{"init", "-input=false", "-no-color"};
  for (const auto& [key, value] : backend_options(call).items()) {
    if (value.is_structured()) {
      refuse(Code::option_invalid,
             fmt::format("backend: {} must be a string, a number or a boolean", key));
    }
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    words.push_back(fmt::format("-backend-config={}={}", key, text));
  }
  tool::Command command = command_in(call, workspace, std::move(words));
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  // A provider cache that several directories share supports only one init at a time.
  co_await call.lease("terraform/init", std::chrono::minutes(10));
  const tool::Output ran = co_await run_with_variables(call, std::move(command));
  call.give_back_leases();
  if (ran.exit != 0 && !(tolerates_absence && lacks_workspace(ran.err))) {
    throw tool_of(call).diagnose({call.text("program") + " init", ran.out, ran.err, ran.exit});
  }
  if (!backend_options(call).empty() && !fs::exists(data_folder(call) / "terraform.tfstate")) {
    refuse(Code::terraform_backend,  // terraform only warns, and keeps the state in the folder
           "the recipe sets the backend option, but the .tf files have no backend block",
           "add a block such as terraform { backend \"s3\" {} }, or remove the backend option");
  }
  co_return ran.exit == 0;
}

struct Initialised {
  /// By program, data directory and workspace: a digest of the variables that init was given.
  std::map<std::string, std::string> variables;
};

struct Versions {
  std::map<std::string, std::string> by_program_and_path;
};

const Option kBackendOption{.name = "backend",
                            .type = Type::table,
                            .help =
                                "partial backend configuration, such as { key = "
                                "\"staging.tfstate\" }; pass credentials in the env option"};
const Option kLockTimeoutOption = with_fallback(
    {"lock_timeout", Type::duration, Required::no, "how long to wait for the state lock"}, "1m");

}  // namespace

const tool::Tool& terraform() {
  static const tool::Tool tool =
      tool_called("terraform", "https://developer.hashicorp.com/terraform/install");
  return tool;
}

const tool::Tool& tofu() {
  static const tool::Tool tool = tool_called("tofu", "https://opentofu.org/docs/intro/install/");
  return tool;
}

tool::Tool tool_of(Call& call) {
  tool::Tool tool = call.text("program") == "tofu" ? tofu() : terraform();
  tool.diagnose = [&call](const tool::Failure& failure) {
    Error error = diagnose(failure);
    refine_error(call, error);
    return error;
  };
  return tool;
}

std::vector<Option> with_workspace(std::vector<Option> own) {
  const std::vector<Option> shared{
      {"cwd", Type::path, Required::no,
       "directory that contains the .tf files; default: the project root"},
      with_fallback({"workspace", Type::string, Required::no, "workspace name"}, "default"),
      with_fallback(
          {"program", Type::string, Required::no, "program to run", {"terraform", "tofu"}},
          "terraform"),
      kBackendOption,
      {"create", Type::boolean, Required::no,
       "allow a workspace that does not exist or has no state yet"},
      tool::kEnvOption,
      tool::kTimeoutOption,
      kLockTimeoutOption};
  for (const Option& option : shared) {
    if (std::ranges::find(own, option.name, &Option::name) == own.end()) {
      own.push_back(option);
    }
  }
  return own;
}

std::vector<Option> with_variables(std::vector<Option> own) {
  own.push_back({"vars", Type::table, Required::no,
                 "input variables, which override all variables files; may contain secrets"});
  own.push_back({"var_files", Type::strings, Required::no,
                 "variables files, relative to the directory given by the cwd option"});
  return with_workspace(std::move(own));
}

std::vector<Code> with_errors(std::vector<Code> own) {
  return joined(
      std::move(own),
      {Code::terraform_config, Code::terraform_provider, Code::terraform_workspace,
       Code::terraform_login, Code::terraform_backend, Code::tool_missing, Code::tool_failed,
       Code::process_timed_out, Code::secret_in_arguments, Code::option_invalid});
}

fs::path folder_of(Call& call) {
  return call.has("cwd") ? fs::path(call.text("cwd")) : call.host().root;
}

fs::path data_folder(Call& call) {
  const Json& backend = backend_options(call);
  if (!backend.empty()) {
    const std::string hash = to_hex(sha256(backend.dump())).substr(0, 8);
    return folder_of(call) / ".terraform" / ("runbook-" + hash);
  }
  const char* own = std::getenv("TF_DATA_DIR");
  return folder_of(call) / (own == nullptr ? ".terraform" : own);
}

tool::Command command_of(Call& call, std::vector<std::string> words) {
  return command_in(call, call.text("workspace"), std::move(words));
}

std::string typed(Call& call) {
  std::string text;
  const fs::path folder = folder_of(call).lexically_relative(call.host().root);
  if (folder != "." && !folder.empty()) {
    text = fmt::format("cd {} && ", shell_word(folder.string()));
  }
  if (call.text("workspace") != kDefault) {
    text += fmt::format("TF_WORKSPACE={} ", shell_word(call.text("workspace")));
  }
  if (call.has("backend")) {
    text += fmt::format("TF_DATA_DIR={} ",
                        shell_word(data_folder(call).lexically_relative(folder_of(call)).string()));
  }
  return text + call.text("program");
}

Task<tool::Output> run(Call& call, tool::Command command) {
  const tool::Tool tool = tool_of(call);
  co_return co_await tool::run(call, tool, std::move(command));
}

Task<tool::Output> run_with_variables(Call& call, tool::Command command) {
  const Variables variables = co_await variables_for(call, command.arguments);
  add_variables(command, variables);
  co_return co_await run(call, std::move(command));
}

// Not tool::installed(), which ignores a PATH in the option `env`.
Task<bool> has_version(Call& call, std::string_view range) {
  const std::string key =
      call.text("program") + call.options().value(Json::json_pointer("/env/PATH"), Json()).dump();
  auto& known = call.host().of_session<Versions>().by_program_and_path;
  if (!known.contains(key)) {
    tool::Command command = command_of(call, {"version"});
    command.logged = tool::Logged::nothing;
    const tool::Output ran = co_await run(call, std::move(command));
    known[key] = version_in(ran.out);
  }
  const std::string& version = known.at(key);  // empty for a development build: assume the newest
  co_return version.empty() || VersionRange::parse(range).value().contains(version);
}

std::string lock_timeout(const Call& call) {
  const auto timeout = call.duration_or("lock_timeout", std::chrono::minutes(1));
  return fmt::format("-lock-timeout={}ms", timeout.count());
}

Task<void> initialise(Call& call) {
  const std::string wanted = call.text("workspace");
  // A `cloud` block rejects any other workspace, and checks TF_WORKSPACE itself.
  if (wanted == kDefault || call.flag("create") ||
      read_configuration(folder_of(call)).has_cloud_block) {
    co_await init_in(call, wanted, false);
    co_return;
  }
  // Init creates a missing workspace, so it starts in `default`. The `remote` backend with a prefix
  // has none.
  const bool has_default = co_await init_in(call, std::string(kDefault), true);
  co_await require_workspace(call);
  if (!has_default) {
    co_await init_in(call, wanted, false);
  }
}

Task<void> make_ready(Call& call) {
  const std::string key = fmt::format("{}\n{}\n{}", call.text("program"),
                                      data_folder(call).string(), call.text("workspace"));
  const std::vector<std::string> init{"init"};
  const Variables variables = co_await variables_for(call, init);
  const std::string digest = to_hex(sha256(Json(variables.files).dump() + variables.assignments));
  auto& done = call.host().of_session<Initialised>().variables;
  if (!done.contains(key) || done.at(key) != digest) {
    co_await initialise(call);
    done[key] = digest;
  }
}

std::string backend_of(Call& call) {
  const fs::path found = data_folder(call) / "terraform.tfstate";
  if (!fs::exists(found)) {
    const fs::path state = folder_of(call).lexically_relative(call.host().root);
    return "local " + (state / "terraform.tfstate").lexically_normal().string();
  }
  const Json known = parse_json(read_file(found), found.string());
  const Json backend = known.value("backend", Json::object());
  const std::string place = place_of(backend.value("config", Json::object()));
  return backend.value("type", "local") + (place.empty() ? "" : " " + place);
}

}  // namespace runbook::terraform
