#pragma once
// Chooses the target of a rollback, from its option or the changes that the run has recorded.
// helm, kubectl and nomad share this rule; docs/deployment-patterns.md states it for users.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/io/task.h"
#include "engine/module/module.h"

namespace runbook::tool {

/// The content of a stopped job's version, or of an uninstalled release's revision.
inline constexpr const char* kNothingRunning = "stopped";

/// The mark of a change from RunChanges::note_without_effect().
inline constexpr const char* kKeptContentMark = "kept";

/// A revision of a Helm release or a workload, or a version of a Nomad job.
struct ObjectRevision {
  std::int64_t number = 0;
  std::string content{};  ///< a digest that restarts and scaling do not alter; empty: no revision
  std::string exact{};    ///< a digest of everything that a rollback restores
  bool is_good = false;   ///< it has run, and the tool's status does not show that it failed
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
  /// For the module's rollback. It must have no credentials of live objects.
  Json detail = Json::object();

  /// Ends an open change. nullopt: it has created no revision.
  void close(std::optional<ObjectRevision> created);
};

/// Returns an open change of an object with this history, oldest first. The history may start at
/// its last good revision.
RunChange change_after(const std::vector<ObjectRevision>& history);

/// The object of a rollback.
struct RollbackSubject {
  std::string name;  ///< "deployment/web"
  std::string noun;  ///< "revision" or "version"; also the name of the option
  ObjectRevision live;
  /// The oldest first. It needs only the revisions that the call's option can select: that with its
  /// number, those back to the previous release, or else the `good` revision of each change.
  std::vector<ObjectRevision> kept{};
  bool has_unrecorded_changes = false;  ///< another module's call has changed it in this run
  Code conflict_code;
  Code missing_code;
  std::string history_command;
  std::string rollback_command;  ///< lacks only the target's number at its end

  /// Finds a revision by its content: a rollback gives that a new number, which may outlive the
  /// old.
  std::optional<ObjectRevision> find_kept(const ObjectRevision& wanted) const;
};

/// The run's changes of one object. It is empty, and records nothing, outside a real run.
class RunChanges {
 public:
  /// `id` is the object's DeploymentChange::id.
  RunChanges(Call& call, std::string id);

  /// The oldest first. A module closes the open ones that it can identify before choose_target().
  std::vector<RunChange>& all() { return changes_; }

  /// The target of the run's latest rollback. Its content is empty if there was none.
  const ObjectRevision& restored() const { return restored_; }

  /// Returns whether a command that has left this content has rolled back a change of the run. That
  /// must not be recorded as a change, which a later rollback would revert.
  bool is_rollback_to(const std::string& content) const;

  /// Durably records a change that is about to be attempted. REQUIRES: not in a probe.
  Task<void> begin(RunChange change);
  /// Closes the latest change, if it is open. It also works in a probe.
  void finish(std::optional<ObjectRevision> created);
  /// Records an operation that keeps the `live` content, such as a restart. The undo of its step
  /// then reverts no other step's change. REQUIRES: not in a probe.
  Task<void> note_without_effect(ObjectRevision live);

  /// Returns the revision to restore, or `subject.live` if there is nothing to do. The changes that
  /// it reverts then have the state `reverting`. Throws Error(missing_code) if the target is
  /// unknown or gone, and Error(conflict_code) if someone else has deployed. Only in prepare.
  ObjectRevision choose_target(const RollbackSubject& subject);
  /// Records that the target is serving.
  void finish_rollback();

 private:
  ObjectRevision named_target(const RollbackSubject& subject, const Json& wanted) const;
  ObjectRevision recorded_target(const RollbackSubject& subject);
  /// Throws unless the run can tell that it has not changed the object.
  void require_unchanged(const RollbackSubject& subject) const;
  void begin_rollback(const ObjectRevision& target);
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
  ObjectRevision restored_;     ///< the target of the latest rollback
  std::string restoring_step_;  ///< has chosen that target, and has not finished the rollback
};

/// Declares the option by which a rollback names its target.
Option target_option(std::string_view noun);
/// Returns whether the call asks for the previous release.
bool wants_previous(const Call& call, const std::string& noun);

/// Tells the operator that a rollback leaves the object at this revision.
void announce_no_rollback(Call& call, const std::string& name, const char* noun,
                          std::int64_t number);

}  // namespace runbook::tool
