#pragma once
// Makes functions that Lua can call of the declarations of all modules. Pure primitives it calls
// itself; the others are calls of a step (effect_calls.h).

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/lua/calls/permissions.h"
#include "engine/lua/scheduler.h"
#include "engine/module/module.h"
#include "engine/module/module_list.h"
#include "engine/step/session.h"

namespace runbook::lua {

class Adapter {
 public:
  /// Keeps the secrets that the run makes in `secret_file`; in memory if that is empty. Everything
  /// that this refers to must outlive it. Fails as read_secret_file() does.
  Adapter(Scheduler& scheduler, Session& session, Host& host, const ModuleList& modules,
          std::string secret_file);
  ~Adapter();

  /// Pushes the function (LoaderHost::push_primitive). Module and function must outlive the
  /// adapter, and so must `recipe`, the called recipe that requires it.
  void push_primitive(lua_State* L, const Module& module, const Function& function,
                      const ChildRecipe* recipe = nullptr);
  /// Sets ModuleProbes::probe_of_child.
  void find_child_probes_by(std::function<Ref(const std::string& step)> find);
  /// Returns the modules that it was given.
  const ModuleList& modules() const;

  /// Returns what the primitive's probe says of a cut-off call; nullopt if it has none, and
  /// cannot_tell if the call has a secret without a value. Throws what the probe throws.
  Task<std::optional<Outcome>> probe(const CallState& call, CancelPtr cancel);
  /// Returns the result of Function::read_back for these recorded options, and throws its errors.
  Task<std::string> read_back(const CallState& call);
  /// Implements Session::present_arguments.
  Json present_arguments(const CallState& call) const;
  /// Refuses from now on what recipe{ allow = } does not list.
  void limit(Permissions permissions);
  /// Keeps a secret's value in the secret file, so that a resume has it. It is on the disk when
  /// this returns. The caller gives it to the vault. Fails as write_secret_file() does.
  void keep_secret(const std::string& name, const std::string& value);
  /// Removes these entries from the secret file. Fails likewise.
  void delete_secrets(const std::vector<std::string>& names);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook::lua
