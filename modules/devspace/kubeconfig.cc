#include "modules/devspace/kubeconfig.h"

#include <fmt/core.h>

#include <filesystem>
#include <string>

#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "modules/kubectl/kubeconfig.h"

namespace runbook::devspace {

namespace {

struct KubeContexts {
  std::string current;
  Json by_name = Json::object();
};

Json parse_kubeconfig(const std::filesystem::path& file) {
  std::error_code absent;
  if (!std::filesystem::is_regular_file(file, absent)) {
    return nullptr;
  }
  try {
    return parse_yaml(read_file(file), file.string());
  } catch (const Error&) {  // the parser's message could quote a credential
    refuse(Code::kubernetes_context, fmt::format("cannot read the kubeconfig {}", file.string()),
           "the file must be readable, and valid YAML without duplicate keys");
  }
}

/// As in kubectl, the first file that has a value wins.
KubeContexts read_contexts(Call& call, const tool::Command& command) {
  KubeContexts contexts;
  for (const std::filesystem::path& file : kubectl::kubeconfig_files(call, command)) {
    const Json config = parse_kubeconfig(file);
    if (!config.is_object()) {
      continue;
    }
    if (contexts.current.empty()) {
      contexts.current = string_field(config, "current-context");
    }
    for (const Json& entry : config.value("contexts", Json::array())) {
      if (entry.contains("context") && entry.at("context").is_object()) {
        contexts.by_name.emplace(string_field(entry, "name"), entry.at("context"));
      }
    }
  }
  return contexts;
}

}  // namespace

void bind_context(Call& call, tool::Command& command) {
  if (!call.options().value("bind_context", true)) {
    return;
  }
  const KubeContexts contexts = read_contexts(call, command);
  const std::string name = call.text_or("context", contexts.current);
  if (!contexts.by_name.contains(name)) {
    return;  // devspace rejects the context, or uses its pod's service account
  }
  const Json& original = contexts.by_name.at(name);
  const Json context{{"cluster", string_field(original, "cluster")},
                     {"user", string_field(original, "user")},
                     {"namespace", call.text_or("namespace", string_field(original, "namespace"))}};
  const Json entry{{"name", name}, {"context", context}};
  kubectl::prepend_kubeconfig(call, command,
                              {{"current-context", name}, {"contexts", Json::array({entry})}});
  // helm prefers these to the kubeconfig.
  command.unset.insert(command.unset.end(), {"HELM_KUBECONTEXT", "HELM_NAMESPACE"});
}

void select_context(Call& call, tool::Command& command) {
  kubectl::prepend_kubeconfig(call, command, {{"current-context", call.text("context")}});
}

}  // namespace runbook::devspace
