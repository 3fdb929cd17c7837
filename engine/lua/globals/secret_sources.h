#pragma once
// Gives each source of secret(name, { env = | file = }) a name of its own in the vault: `name` for
// the first, then "name (source 2)". The journal records the assignment, because a resume skips the
// declarations in finished steps, and a once call is identified by the names of its secrets.

#include <map>
#include <string>
#include <vector>

#include "engine/step/session.h"

namespace runbook::lua {

class SecretSources {
 public:
  struct Declaration {
    std::string name;
    std::string source;       ///< "env NAME" or "file PATH"
    std::string step;         ///< empty outside steps
    std::string fingerprint;  ///< of the value
  };

  /// Returns the name under which the vault keeps this secret. Changes nothing.
  std::string vault_name(const Session& session, const Declaration& declaration);
  /// Records that a declaration has succeeded. REQUIRES: `vault_name` is what vault_name() returned
  /// for it, and its fingerprint is not recorded yet.
  void assign(Session& session, const Declaration& declaration, const std::string& vault_name);
  /// Returns the vault name of the latest declaration in this session; empty if there is none.
  std::string latest(const std::string& name) const;

 private:
  struct Slot {
    std::string vault_name, source, step;
    std::string declared_by{};  ///< the source that has it in this session; empty if none
  };
  struct Slots {
    std::vector<Slot> list;
    /// The run began under a version that gave all sources of the name one placeholder.
    bool was_shared = false;
    std::string latest;
  };
  Slots& slots_of(const Session& session, const std::string& name);

  std::map<std::string, Slots> by_name_;
};

}  // namespace runbook::lua
