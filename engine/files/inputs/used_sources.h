#pragma once
// The files that the commands of finished steps have read or listed. A source is such a file that
// Git tracks, or that Terraform loads automatically.

#include <filesystem>
#include <set>
#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/files/git/checkout.h"
#include "engine/journal/records/input_records.h"

namespace runbook {

class UsedSources {
 public:
  /// `state` and `vault` must outlive this.
  UsedSources(const RunState& state, const SecretVault& vault, const InputHistory& history,
              std::filesystem::path root);

  const CommandReads& reads() const { return reads_; }
  /// Returns false for the run's Lua files and runbook.yaml, whose edits have their own checks, and
  /// for a name that cannot be recorded.
  bool is_compared(const std::string& name) const;
  /// Returns the present sources, and the deleted ones of the checkout's commit.
  std::set<std::string> find(const Checkout& checkout) const;
  /// Adds the used files among the keys of `files`.
  void add_used(const SourceVersions& files, std::set<std::string>& names) const;

 private:
  void add_terraform_inputs(std::set<std::string>& names) const;

  const RunState& state_;
  const SecretVault& vault_;
  std::filesystem::path root_;
  CommandReads reads_;
};

/// Returns whether a file is a log or Terraform's state, or is encrypted by SOPS or Ansible. Such a
/// file changes without a correction, although Git tracks it.
bool holds_state_or_credentials(const std::filesystem::path& path);

}  // namespace runbook
