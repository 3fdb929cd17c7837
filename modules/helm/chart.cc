#include "modules/helm/chart.h"

#include <fmt/core.h>

#include <cstdlib>

#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "engine/base/secrets/mask.h"
#include "modules/declaration.h"
#include "modules/helm/chart_inputs.h"
#include "modules/helm/connection.h"
#include "modules/helm/flags.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/workload.h"
#include "modules/masks.h"

namespace runbook::helm {

namespace {

/// Helm reads numbers as floats, and writes those from here on as 1.1155111e+07.
constexpr std::int64_t kFirstWrittenAsFloat = 1'000'000;

/// What an option says, and what would show secrets or change the target.
constexpr std::string_view kRefusedFlags =
    " install atomic rollback-on-failure wait timeout wait-for-jobs create-namespace "
    "take-ownership labels version repo values namespace output dry-run debug username password "
    "reset-values reset-then-reuse-values force-conflicts ";

/// How the chart is fetched: `helm show` takes them, too.
constexpr std::string_view kFetchFlags =
    " ca-file cert-file devel insecure-skip-tls-verify key-file keyring pass-credentials "
    "plain-http verify ";

/// Flags of `helm upgrade` that `helm template` lacks or interprets differently. None of them
/// affects rendering.
constexpr std::string_view kUpgradeOnlyFlags =
    " cleanup-on-fail force force-replace hide-notes hide-secret history-max "
    "render-subchart-notes reuse-values server-side ";

bool is_among(std::string_view flags, const std::string& name) {
  return flags.find(" " + name + " ") != std::string_view::npos;
}

/// A key as --set takes it.
std::string escaped(const std::string& key) {
  std::string text;
  for (const char c : key) {
    text += std::string_view(".,=[]\\").find(c) == std::string_view::npos ? "" : "\\";
    text += c;
  }
  return text;
}

/// --set=a.b[0]=11155111 keeps whole numbers whole.
void add_large_numbers(const Call& call, const Json& values, const std::string& path,
                       std::vector<std::string>& words) {
  if (!values.is_structured()) {
    const bool is_large =
        values.is_number_integer() && std::abs(values.get<std::int64_t>()) >= kFirstWrittenAsFloat;
    const std::string word = fmt::format("--set={}={}", path, values.dump());
    if (is_large && !call.holds_secret(word)) {
      words.push_back(word);
    }
    return;
  }
  for (const auto& [key, value] : values.items()) {
    const std::string inner = values.is_array() ? fmt::format("{}[{}]", path, key)
                              : path.empty()    ? escaped(key)
                                                : fmt::format("{}.{}", path, escaped(key));
    add_large_numbers(call, value, inner, words);
  }
}

void add_values(const Call& call, tool::Command& command) {
  std::vector<std::string>& words = command.arguments;
  for (const std::string& file : call.options().value("value_files", std::vector<std::string>())) {
    kubectl::refuse_option_like("value_files", file);
    words.push_back(list_flag("values", file));
  }
  if (call.has("values")) {
    const Json& values = call.options().at("values");
    words.emplace_back("--values=-");
    // On one line with its end: without that helm 4.2 drops those of 4096 bytes.
    command.input = values.empty() ? "{}\n" : dump_json(values) + "\n";
    add_large_numbers(call, values, "", words);
  }
}

/// Removes from `values` everything that `overrides` replaces.
void remove_overridden(Json& values, const Json& overrides) {
  for (const auto& [key, value] : overrides.items()) {
    if (value.is_object() && values.contains(key) && values.at(key).is_object()) {
      remove_overridden(values.at(key), value);
    } else {
      values.erase(key);
    }
  }
}

/// `helm template` cannot reuse values, so they share stdin with the option `values`. Stdin takes
/// precedence over the value files, so the keys that those files set are removed first.
void add_reused_values(Call& call, Json values, tool::Command& command) {
  for (const std::string& file : call.options().value("value_files", std::vector<std::string>())) {
    for (const Json& document :
         parse_yaml_documents(read_file(call.host().root / file), file, YamlRules::helm)) {
      if (document.is_object()) {
        remove_overridden(values, document);
      }
    }
  }
  if (!call.has("values")) {
    command.arguments.emplace_back("--values=-");
  } else if (call.options().at("values").is_object()) {
    values.update(call.options().at("values"), true);
  }
  command.input = dump_json(values) + "\n";
}

/// As a configuration of the registry client that only this helm reads, from memory: its own
/// --password would stand in the list of processes.
void add_login(const Call& call, tool::Command& command) {
  if (!call.has("login")) {
    return;
  }
  constexpr std::string_view kRegistry = "oci://";
  const std::string chart = call.text("chart");
  const std::string user = kubectl::text_at(call.options().at("login"), "/username");
  const std::string password = kubectl::text_at(call.options().at("login"), "/password");
  if (!chart.starts_with(kRegistry) || user.empty() || password.empty()) {
    refuse(Code::option_invalid, "login: requires an oci:// chart, a username and a password",
           "set login = { username = \"…\", password = secret(…) }; for a password-protected "
           "archive, download it with http.get and pass the file in the chart option");
  }
  const std::size_t begin = kRegistry.size();
  const std::string host = chart.substr(begin, chart.find('/', begin) - begin);
  Json file;
  file["auths"][host]["auth"] = to_base64(user + ":" + password);
  if (host == "docker.io" || host == "registry-1.docker.io" || host == "index.docker.io") {
    file["auths"]["https://index.docker.io/v1/"] = file["auths"][host];  // Docker Hub's own key
  }
  command.attached = file.dump();
  command.env.emplace_back("HELM_REGISTRY_CONFIG", "/dev/fd/3");
}

/// Those that say how the chart is fetched, or all others.
void add_flags(const Call& call, std::vector<std::string>& words, bool is_fetching) {
  const Json flags = call.options().value("flags", Json::object());
  for (const auto& [name, value] : flags.items()) {
    if (name.starts_with("set") || name.starts_with("kube") || is_among(kRefusedFlags, name)) {
      refuse(Code::option_invalid,
             fmt::format("flags: {} is not allowed: this flag either has a dedicated option or "
                         "would expose secrets",
                         name),
             "to list the options, run: runbook explain helm.upgrade");
    }
    if (call.is_dry_run() && name.starts_with("dependency-update") && value != Json(false)) {
      abandon_step("helm would write to the chart's directory because of --dependency-update");
    }
    if (is_among(kFetchFlags, name) == is_fetching) {
      words.push_back(flag_of(name, value));
    }
  }
}

}  // namespace

std::vector<Option> with_chart(std::vector<Option> more) {
  return joined(
      {kReleaseOption,
       positional(as_input(
           {"chart", Type::string, Required::yes,
            "directory, archive, chart reference such as \"bitnami/nginx\", oci://… or URL"},
           chart_inputs)),
       {"version", Type::string, Required::no,
        "chart version; default: the latest version (the selected version is logged)"},
       {"repository", Type::url, Required::no,
        "URL of the chart repository; if set, omit the repository name from the chart option"},
       as_input({"value_files", Type::strings, Required::no,
                 "values files, relative to the project root; the last one takes precedence"}),
       {"values", Type::table, Required::no,
        "chart values, which override those from the value_files option; may contain secrets"},
       {"reuse_values", Type::boolean, Required::no,
        "merge the given values with those of the last revision and the new chart's defaults, as "
        "--reset-then-reuse-values does; by default, the old values are discarded, unless "
        "no values are given"},
       {"login", Type::table, Required::no,
        "registry credentials for an oci:// chart: { username = …, password = … }"},
       {"flags", Type::table, Required::no,
        "other flags for helm upgrade: { [\"skip-schema-validation\"] = true }"}},
      more);
}

tool::Command chart_command(Call& call, std::string name, const std::vector<std::string>& words) {
  kubectl::refuse_option_like("chart", call.text("chart"));
  tool::Command command = command_of(call, std::move(name), words);
  for (const auto& [option, flag] :
       {std::pair{"version", "--version="}, std::pair{"repository", "--repo="}}) {
    if (call.has(option)) {
      command.arguments.push_back(flag + call.text(option));
    }
  }
  add_login(call, command);
  add_flags(call, command.arguments, true);
  return command;
}

void reject_masked_values(Call& call) {
  constexpr std::string_view kHint =
      "helm.status redacts credentials. Pass only the values that change, and set reuse_values = "
      "true";
  reject_option_masks(call, call.options().value("values", Json()), "values", kHint);
  for (const std::string& file : call.options().value("value_files", std::vector<std::string>())) {
    std::error_code missing;  // helm reports that, and also accepts URLs
    if (std::filesystem::is_regular_file(call.host().root / file, missing)) {
      const std::string text = read_file(call.host().root / file);
      reject_file_masks(call, {file}, [&] { reject_masks_in_text(text, file, kHint); });
    }
  }
}

Json chart_document(const std::string& text, const std::string& name) {
  const std::vector<Json> documents = parse_yaml_documents(text, name, YamlRules::helm);
  return documents.empty() ? Json() : documents.back();
}

bool has_entries(const std::filesystem::path& directory) {
  std::error_code failed;
  return std::filesystem::is_directory(directory, failed) &&
         !std::filesystem::is_empty(directory, failed);
}

bool reuses_values(const Call& call) {
  const bool omits_values = !call.has("values") && !call.has("value_files") &&
                            !call.has("reuse_values") && !flag_is(call, "reuse-values", true);
  return call.flag("reuse_values") || omits_values;
}

bool flag_is(const Call& call, const char* name, bool value) {
  const Json flags = call.options().value("flags", Json::object());
  return flags.contains(name) &&
         (flags.at(name) == Json(value) || flags.at(name) == Json(Json(value).dump()));
}

tool::Command template_command(Call& call, const Json& reused_values,
                               const std::vector<std::string>& more) {
  tool::Command command =
      chart_command(call, "template", {"template", release_of(call), call.text("chart")});
  add_values(call, command);
  if (reused_values.is_object()) {
    add_reused_values(call, reused_values, command);
  }
  command.arguments.insert(command.arguments.end(), more.begin(), more.end());
  add_flags(call, command.arguments, false);
  std::erase_if(command.arguments, [](const std::string& word) {
    return word.starts_with("--") &&
           is_among(kUpgradeOnlyFlags, word.substr(2, word.find('=') - 2));
  });
  return command;
}

tool::Command upgrade_command(Call& call, std::vector<std::string> more) {
  tool::Command command = chart_command(
      call, "upgrade", {"upgrade", release_of(call), call.text("chart"), "--install"});
  if (!flag_is(call, "reuse-values", true)) {
    command.arguments.emplace_back(reuses_values(call) ? "--reset-then-reuse-values"
                                                       : "--reset-values");
  }
  add_values(call, command);
  command.arguments.insert(command.arguments.end(), more.begin(), more.end());
  add_flags(call, command.arguments, false);
  return command;
}

}  // namespace runbook::helm
