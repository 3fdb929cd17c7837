// What devspace.yaml says after profiles and variables, and which cluster it acts on. Values whose
// names are those of secrets are not given back.

#include <algorithm>

#include <boost/algorithm/string/replace.hpp>

#include "engine/base/secrets/credential_fields.h"
#include "engine/base/secrets/mask.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/secret_name.h"
#include "modules/declaration.h"
#include "modules/devspace/output.h"
#include "modules/devspace/project.h"
#include "modules/kubectl/cluster.h"

namespace runbook::devspace {

namespace {

bool has_secret_name(const DataField& field) {
  return field.parent.is_object() && names_secret(field.name);
}

void redact_scalars(const std::string& /*name*/, Json& values) {
  walk_scalars(values, [](const std::string& /*name*/, Json& value) { value = kRedacted; });
}

/// Redacts secrets that devspace has substituted into other strings. A short one would match by
/// chance, so it is redacted only as the password of a URL.
void redact_substitutions(Json& value, const std::vector<std::string>& secrets) {
  if (value.is_string()) {
    auto& text = value.get_ref<std::string&>();
    for (const std::string& secret : secrets) {
      if (secret.size() >= kShortestSecret) {
        boost::replace_all(text, secret, "(redacted)");
      } else {
        boost::replace_all(text, ":" + secret + "@", ":(redacted)@");
      }
    }
  }
}

std::vector<std::string> secret_variable_values(const Json& variables) {
  std::vector<std::string> values;
  for (const auto& [name, value] : variables.items()) {
    if (names_secret(name)) {
      values.push_back(value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
  return values;
}

/// Returns `value` without the given secrets, and without values whose names look like secrets.
Json redacted(Json value, std::vector<std::string> secrets) {
  std::erase(secrets, "");
  // One secret may contain another.
  std::ranges::sort(secrets, [](const auto& a, const auto& b) { return a.size() > b.size(); });
  walk_fields(value, has_secret_name, redact_scalars,
              [&secrets](const std::string& /*name*/, Json& other) {
                redact_substitutions(other, secrets);
              });
  return value;
}

Task<Json> list_vars(Call& call) {
  co_await verify_secret_variables(call);
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, {"list", "vars", "-o", "json"});
  command.name = "list vars";
  command.logged = tool::Logged::nothing;
  const Json variables = co_await tool::run_json(call, devspace, std::move(command));
  co_return redacted(variables, secret_variable_values(variables));
}

Task<Json> print(Call& call) {
  std::vector<std::string> arguments{"print"};
  const tool::Output ran = co_await ask_devspace(call, std::move(arguments));
  check_secret_variables(call, ran.out);
  Json printed = printed_config(ran.out);
  printed["config"] = redacted(printed.at("config"), printed_secrets(ran.out));
  co_return printed;
}

Task<Json> list_deployments(Call& call) {
  require_cluster(call);
  co_await verify_secret_variables(call);
  std::vector<std::string> arguments{"list", "deployments"};
  const tool::Output ran = co_await run_devspace(call, std::move(arguments));
  co_return table_rows(ran.out, "list deployments");
}

Task<Json> list_profiles(Call& call) {
  std::vector<std::string> arguments{"list", "profiles"};
  const tool::Output ran = co_await run_devspace(call, std::move(arguments));
  co_return table_rows(ran.out, "list profiles");
}

// Of the kubeconfig alone: whether the cluster answers is found out by what needs it.
Task<Json> connect(Call& call) {
  std::vector<std::string> question{"config", "view", "--minify", "--output=json"};
  const tool::Output ran = co_await ask_kubectl(call, std::move(question));
  co_return kubectl::chosen_cluster(call, parse_json(ran.out, "the output of kubectl config view"));
}

Function connect_function() {
  Function function = kubectl::connect_function(
      "Looks up the cluster that a kubeconfig context refers to. devspace.project records the "
      "result as a target of the run.");
  function.options = project_options({});
  function.run = connect;
  return function;
}

Function list_vars_function() {
  return {.name = "list_vars",
          .effect = Effect::read,
          .summary = "Returns the variables in devspace.yaml.",
          .options = project_options({}),
          .returns = {"table", "values by name; \"(redacted)\" if the name looks like a secret"},
          .errors = project_errors({Code::tool_output}),
          .returns_configuration = true,
          .run = list_vars};
}

Function list_profiles_function() {
  return {.name = "list_profiles",
          .effect = Effect::read,
          .summary = "Lists the profiles in devspace.yaml.",
          .options = project_options({}),
          .returns = {"table[]", "", {{"name", "string"}, {"description", "string"}}},
          .errors = project_errors({Code::tool_output}),
          .run = list_profiles};
}

Function list_deployments_function() {
  return {
      .name = "list_deployments",
      .effect = Effect::read,
      .summary = "Lists the deployments in devspace.yaml and their status in the cluster.",
      .options = project_options({}),
      .returns = {"table[]",
                  "",
                  {{"name", "string"},
                   {"type", "string"},
                   {"deploy", "string"},
                   {"status", "string",
                    "\"Status:deployed\", \"Not deployed\" or \"N/A\" (not a helm deployment)"}}},
      .errors = project_errors({Code::tool_output}),
      .run = list_deployments};
}

Function print_function() {
  return {.name = "print",
          .effect = Effect::read,
          .summary = "Returns the configuration after profiles and variables are applied.",
          .options = project_options({}),
          .returns = table_with(
              {{"path", "string", "path of the configuration file"},
               {"config", "table", "values whose names look like secrets are \"(redacted)\""}}),
          .errors = project_errors({Code::tool_output, Code::yaml_invalid}),
          .returns_configuration = true,
          .run = print};
}

}  // namespace

std::vector<Function> reading_functions() {
  return {connect_function(), list_vars_function(), list_profiles_function(),
          list_deployments_function(), print_function()};
}

}  // namespace runbook::devspace
