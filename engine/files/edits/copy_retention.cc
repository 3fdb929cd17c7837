#include "engine/files/edits/copy_retention.h"

#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/secret_records.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

std::string copy_id(const FileEdit& edit) {
  return to_hex(sha256(edit.name)).substr(0, 8);
}

bool has_secret_content(const FileEdit& edit, const Redactor& secrets) {
  return edit.result.content && !secrets.places(*edit.result.content).empty();
}

bool is_secret_copy(const RunState& state, const FileEdit& edit, const Redactor& secrets) {
  const auto recorded = kSecretCopies.find(state, std::to_string(edit.number));
  return (edit.result.content && recorded && recorded->contains(copy_id(edit))) ||
         has_secret_content(edit, secrets);
}

/// The copy of a local Terraform state may be the only one.
bool is_in_state_file(const std::map<std::string, LeftFile>& left, const std::string& name) {
  return std::ranges::any_of(left, [&name](const auto& file) {
    return file.second.is_state && is_under(name, file.first);
  });
}

}  // namespace

std::unique_ptr<Redactor> supplied_secrets(const SecretVault& vault) {
  auto secrets = std::make_unique<Redactor>();
  for (const auto& [name, value] : vault.known()) {
    if (vault.declared(name) == value) {
      secrets->add(name, value);
    }
  }
  return secrets;
}

void record_secret_copies(Journal& journal, const SecretVault& vault, std::uint32_t number,
                          const std::vector<FileEdit>& edits) {
  std::unique_ptr<Redactor> secrets;
  std::set<std::string> ids;
  for (const FileEdit& edit : edits) {
    if (!has_secret_content(edit, vault.redactor())) {
      continue;
    }
    if (!secrets) {
      secrets = supplied_secrets(vault);
    }
    if (has_secret_content(edit, *secrets)) {
      ids.insert(copy_id(edit));
    }
  }
  if (!ids.empty()) {
    journal.append(kSecretCopies.event(ids, std::to_string(number)));
  }
}

CopyRetention choose_copies(const RunState& state, const SavedEdits& saved, const Redactor& secrets,
                            bool has_ended) {
  const RecordedEdits recorded = recorded_edits(state, {});
  const std::map<std::string, LeftFile> left = left_files(state, {});
  CopyRetention retention;
  for (const auto& [name, history] : saved.histories()) {
    // A resume needs the file if it repeats the call that deleted it.
    const bool may_be_needed = !has_ended && !is_in_left_file(left, name);
    const FileEdit* needed = may_be_needed ? history.latest_of(recorded.kept).edit : nullptr;
    const std::uint32_t deletion = history.last_deletion();
    for (const FileEdit* edit : history.edits) {
      const bool is_secret = has_ended && is_secret_copy(state, *edit, secrets);
      const bool has_expired = is_secret && !is_in_state_file(left, name);
      if (has_expired || (edit->number < deletion && edit != needed)) {
        retention.deleted.insert(edit);
      } else if (is_secret) {
        retention.kept_secrets.insert(name);
      }
    }
  }
  return retention;
}

RestoredFiles restored_files(const fs::path& root, const RunState& state, const SavedEdits& saved,
                             const Redactor& secrets) {
  const RecordedEdits recorded = recorded_edits(state, {});
  const std::map<std::string, LeftFile> left = left_files(state, {});
  RestoredFiles files;
  for (const auto& [name, history] : saved.histories()) {
    const FileEdit* foreign = history.latest_of(recorded.elsewhere).edit;
    if (foreign == nullptr || is_in_state_file(left, name)) {
      continue;
    }
    const FileVersion here = read_snapshot(root / name).version;
    const auto present = std::ranges::find_if(history.edits, [&here](const FileEdit* edit) {
      return here.has_same_content(edit->result.version);
    });
    if (present == history.edits.end()) {
      continue;
    }
    files.edited[name] = history.content_ids();
    // This session cannot recognize the value of another machine's secret in its own edit.
    if (here.type == SavedFile::Type::file &&
        (is_secret_copy(state, **present, secrets) || is_secret_copy(state, *foreign, secrets))) {
      files.with_secrets.insert(name);
    }
  }
  return files;
}

std::vector<std::string> run_files_with_secrets(const fs::path& run_folder,
                                                const Redactor& secrets) {
  int files_left = 2'000;
  std::uintmax_t bytes_left = std::uintmax_t{32} << 20;
  std::vector<std::string> found;
  std::error_code failed;
  for (fs::recursive_directory_iterator
           next(run_folder / "files", fs::directory_options::skip_permission_denied, failed),
       end;
       !failed && next != end && files_left > 0; next.increment(failed)) {
    const std::string name = next->path().lexically_relative(run_folder);
    const bool is_copy = name.starts_with(kSavedFilePrefix);
    std::error_code not_a_file;
    const std::uintmax_t size = next->file_size(not_a_file);
    if ((!is_copy && !name.starts_with("files/tmp-")) || not_a_file || size > bytes_left ||
        next->is_symlink(not_a_file) || ::access(next->path().c_str(), R_OK) != 0) {
      continue;
    }
    --files_left;
    bytes_left -= size;
    const std::string content = read_file(next->path());
    if (!secrets.places(content).empty()) {
      found.push_back(is_copy ? "its copy of " + SavedFile::decode(content).name : name);
    }
  }
  std::ranges::sort(found);
  return found;
}

}  // namespace runbook
