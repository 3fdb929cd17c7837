#include "engine/files/inputs/setup_reads.h"

#include <string_view>

#include "engine/base/text/utf8.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

struct SetupRead {
  Sequence first_read = 0;
  std::set<std::string> results{};  ///< fingerprints, from the session of the first read
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SetupRead, first_read, results)

/// With a file's name, the key of its SetupRead in the run's memory. The keys of modules are
/// hashes.
constexpr std::string_view kSetupReadKey = "setup read ";

}  // namespace

void record_setup_reads(Journal& journal, const SecretVault& vault,
                        const std::set<std::string>& files, const Json& result) {
  if (files.empty()) {
    return;
  }
  const RunState& state = journal.state();
  const std::string fingerprint = vault.fingerprint(valid_json(result).text());
  for (const std::string& file : files) {
    if (!is_utf8(file) || vault.is_masked_in(file) || records::kSetupInput.exists(state, file)) {
      continue;
    }
    const std::string key = std::string(kSetupReadKey) + file;
    const Json* known = records::kRunMemory.find(state, key);
    SetupRead read =
        known == nullptr ? SetupRead{.first_read = state.last} : known->get<SetupRead>();
    if (!read.results.insert(fingerprint).second) {
      continue;
    }
    const bool is_first_session = state.starts.empty() || read.first_read >= state.starts.back();
    journal.append(is_first_session ? records::kRunMemory.event(Json(read), key)
                                    : records::kSetupInput.event({read.first_read}, file));
  }
}

std::vector<std::string> setup_read_files(const RunState& state) {
  std::vector<std::string> files;
  for (const auto& entry : records::kRunMemory.all(state)) {
    if (entry.first.starts_with(kSetupReadKey)) {
      files.push_back(entry.first.substr(kSetupReadKey.size()));
    }
  }
  return files;
}

}  // namespace runbook
