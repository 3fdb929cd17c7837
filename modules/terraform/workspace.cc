#include "modules/terraform/workspace.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "engine/module/run_defaults.h"
#include "modules/declaration.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/hints.h"
#include "modules/terraform/sandbox.h"
#include "modules/terraform/variables.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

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
      as_input({"backend_files", Type::strings, Required::no,
                "backend configuration files, relative to the directory given by the cwd option; "
                "the backend option overrides them"}),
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
  own.push_back(as_input({"var_files", Type::strings, Required::no,
                          "variables files, relative to the directory given by the cwd option"}));
  return with_workspace(std::move(own));
}

std::vector<Code> with_errors(std::vector<Code> own) {
  return joined(
      std::move(own),
      {Code::terraform_config, Code::terraform_provider, Code::terraform_workspace,
       Code::terraform_login, Code::terraform_backend, Code::tool_missing, Code::tool_failed,
       Code::process_timed_out, Code::secret_in_arguments, Code::option_invalid});
}

const Json& backend_options(const Call& call) {
  static const Json none = Json::object();
  return call.has("backend") ? call.options().at("backend") : none;
}

std::vector<std::string> backend_files(const Call& call) {
  return call.options().value("backend_files", std::vector<std::string>());
}

std::string backend_file_contents(Call& call) {
  std::string contents;
  for (const std::string& file : backend_files(call)) {
    std::error_code unreadable;  // terraform reports that
    if (fs::is_regular_file(folder_of(call) / file, unreadable)) {
      contents += '\0' + read_file(folder_of(call) / file);
    }
  }
  return contents;
}

bool has_partial_backend(const Call& call) {
  return call.has("backend") || !backend_files(call).empty();
}

fs::path folder_of(Call& call) {
  return call.has("cwd") ? fs::path(call.text("cwd")) : call.host().root;
}

fs::path data_folder(Call& call) {
  const Json& backend = backend_options(call);
  const Json files = backend_files(call);
  if (!backend.empty() || !files.empty()) {
    const std::string key = backend.dump() + (files.empty() ? "" : files.dump());
    const std::string hash = to_hex(sha256(key)).substr(0, 8);
    return folder_of(call) / ".terraform" / ("runbook-" + hash);
  }
  const Json chosen = call.options().value(Json::json_pointer("/env/TF_DATA_DIR"), Json());
  // The directory selects the backend, whose name a run has recorded as its target.
  if (chosen.is_string() && !call.host().of_session<RunDefaults>().ignores_terraform_data_dir) {
    return folder_of(call) / chosen.get<std::string>();
  }
  const char* own = std::getenv("TF_DATA_DIR");
  return folder_of(call) / (own == nullptr ? ".terraform" : own);
}

fs::path active_data_folder(Call& call) {
  return call.is_dry_run() ? sandbox_of(call).data() : data_folder(call);
}

tool::Command command_in(Call& call, std::string_view workspace, std::vector<std::string> words) {
  tool::Command command{.name = words.front(), .cwd = folder_of(call)};
  command.arguments = std::move(words);
  tool::add_environment(call, command);
  command.env.emplace_back("TF_WORKSPACE", workspace);
  if (has_partial_backend(call) || call.is_dry_run()) {
    command.env.emplace_back("TF_DATA_DIR", active_data_folder(call).string());
  }
  if (call.is_dry_run()) {
    std::erase_if(command.unset, [](const std::string& name) {
      return name == "TF_DATA_DIR" || name == "TF_WORKSPACE";
    });
    if (const fs::path& mirror = sandbox_of(call).mirror; !mirror.empty()) {
      command.cwd = mirror;
    }
  }
  command.timeout = call.duration_or("timeout", std::chrono::milliseconds{0});
  return command;
}

tool::Command command_of(Call& call, std::vector<std::string> words) {
  const std::string workspace = call.text("workspace");
  if (call.is_dry_run() && sandbox_of(call).missing_workspaces.contains(workspace)) {
    abandon_step(fmt::format(
        "workspace \"{}\" does not exist yet, and a dry run does not create it", workspace));
  }
  return command_in(call, workspace, std::move(words));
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
  if (has_partial_backend(call)) {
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
    tool::Command command = command_in(call, call.text("workspace"), {"version"});
    command.logged = tool::Logged::nothing;
    const tool::Output ran = co_await run(call, std::move(command));
    known[key] = version_in(ran.out);
  }
  const std::string& version = known.at(key);  // empty for a development build: assume the newest
  co_return version.empty() || VersionRange::parse(range).value().contains(version);
}

std::string lock_timeout(const Call& call) {
  if (call.is_dry_run()) {
    return "-lock=false";
  }
  const auto timeout = call.duration_or("lock_timeout", std::chrono::minutes(1));
  return fmt::format("-lock-timeout={}ms", timeout.count());
}

Json backend_record(Call& call) {
  const fs::path found = active_data_folder(call) / "terraform.tfstate";
  return fs::exists(found)
             ? parse_json(read_file(found), found.string()).value("backend", Json::object())
             : Json::object();
}

std::string backend_of(Call& call) {
  if (!fs::exists(active_data_folder(call) / "terraform.tfstate")) {
    const fs::path state = folder_of(call).lexically_relative(call.host().root);
    return "local " + (state / "terraform.tfstate").lexically_normal().string();
  }
  const Json backend = backend_record(call);
  const std::string place = place_of(backend.value("config", Json::object()));
  return backend.value("type", "local") + (place.empty() ? "" : " " + place);
}

}  // namespace runbook::terraform
