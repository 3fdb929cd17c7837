#pragma once
// Corrected defaults of modules. They apply in every edition, but not to runs that started before
// the correction.

namespace runbook {

/// The option of session.started that passes RunDefaults::revision on to the next session.
inline constexpr const char* kDefaultsRevision = "defaults_revision";

/// An object of the session: see Host::of_session().
struct RunDefaults {
  static constexpr int kLatest = 2;
  int revision = 1;  ///< 1 if version 0.5.0 or earlier has executed the run

  /// With kubectl's all_namespaces, the handle's namespace is the default for manifests.
  bool uses_handle_namespace() const { return revision >= 2; }
};

}  // namespace runbook
