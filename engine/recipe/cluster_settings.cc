#include "engine/recipe/cluster_settings.h"

#include <fmt/core.h>

#include <cstddef>
#include <filesystem>

#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/store_variables.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/project_store.h"
#include "engine/recipe/setting.h"

namespace runbook {
namespace {

void check_variable_name(const Setting& entry) {
  const std::string& name = entry.key();
  if (!is_made_of(name, "_") || (name.front() >= '0' && name.front() <= '9')) {
    entry.reject("is not the name of an environment variable");
  }
  if (name == "RUNBOOK_STATE") {
    entry.reject(
        "is set by runbook; use the cluster's state: key, and RUNBOOK_STATE_PASSWORD under "
        "secrets");
  }
  if (name == "RUNBOOK_PROJECT" || name == "RUNBOOK_WORKSPACE" || name == "RUNBOOK_JOB") {
    entry.reject("is set by runbook");
  }
}

bool looks_like_credentials(const std::string& name, const std::string& value) {
  const bool is_reference = value.starts_with('/') || name.ends_with("_FILE") ||
                            name.ends_with("_ADDRESS") || name.ends_with("_NAME") ||
                            name == kStatePasswordCommandVariable ||
                            name == kStatePasswordTimeoutVariable;
  const Parameter url{.name = name, .type = ParameterType::url};
  const ParameterReading reading = read_parameter_text(url, value, {});
  if (reading.problem.empty()) {
    return !secret_parts(url, reading.value).empty();
  }
  return names_secret(name) && !is_reference;
}

void read_cluster_variables(const std::map<std::string, Setting>& fields,
                            ClusterSettings& cluster) {
  if (fields.contains("secrets")) {
    for (const Setting& entry : fields.at("secrets").entries("a map of variables to SECRET/KEY")) {
      check_variable_name(entry);
      const std::string source = entry.node().IsScalar() ? entry.text() : "";
      const std::size_t slash = source.rfind('/');
      if (!is_made_of(source, "_-./~") || slash == std::string::npos || slash == 0 ||
          source.ends_with('/')) {
        entry.reject("must name a secret of the cluster and its key, such as runbook/state-key");
      }
      cluster.secrets.emplace(entry.key(), source);
    }
  }
  if (fields.contains("env")) {
    for (const Setting& entry : fields.at("env").entries("a map of variables to values")) {
      check_variable_name(entry);
      if (cluster.secrets.contains(entry.key())) {
        entry.reject("is also under secrets; remove one of them");
      }
      if (looks_like_credentials(entry.key(), entry.text())) {
        entry.reject(
            "looks like a secret, and would be visible in the job; store the value in the "
            "cluster, and name it under secrets");
      }
      cluster.env.emplace(entry.key(), entry.text());
    }
  }
}

std::vector<std::string> read_file_patterns(const Setting& setting) {
  std::vector<std::string> patterns;
  for (const Setting& item : setting.items("a list of paths or patterns, such as [build]")) {
    const std::filesystem::path path = std::filesystem::path(item.text()).lexically_normal();
    if (path.empty() || path.is_absolute() || *path.begin() == "..") {
      item.reject("must be a relative path inside the project");
    }
    patterns.push_back(path.has_filename() ? path : path.parent_path());
  }
  return patterns;
}

JobWorkspace read_workspace(const std::map<std::string, Setting>& fields) {
  const bool has_volumes = fields.contains("kubernetes");
  if (!fields.contains("workspace")) {
    return has_volumes ? JobWorkspace::volume : JobWorkspace::ephemeral;
  }
  if (fields.at("workspace").one_of({"volume", "ephemeral"}) == "ephemeral") {
    return JobWorkspace::ephemeral;
  }
  if (!has_volumes) {
    fields.at("workspace").reject("must be ephemeral on Nomad");
  }
  return JobWorkspace::volume;
}

}  // namespace

ClusterSettings read_cluster_setting(const Setting& setting, const Json& typed) {
  if (!is_made_of(setting.key(), "_-.") || setting.key().starts_with('-')) {
    setting.reject(
        "is not a valid cluster name: use letters, digits, _, - and ., and do not start with -");
  }
  const auto fields =
      setting.fields({"kubernetes", "nomad", "image", "resources", "state", "env", "secrets",
                      "include", "exclude", "workspace", "start_timeout", "grace", "patch"});
  if (fields.contains("kubernetes") == fields.contains("nomad")) {
    setting.reject("must have either kubernetes or nomad");
  }
  ClusterSettings cluster;
  cluster.name = setting.key();
  cluster.platform = fields.contains("nomad") ? "nomad" : "kubernetes";
  cluster.workspace = read_workspace(fields);
  cluster.entry = typed;
  read_cluster_variables(fields, cluster);
  if (fields.contains("state")) {
    cluster.state = fields.at("state").text();
    if (const std::string problem = database_url_problem(cluster.state); !problem.empty()) {
      fields.at("state").reject(problem);
    }
  }
  if (fields.contains("include")) {
    cluster.include = read_file_patterns(fields.at("include"));
  }
  if (fields.contains("exclude")) {
    cluster.exclude = read_file_patterns(fields.at("exclude"));
  }
  if (fields.contains("start_timeout")) {
    cluster.start_timeout = read_timeout_setting(fields.at("start_timeout"));
  }
  if (fields.contains("grace")) {
    cluster.grace = read_timeout_setting(fields.at("grace"));
  }
  return cluster;
}

std::map<std::string, std::string> setting_fingerprints(const ClusterSettings& cluster) {
  constexpr std::size_t kFingerprintDigits = 16;
  Json entry = cluster.entry;
  entry["env"] = cluster.env;
  entry["workspace"] = cluster.workspace == JobWorkspace::ephemeral;
  entry["grace"] = cluster.grace.count();
  std::map<std::string, std::string> fingerprints;
  const auto add = [&fingerprints](const std::string& name, const Json& value) {
    if (!value.is_null()) {
      fingerprints[name] = to_hex(sha256(name + dump_json(value))).substr(0, kFingerprintDigits);
    }
  };
  for (const auto& [key, value] : entry.items()) {
    if (!value.is_object() || key == "patch") {
      add(key, value);
      continue;
    }
    for (const auto& member : value.items()) {
      add(fmt::format("{}.{}", key, member.key()), member.value());
    }
  }
  // Nomad's place can also come from variables, so Submission::place is compared instead.
  for (const char* name : {"include", "exclude", "start_timeout", "kubernetes.kubeconfig",
                           "nomad.ca_file", "nomad.address", "nomad.region", "nomad.namespace"}) {
    fingerprints.erase(name);
  }
  return fingerprints;
}

}  // namespace runbook
