#pragma once
// The former defaults of modules that a run of an earlier version keeps.

namespace runbook {

/// An object of the session: see Host::of_session(). journal/old_run_rules.h explains the members.
struct RunDefaults {
  bool uses_context_namespace = false;
  bool ignores_terraform_data_dir = false;
};

}  // namespace runbook
