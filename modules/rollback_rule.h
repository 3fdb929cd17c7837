#pragma once
// Chooses the target of a rollback without a revision, from the changes that the run has recorded.
// helm, kubectl and nomad share this rule; docs/deployment-patterns.md states it for users.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/task.h"
#include "engine/module/module.h"

namespace runbook::tool {

/// A revision of a Helm release or a workload, or a version of a Nomad job.
struct ObjectRevision {
  std::int64_t number = 0;
  std::string content{};  ///< a digest that restarts and scaling do not alter; empty: no revision
  std::string exact{};    ///< a digest of everything that a rollback restores
  bool is_good = false;   ///< as far as the tool knows, it was deployed successfully
};

/// An attempt of the run to change an object.
struct RunChange {
  enum class State : std::uint8_t { open, without_effect, made, reverting, reverted };

  std::string step{};
  std::string mark{};      ///< by which the module finds the revision of an open change
  ObjectRevision found{};  ///< what was live before it
  ObjectRevision good{};   ///< the last good revision before it
  ObjectRevision left{};   ///< the revision that it has created, if that is known
  State state = State::open;

  /// Ends an open change. nullopt: it has created no revision.
  void close(std::optional<ObjectRevision> created);
};

/// The object of a rollback.
struct RollbackSubject {
  std::string name;  ///< "deployment/web"
  std::string noun;  ///< "revision" or "version"; also the name of the option
  ObjectRevision live;
  /// The oldest first. Only those that are the `good` revision of a change are needed.
  std::vector<ObjectRevision> kept{};
  bool has_unrecorded_changes = false;  ///< the run may also have changed it in another way
  Code conflict_code;
  Code missing_code;
  std::string history_command;
  std::string rollback_command;  ///< lacks only the target's number at its end
};

/// The run's changes of one object. It is empty, and records nothing, outside a real run.
class RunChanges {
 public:
  /// `id` is the object's DeploymentChange::id.
  RunChanges(Call& call, std::string id);

  /// The oldest first. A module closes the open ones that it can identify before choose_target().
  std::vector<RunChange>& all() { return changes_; }

  /// Durably records a change that is about to be attempted. REQUIRES: not in a probe.
  Task<void> begin(RunChange change);
  /// Closes the latest change, if it is open. It also works in a probe.
  void finish(std::optional<ObjectRevision> created);
  /// Records an operation that keeps the `live` content, such as a restart. The undo of its step
  /// then reverts no other step's change. REQUIRES: not in a probe.
  Task<void> note_without_effect(ObjectRevision live);

  /// Returns the revision to restore: `subject.live` if there is nothing to do, and nullopt if the
  /// tool's default applies. Throws Error(missing_code) if the target does not exist, and
  /// Error(conflict_code) if someone else has deployed. Only in prepare.
  std::optional<ObjectRevision> choose_target(const RollbackSubject& subject);
  /// Records a rollback to a revision that choose_target() has not chosen. Only in prepare.
  void begin_rollback(const ObjectRevision& target);
  /// Records that the rollback has succeeded.
  void finish_rollback();

 private:
  void settle_rollback(const ObjectRevision& live);
  /// Returns the index of the earliest change to revert, or the size of the list if there is none.
  std::size_t first_to_revert() const;
  /// Returns a revision that someone else has deployed, and that the rollback would replace.
  std::optional<ObjectRevision> foreign_revision(std::size_t first,
                                                 const ObjectRevision& live) const;
  bool is_target_live(std::size_t first, const ObjectRevision& live) const;
  void revert_from(std::size_t first, const ObjectRevision& target);
  void name_remaining_changes(const RollbackSubject& subject) const;
  void save();

  Call& call_;
  std::string id_;
  std::vector<RunChange> changes_;
  ObjectRevision restored_;  ///< the target of the latest rollback
};

/// Tells the operator that a rollback leaves the object at this revision.
void announce_no_rollback(Call& call, const std::string& name, const char* noun,
                          std::int64_t number);

}  // namespace runbook::tool
