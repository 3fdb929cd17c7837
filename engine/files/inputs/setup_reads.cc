#include "engine/files/inputs/setup_reads.h"

#include "engine/base/text/utf8.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/record.h"

namespace runbook {
namespace {

struct SetupRead {
  Sequence first_read = 0;
  std::set<std::string> results{};  ///< fingerprints, from the session of the first read
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SetupRead, first_read, results)

constexpr records::RunRecord<SetupRead> kSetupRead{"later sources", "setup read "};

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
    SetupRead read = kSetupRead.find(state, file).value_or(SetupRead{.first_read = state.last});
    if (!read.results.insert(fingerprint).second) {
      continue;
    }
    const bool is_first_session = state.starts.empty() || read.first_read >= state.starts.back();
    journal.append(is_first_session ? kSetupRead.event(read, file)
                                    : records::kSetupInput.event({read.first_read}, file));
  }
}

std::vector<std::string> setup_read_files(const RunState& state) {
  std::vector<std::string> files;
  for (const auto& read : kSetupRead.all(state)) {
    files.push_back(read.first);
  }
  return files;
}

}  // namespace runbook
