#include "engine/resume/files/earlier_files.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/log.h"
#include "engine/base/numbers/git_blob.h"
#include "engine/base/text/utf8.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/commit_differences.h"
#include "engine/journal/records/file_changes.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/session/location/working_directory.h"

namespace runbook {
namespace {

using SharedVersions = std::shared_ptr<const SourceVersions>;

/// Returns 0 if no step has run.
Sequence last_input_record(const RunState& state) {
  return std::max(records::kBaseline.find(state).value_or(BaselineRecord()).sequence,
                  last_step_event(state));
}

/// That is not the latest session if another check has stopped that one first.
RecordedCommand last_input_session(Store& store, const RunState& state, const std::string& run) {
  const auto later = std::ranges::upper_bound(state.starts, last_input_record(state));
  const auto index = static_cast<std::size_t>(later - state.starts.begin()) - 1;
  return recorded_commands(store, run, state).at(index);
}

SourceVersions list_archive(Store& store, const std::string& blob) {
  SourceVersions versions;
  for (const auto& [name, file] : load_archive(store, blob)) {
    std::istringstream content(file.content);
    versions[name] = git_blob_id(content, file.content.size()) +
                     (file.type == ArchivedFile::Type::executable ? "x" : "");
  }
  return versions;
}

std::set<std::string> names_in_either(const SourceVersions& earlier, const Checkout& checkout) {
  std::set<std::string> names;
  for (const auto& file : earlier) {
    names.insert(file.first);
  }
  for (const auto& file : checkout.tracked().files()) {
    names.insert(file.first);
  }
  return names;
}

SharedVersions list_for_job(Store& store, const RunState& state, const RecordedCommand& session,
                            const EarlierCheckout& job) {
  if (session.archive == job.archive) {
    return job.archived;
  }
  if (!session.archive.empty()) {
    return std::make_shared<const SourceVersions>(list_archive(store, session.archive));
  }
  const Json* differences = records::kCommitDifferences.find(state, session.git.commit);
  if (differences == nullptr) {
    return session.git.commit.empty() ? job.archived : nullptr;
  }
  SourceVersions versions = differences->at("files").get<SourceVersions>();
  versions.merge(list_archive(store, string_field(*differences, "archive")));
  std::erase_if(versions, [](const auto& file) { return file.second.empty(); });
  return std::make_shared<const SourceVersions>(std::move(versions));
}

/// An archive lacks excluded files, has untracked ones, and holds the output of Git's filters.
SharedVersions list_job_for_checkout(Store& store, const RecordedCommand& job,
                                     const std::filesystem::path& root, const Checkout& checkout) {
  if (!checkout.has_repository()) {
    return std::make_shared<const SourceVersions>(list_archive(store, job.archive));
  }
  const SharedVersions commit =
      job.git.commit.empty() ? nullptr : list_commit(root, job.git.commit);
  SourceVersions versions = commit ? *commit : checkout.committed();
  for (const auto& [name, version] : list_archive(store, job.archive)) {
    if (version != version_in(versions, name) &&
        (versions.contains(name) || checkout.tracked().contains(name))) {
      versions[name] =
          version == read_source_version(root / name) ? checkout.version_of(name) : version;
    }
  }
  return std::make_shared<const SourceVersions>(std::move(versions));
}

void add_earlier_files(EarlierCheckout& earlier, Store& store, const RunState& state,
                       const RunOptions& options) {
  const RecordedCommand session = last_input_session(store, state, options.run);
  const BaselineRecord record = records::kBaseline.find(state).value_or(BaselineRecord());
  const bool is_current = record.has_baseline && record.sequence >= last_step_event(state);
  earlier.commit = is_current && session.archive.empty() ? record.commit : session.git.commit;
  const std::filesystem::path top = git_work_tree(options.root);
  for (const std::string& path : is_current ? std::vector<std::string>() : session.git.files) {
    std::string name = top.empty() ? path : name_from_root(options.root, top, path);
    if (!record.modified.contains(name)) {
      earlier.omitted.insert(std::move(name));
    }
  }
  for (const auto& file : record.modified) {
    if (options.accept_files) {  // the run's own edits are among them, even if no copy is left
      earlier.omitted.insert(file.first);
    }
  }
  if (earlier.archived) {
    earlier.files = list_for_job(store, state, session, earlier);
  } else if (!session.archive.empty()) {
    earlier.files = list_job_for_checkout(store, session, options.root, Checkout(options.root));
  }
}

}  // namespace

std::shared_ptr<const EarlierCheckout> find_earlier_checkout(
    Store& store, const RunState& state, const RunOptions& options, bool has_moved,
    const std::vector<std::string>& run_files) {
  auto earlier = std::make_shared<EarlierCheckout>();
  earlier->is_accepted = options.accept_files;
  if (options.submission != 0) {
    earlier->archive = string_field(state.submission.value().request, "files");
    earlier->archived =
        std::make_shared<const SourceVersions>(list_archive(store, earlier->archive));
  }
  const Sequence recorded = last_input_record(state);
  if (recorded == 0) {
    return earlier;
  }
  const bool had_moved = was_elsewhere(state, recorded);
  earlier->commit =
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState()).commit;
  earlier->omitted.insert(run_files.begin(), run_files.end());
  earlier->may_be_same_directory = !had_moved && may_be_directory_of(options, state.session);
  try {
    if (has_moved || had_moved || earlier->archived) {
      add_earlier_files(*earlier, store, state, options);
    }
  } catch (const Error& error) {
    if (error.code != Code::file_unreadable && error.code != Code::state_key_missing) {
      throw;
    }
    log_debug(error.message);  // the comparison then uses the commit
  }
  return earlier;
}

std::optional<event::ValueRecorded> commit_differences_event(Store& store, const RunState& state,
                                                             const RunOptions& options,
                                                             const std::string& archive,
                                                             const FileArchive& files) {
  if (last_input_record(state) == 0) {
    return std::nullopt;
  }
  const RecordedCommand session = last_input_session(store, state, options.run);
  const std::string& commit = session.git.commit;
  const SharedVersions earlier =
      session.archive.empty() && !commit.empty() ? list_commit(options.root, commit) : nullptr;
  if (!earlier) {
    return std::nullopt;
  }
  const Checkout checkout(options.root);
  SourceVersions differences;
  for (const std::string& name : names_in_either(*earlier, checkout)) {
    const bool is_excluded = !files.contains(name) && link_status(options.root, name).st_mode != 0;
    if (!is_excluded && is_utf8(name) && checkout.version_of(name) != version_in(*earlier, name)) {
      differences[name] = version_in(*earlier, name);
    }
  }
  return records::kCommitDifferences.event(Json{{"archive", archive}, {"files", differences}},
                                           commit);
}

}  // namespace runbook
