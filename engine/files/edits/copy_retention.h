#pragma once
// Decides which saved copies a run no longer keeps, and finds the others that contain a secret.
// Only supplied secrets count: parameters and the values of secret(). The run's secret file has
// the other kinds anyway.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/files/edits/saved_edits.h"
#include "engine/journal/journal.h"

namespace runbook {

/// Returns a redactor for the supplied secrets whose values the vault has.
std::unique_ptr<Redactor> supplied_secrets(const SecretVault& vault);

/// Records which edits of a set contain a secret. The session that ends the run may have other
/// values, or none.
void record_secret_copies(Journal& journal, const SecretVault& vault, std::uint32_t number,
                          const std::vector<FileEdit>& edits);

struct CopyRetention {
  std::set<const FileEdit*> deleted;
  std::set<std::string> kept_secrets;  ///< if the run has ended: the names of those files
};
/// `has_ended`: the run has ended permanently.
CopyRetention choose_copies(const RunState& state, const SavedEdits& saved, const Redactor& secrets,
                            bool has_ended);

struct RestoredFiles {
  EditedFiles edited;
  std::set<std::string> with_secrets;
};
/// Returns the files here that have edits from another working directory of the run, and none from
/// outside the run. Omits Terraform state, which must not be reverted.
RestoredFiles restored_files(const std::filesystem::path& root, const RunState& state,
                             const SavedEdits& saved, const Redactor& secrets);

/// Describes the temporary files and a cluster job's copies that contain a secret. Reads at most
/// 2,000 files and 32 MiB.
std::vector<std::string> run_files_with_secrets(const std::filesystem::path& run_folder,
                                                const Redactor& secrets);

}  // namespace runbook
