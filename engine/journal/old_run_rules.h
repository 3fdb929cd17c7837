#pragma once
// What a run keeps from the earlier versions that have executed it, so that its journal keeps its
// meaning. The fold derives this from the options of session.started. No recipe can select it.

#include "engine/base/json.h"
#include "engine/journal/events/event.h"

namespace runbook {

/// The events up to the end of the last session that had some property.
class SessionRange {
 public:
  void add_session(Sequence start, bool has_property);
  bool contains(Sequence event) const { return event < end_; }

 private:
  Sequence end_ = 0;
};

/// All members are false or empty for a run that this version has started.
struct OldRunRules {
  /// With kubectl's all_namespaces, manifests default to the context's namespace.
  bool uses_context_namespace = false;
  /// TF_DATA_DIR in a handle's `env` is not part of the recorded Terraform target.
  bool ignores_terraform_data_dir = false;
  /// `setup` returns data.null instead of nil. The recipe may have branched on that.
  bool setup_returns_null = false;
  /// Null fields read as data.null if the recipe's text mentions it.
  bool shows_mentioned_null = false;
  /// The run may have executed commands without recording that.
  bool lacks_command_mark = false;
  /// An undo has begun in which "undo/STEP" reverts the step's latest result, not its first.
  bool undoes_latest_only = false;

  /// These sessions continued beside a newer run without asking, and may not have recorded their
  /// edits of tracked files.
  SessionRange unguarded_sessions{};
  /// These sessions did not record which secrets their steps used.
  SessionRange unrecorded_secrets{};

  void add_session(Sequence start, const Json& options);
};

/// Returns the options of session.started that distinguish this version's sessions.
Json current_rules_options();

}  // namespace runbook
