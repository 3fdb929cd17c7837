#include "modules/kubectl/default_namespace.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/module/run_defaults.h"
#include "modules/input_text.h"
#include "modules/kubectl/cluster.h"
#include "modules/kubectl/kubeconfig.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

/// Names such as "configmap/settings".
using NamesByNamespace = std::map<std::string, std::set<std::string>>;

/// Returns the content of each manifest file, or the call's objects one per line.
std::vector<std::string> manifest_streams(Call& call, const tool::Command& command) {
  std::vector<std::string> streams;
  if (call.has("objects")) {
    const Json list = parse_json(command.input, "objects");
    std::string& stream = streams.emplace_back();
    for (const Json& object : list.at("items")) {
      stream += dump_json(object) + "\n";
    }
  } else if (call.has("file") && command.input.empty()) {
    const auto files = files_at(call.host().root / call.text("file"), call.flag("recursive"));
    std::ranges::transform(files, std::back_inserter(streams), input_text);
    std::erase(streams, "");
  }
  return streams;
}

/// If kubectl cannot read one object of a file or a List, it prints none. In a stream, it
/// continues.
Task<LiveSelection> read_readable_objects(Call& call, tool::Command command) {
  LiveSelection selection = co_await read_selection(call, command);
  if (!selection.error || selection.error->transient) {
    co_return selection;
  }
  const std::vector<std::string> streams = manifest_streams(call, command);
  for (const std::string& stream : streams) {
    replace_manifests(stream, command);
    const LiveSelection part = co_await read_selection(call, command);
    std::ranges::copy(part.objects, std::back_inserter(selection.objects));
    if (part.error && part.error->transient) {
      co_return part;
    }
  }
  co_return selection;
}

/// The user may lack access to the context's namespace. The command itself reports invalid
/// manifests.
Task<NamesByNamespace> existing_manifest_objects(Call& call, tool::Command command) {
  const LiveSelection selection = co_await read_readable_objects(call, std::move(command));
  if (selection.error) {
    if (selection.error->transient || selection.error->code == Code::kubernetes_unauthorized) {
      throw Error(*selection.error);
    }
    call.log(Stream::err,
             "cannot check the namespaces of all existing objects: " + selection.error->message);
  }
  NamesByNamespace names;
  for (const Json& object : selection.objects) {
    names[text_at(object, "/metadata/namespace")].insert(kind_name_of(object) + "/" +
                                                         text_at(object, "/metadata/name"));
  }
  co_return names;
}

/// `candidates` exist in the context's namespace, `former`.
Task<void> reject_ambiguous_objects(Call& call, tool::Command command, std::string former,
                                    std::set<std::string> candidates) {
  const std::string own = call.text("namespace");
  NamesByNamespace selected = co_await existing_manifest_objects(call, command);
  std::vector<std::string> ambiguous;
  for (const std::string& name : candidates) {
    // The run may delete its own object, and then repeat that call or create the object again.
    const std::string key = memory_key(call, "existed", name);
    if (selected[own].contains(name)) {
      co_await call.remember(Memory::run, key, true);
    } else if (!selected[former].contains(name) && call.recall(Memory::run, key).is_null()) {
      ambiguous.push_back(name);
    }
  }
  if (!ambiguous.empty()) {
    refuse(Code::kubernetes_invalid,
           fmt::format("kubectl {}: found {} in the context's namespace \"{}\", but not in the "
                       "recipe's namespace \"{}\"; nothing was changed",
                       command.name, fmt::join(ambiguous, ", "), former, own),
           fmt::format("runbook 0.5.0 put objects without a namespace in \"{0}\". Set "
                       "metadata.namespace in the manifest to \"{1}\", or to \"{0}\" to use the "
                       "existing object; then runbook resume",
                       former, own));
  }
}

}  // namespace

Task<void> set_default_namespace(Call& call, tool::Command& command) {
  if (!call.flag("all_namespaces") || !call.has("namespace") ||
      call.host().of_session<RunDefaults>().uses_context_namespace) {
    co_return;
  }
  const Json config = co_await context_configuration(call);
  const std::string former = context_namespace(config);
  if (former == call.text("namespace")) {
    co_return;
  }
  NamesByNamespace existing;
  if (command.name != "diff") {
    existing = co_await existing_manifest_objects(call, command);
  }
  const Json context{{"cluster", text_at(config, "/contexts/0/context/cluster")},
                     {"user", text_at(config, "/contexts/0/context/user")},
                     {"namespace", call.text("namespace")}};
  const Json entry{{"name", text_at(config, "/contexts/0/name")}, {"context", context}};
  prepend_kubeconfig(call, command, {{"contexts", Json::array({entry})}}, true);
  if (existing.contains(former)) {
    co_await reject_ambiguous_objects(call, command, former, existing.at(former));
  }
}

}  // namespace runbook::kubectl
