#pragma once
// The command lines that a plan shows for skipped calls. Manifests, patches and values are omitted.

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Builds a command line from the options of a call, without validating them. Also used for helm
/// and devspace. REQUIRES: `call` outlives this object.
class ShownCommand {
 public:
  ShownCommand(const Call& call, std::string program) : call_(call), text_(std::move(program)) {}

  ShownCommand& word(std::string_view text);
  /// Adds `prefix` and the option's value if it has one. A URL is shown without credentials.
  ShownCommand& option(const char* name, const std::string& prefix = {});
  /// Adds `argument` if the boolean option is true.
  ShownCommand& flag(const char* name, std::string_view argument);
  /// Adds each string of a list option, after `prefix`.
  ShownCommand& list(const char* name, const std::string& prefix = {});
  /// Adds the entries of the option `flags`, without values whose names suggest a secret.
  ShownCommand& flags();
  const std::string& text() const { return text_; }

 private:
  const Call& call_;
  std::string text_;
};

/// Returns "kubectl" with the flags that select the call's cluster and namespace.
ShownCommand shown_kubectl(const Call& call);

std::string describe_run_job(Call& call);
std::string describe_apply(Call& call);
std::string describe_delete(Call& call);
std::string describe_label(Call& call);
std::string describe_annotate(Call& call);
std::string describe_scale(Call& call);
std::string describe_patch(Call& call);
std::string describe_create_secret(Call& call);
std::string describe_create_namespace(Call& call);
std::string describe_restart(Call& call);
std::string describe_undo(Call& call);
std::string describe_exec(Call& call);
std::string describe_cp(Call& call);
std::string describe_run(Call& call);

}  // namespace runbook::kubectl
