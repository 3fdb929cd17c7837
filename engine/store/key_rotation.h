#pragma once
// Finds, re-encrypts and retires the team keys of a project in a shared store.
//
// Files and the transactions in the tables can be re-encrypted. Data that a journal contains or
// names by its hash cannot, and neither can traces, whose local copies are encrypted too.

#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/store/shared_store.h"

namespace runbook {

struct ProjectKey {
  std::string id;
  bool is_retired = false;
  /// By run: descriptions of the data that needs this key until the run has ended.
  std::map<std::string, std::set<std::string>> fixed_data{};
  /// The runs, also finished ones, that have data with this key which can be re-encrypted.
  std::set<std::string> rekeyable_runs{};
};

struct KeyInventory {
  std::vector<ProjectKey> keys{};
  /// The keys of these runs' sessions are unknown.
  std::vector<std::string> executing_runs{};
};

struct ReencryptedData {
  std::size_t files = 0;
  std::size_t transactions = 0;
  std::set<std::string> damaged_runs{};
};

/// All functions throw as open_shared_store() does.
class KeyRotation {
 public:
  KeyRotation() = default;
  virtual ~KeyRotation() = default;
  KeyRotation(const KeyRotation&) = delete;
  KeyRotation& operator=(const KeyRotation&) = delete;

  /// Returns the keys without their runs. The newest is last.
  virtual std::vector<ProjectKey> keys() = 0;
  /// Needs no key, and changes nothing. Runs of `schedule_recipe` count as unfinished.
  virtual KeyInventory inventory(std::string_view schedule_recipe) = 0;
  /// Re-encrypts with the first key what the others can decrypt, except in executing runs. Each row
  /// is a commit of its own. REQUIRES: RUNBOOK_STATE_KEY is set.
  virtual ReencryptedData reencrypt() = 0;
  /// Returns false, and does nothing, if a run has executed since the end of reencrypt().
  virtual bool retire(const std::string& key_id) = 0;
};

std::unique_ptr<KeyRotation> open_key_rotation(const SharedStoreSettings& settings);

}  // namespace runbook
