#pragma once
// Reads the history of releases. Helm keeps each revision as a Secret, whose labels have all that
// this file reads. So one question to the cluster tells what became of a call, whatever its helm
// has said.

#include <memory>

#include "engine/module/module.h"

namespace runbook::helm {

inline constexpr const char* kUpgradeLabel = "runbook-upgrade";
inline constexpr const char* kRollbackLabel = "runbook-rollback";
inline constexpr const char* kLostFieldsAnnotation = "runbook-lost-fields";

/// A revision of a release.
struct Revision {
  std::string space;  ///< namespace
  std::string name;
  std::int64_t revision = 0;
  std::string status;  ///< deployed, superseded, failed, pending-upgrade, uninstalling …
  std::string uid;     ///< of its Secret
  /// Marks of its upgrade, and of a rollback that made or chose it; later revisions inherit them.
  std::string upgrade_mark, rollback_mark;
  /// `data.release` of its Secret, if it was read together with the history. See record_of().
  std::shared_ptr<const std::string> encoded_record{};
  /// The kLostFieldsAnnotation of its Secret, if that was read too. See discarded_fields.h.
  std::string lost_fields{};

  /// Returns whether its install, upgrade or rollback is half-way; false while it is uninstalled.
  bool is_pending() const { return status.starts_with("pending-"); }
  /// Returns the mark that a label has: kUpgradeLabel or kRollbackLabel.
  const std::string& mark(std::string_view label) const {
    return label == kUpgradeLabel ? upgrade_mark : rollback_mark;
  }
  std::string secret() const;  ///< name of its Secret
};

/// Returns all revisions of the call's release, the oldest first, none if it does not exist. Throws
/// Error(Code::helm_failed) if helm keeps them elsewhere, and as release_of() and ask_kubectl().
Task<std::vector<Revision>> history_of(Call& call, CancelPtr cancel = nullptr);
/// Does the same for any release in the call's namespace.
Task<std::vector<Revision>> history_by_name(Call& call, std::string release,
                                            CancelPtr cancel = nullptr);
/// Returns what helm wrote down about a revision (record.h), or null if that cannot be read. Looks
/// in the namespace of the call, unless history_of() has already read the record, as it does for
/// revisions that are not superseded. Throws as ask_kubectl(), also if the revision is gone.
Task<Json> record_of(Call& call, Revision release, CancelPtr cancel = nullptr);

/// Returns the newest revision with the status "deployed". Concurrent operations can leave two.
std::optional<Revision> deployed_revision(const std::vector<Revision>& history);

/// Returns the words for kubectl that ask for all revisions of a release, or of all releases.
std::vector<std::string> history_question(const std::string& release = {});
/// Returns the revisions in the answer, sorted by release, the oldest first. `space` is the
/// namespace that was asked about.
std::vector<Revision> releases_told(const std::string& out, const std::string& space);
/// Returns the last revision of each release. REQUIRES: they are sorted as releases_told() does it.
std::vector<Revision> newest_of(const std::vector<Revision>& releases);

/// Returns the pid of a helm that this run has started, perhaps in an earlier session, and that
/// still works on the release; nullopt if there is none. Knows the release by its name alone,
/// whatever its namespace.
std::optional<int> helm_at_work(const std::string& run, const std::string& release);

/// Returns the error of a release that is half-way, with the number `code`. It says who may be at
/// work on it and how to go on. Effect none.
Error pending_error(const Call& call, Code code, const Revision& release);

}  // namespace runbook::helm
