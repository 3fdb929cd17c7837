#pragma once
// Runs kubectl as the recipe asked: on the cluster and in the namespace of the call.

#include "modules/tool.h"

namespace runbook::kubectl {

/// Returns kubectl as modules/tool.h runs it.
const tool::Tool& program();

/// Returns `own`, and then the options context, kubeconfig and request_timeout.
std::vector<Option> with_cluster(std::vector<Option> own);
/// Returns the same, and the option namespace.
std::vector<Option> with_namespace(std::vector<Option> own);

/// A command for kubectl.
struct Request {
  std::string name;                ///< for people: "rollout status"
  std::vector<std::string> words;  ///< { "rollout", "status", "deployment/web" }
  bool is_namespaced = true;       ///< has --namespace
  bool lasts = false;              ///< it waits or follows: request_timeout does not cut it off
};

/// Returns the command kubectl --context=… --namespace=… --request-timeout=… WORDS. Throws
/// Error(Code::option_missing) if the recipe does not say the cluster, or the namespace that the
/// command needs, and Error(Code::kubernetes_context) if there is no file `kubeconfig`.
tool::Command command_of(Call& call, Request request);
/// Returns the command kubectl WORDS, such as { "config", "view" }, which only reads the
/// kubeconfig. Throws Error(Code::kubernetes_context) likewise.
tool::Command configuration_command(Call& call, std::vector<std::string> words);

/// Runs the command as tool::run() does. The log has what kubectl says, without the objects that it
/// repeats.
Task<tool::Output> run(Call& call, tool::Command command);

/// Returns the JSON that a command with --output=json prints, or null if it prints nothing, as with
/// --ignore-not-found. Throws as run() and tool::json_in().
Task<Json> read_json(Call& call, tool::Command command);

/// Returns the option `object`, such as "deployment/web". Throws Error(Code::option_invalid) if it
/// is not KIND/NAME. REQUIRES: it is given.
std::string object_of(const Call& call);
/// Returns "deployment" for "deployment/web".
std::string kind_of(std::string_view object);
/// Returns whether objects of this kind are in a namespace: yes for a kind that is_cluster_kind()
/// does not know, and no for every kind with all_namespaces = true.
bool is_namespaced(const Call& call, std::string_view kind);
/// Throws Error(Code::option_invalid) if `word` is empty, or if kubectl would take it for one of
/// its own options.
void refuse_option_like(std::string_view option, std::string_view word);

/// Returns a key for Call::remember() that is specific to the call's cluster and namespace.
std::string memory_key(const Call& call, std::string_view kind, std::string_view name);

/// Returns the duration as programs in Go read it, without days: "30s", "1500ms".
std::string go_duration(std::chrono::milliseconds duration);

extern const Option kObjectOption, kAllNamespacesOption, kSelectorOption, kKubeconfigOption;

/// Returns `own` and the errors with which every command may end.
std::vector<Code> with_errors(std::vector<Code> own);

}  // namespace runbook::kubectl
