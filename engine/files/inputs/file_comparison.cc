#include "engine/files/inputs/file_comparison.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/file_version.h"
#include "engine/files/inputs/exempt_files.h"
#include "engine/files/terraform_inputs.h"
#include "engine/journal/locations/working_directories.h"

namespace runbook {
namespace {

/// The content of a file of which only the presence matters.
constexpr const char* kPresent = "present";

std::string content_of(const FileId* file) {
  if (file == nullptr) {
    return {};
  }
  return file->content.empty() ? kPresent : file->content;
}

bool has_changed(const FileId& old, const FileId& now) {
  if (old.content.empty()) {  // Git may track it now
    return !now.content.empty() && old.change_time != now.change_time;
  }
  return !now.content.empty() && (old.content != now.content || old.size != now.size);
}

bool has_files_under(const SourceVersions& files, std::string_view directory) {
  const std::string prefix = std::string(directory) + "/";
  const auto next = files.lower_bound(prefix);
  return directory.empty() || (next != files.end() && next->first.starts_with(prefix));
}

/// Returns the last event before this time at which a step, gate or call has seen its files.
Sequence last_use_before(const RunState& state, Timestamp time) {
  Sequence last = 0;
  for (const StepState& step : state.steps) {
    last = std::max(last, step.finished_time < time ? step.finished : 0);
  }
  for (const auto& [path, question] : state.questions) {
    last = std::max(last, question.opened_time < time ? question.opened : 0);
  }
  for (const CallState& call : state.calls) {
    last = std::max(last, call.begun_time < time ? call.begun : 0);
  }
  return last;
}

}  // namespace

FileComparison::FileComparison(Journal& journal, const SecretVault& vault,
                               const InputHistory& history, const UsedFiles& used,
                               const Checkout& checkout)
    : journal_(journal),
      state_(journal.state()),
      vault_(vault),
      used_(used),
      checkout_(checkout),
      users_(state_, history),
      all_reads_(history.all_reads()) {}

void FileComparison::compare(const Baseline& before, const Baseline& present, bool is_exact) {
  for (const auto& [name, now] : present.files) {
    const FileId* old = before.find(name);
    if (old == nullptr || has_changed(*old, now)) {
      compare_file(name, old, &now, before, is_exact);
    }
  }
  for (const auto& [name, old] : before.files) {
    if (present.files.contains(name)) {
      continue;
    }
    if (used_file_status(used_.root(), name).st_mode == 0) {
      if (!checkout_.tracked().is_omitted(name)) {
        compare_file(name, &old, nullptr, before, is_exact);
      }
    } else if (!old.link_target.empty()) {  // it may now lead to a file that no step has read
      FileId now = old;
      now.content = read_source_version(used_.root() / name);
      if (now.content != old.content) {
        compare_file(name, &old, &now, before, is_exact);
      }
    }
  }
}

void FileComparison::compare_file(const std::string& name, const FileId* old, const FileId* now,
                                  const Baseline& before, bool is_exact) {
  const bool is_tracked =
      (old != nullptr && old->is_tracked) || (now != nullptr && now->is_tracked);
  const FileUse use = used_.use_of(name, is_tracked);
  FileChange change = describe(name, is_tracked);
  std::string earlier = content_of(old);
  std::string present = content_of(now);
  bool matters = use.needs_content(is_tracked) || !use.patterns.empty();
  if (old == nullptr) {
    change.counts_in_listing =
        is_tracked || use.may_be_read || (use.is_listed && counts_as_new(name, before));
    // The baseline has the entries of directories, but not every file that Git has begun to track.
    matters = !use.inputs.empty() || !use.patterns.empty() ||
              (use.is_listed && change.counts_in_listing) ||
              ((use.is_approved || use.may_be_read) && now->change_time >= before.time);
  } else {
    change.link_target = old->link_target;
    change.is_lost = use.is_written && (now == nullptr || present == old->replaced);
    const bool may_have_been_read = now == nullptr && old->may_be_read;  // Git no longer lists it
    change.counts_in_listing = change.counts_in_listing || may_have_been_read;
    matters = matters || change.is_lost || may_have_been_read || !change.link_target.empty();
    if (earlier == present) {  // a filter of Git has changed the size
      earlier += std::to_string(old->size);
      present += std::to_string(now->size);
    }
  }
  if ((matters || records::kFileChange.exists(state_, name)) &&
      !is_exempt(name, old, now, before.sequence) && needs_record(name, change)) {
    record(name, std::move(change), {fingerprint(earlier), fingerprint(present), is_exact});
  }
}

void FileComparison::compare_session(
    const Baseline& previous, const Baseline& present, const SourceVersions& committed,
    const std::function<bool(const std::string&, const FileId&)>& is_own) {
  for (const auto& [name, now] : present.files) {
    const FileId* old = previous.find(name);
    if (now.change_time <= previous.time || now.content.empty() || now.content == "directory" ||
        (old != nullptr && !has_changed(*old, now)) || is_own(name, now) ||
        is_exempt(name, old, &now, previous.sequence)) {
      continue;
    }
    std::string earlier = old == nullptr ? version_in(committed, name) : old->content;
    if (earlier.empty() || earlier == now.content) {
      earlier = kUnknownContent;
    }
    FileChange change = describe(name, now.is_tracked);
    if (needs_record(name, change)) {
      const Sequence seen = last_use_before(state_, now.change_time / kNanosecondsPerMillisecond);
      record(name, std::move(change),
             {fingerprint(earlier), fingerprint(now.content), false, seen + 1});
    }
  }
}

void FileComparison::compare_checkouts(const BaselineRecord& record, const EarlierCheckout& earlier,
                                       const SourceVersions* committed, bool is_exact) {
  std::set<std::string> names;
  for (const auto& file : record.modified) {
    names.insert(file.first);
  }
  SourceVersions unlisted;
  const bool has_other_commit = !checkout_.commit().empty() && checkout_.commit() != earlier.commit;
  if (committed == nullptr) {
    for (const auto& [name, version] : checkout_.committed()) {
      unlisted[name] = has_other_commit ? kUnknownContent : version;
    }
    committed = &unlisted;
  }
  for (const auto& file : *committed) {
    names.insert(file.first);
  }
  for (const auto& file : checkout_.tracked().files()) {
    names.insert(file.first);
  }
  const std::set<std::string_view> omitted(earlier.omitted.begin(), earlier.omitted.end());
  for (const std::string& name : names) {
    const auto modified = record.modified.find(name);
    if (!is_under_any(name, omitted) && !is_exempt(name, nullptr, nullptr, record.sequence)) {
      compare_tracked(name, modified == record.modified.end() ? nullptr : &modified->second,
                      *committed, is_exact);
    }
  }
}

void FileComparison::compare_tracked(const std::string& name, const std::string* modified,
                                     const SourceVersions& committed, bool is_exact) {
  const std::string& earlier = version_in(committed, name);
  const bool is_tracked = !earlier.empty() || checkout_.tracked().contains(name);
  const bool is_new = modified == nullptr && earlier.empty();
  const FileUse use = used_.use_of(name, is_tracked);
  if (is_new) {  // a listing shows its topmost new directory
    std::string entry = name;
    while (!has_files_under(committed, parent_path(entry))) {
      entry.resize(parent_path(entry).size());
    }
    const FileUse shown = used_.use_of(entry, false);
    if (entry != name && (shown.is_listed || !shown.patterns.empty())) {
      record(entry, describe(entry, true), {"", kPresent, is_exact});
    }
  }
  // A new file that a step has read was untracked then.
  if (!use.is_used() || (is_new && use.is_read) || (!is_tracked && use.inputs.empty())) {
    return;
  }
  const std::string present = checkout_.version_of(name);
  const auto is_recorded = [&](const std::string& version) {
    return modified == nullptr ? version == earlier : fingerprint(version) == *modified;
  };
  // A commit can change the line endings.
  if ((!is_tracked && present.empty()) || is_recorded(present) ||
      (modified != nullptr && is_recorded(read_source_version(used_.root() / name))) ||
      is_secret_file(vault_, used_.root() / name)) {
    return;
  }
  if (FileChange change = describe(name, is_tracked); needs_record(name, change)) {
    record(
        name, std::move(change),
        {modified == nullptr ? fingerprint(earlier) : *modified, fingerprint(present), is_exact});
  }
}

std::map<std::string, std::string> FileComparison::modified_files(const Baseline& present) {
  constexpr std::size_t kMostModified = 2'000;
  std::map<std::string, std::string> modified;
  const auto add = [&](const std::string& name, const std::string& version) {
    if (version != version_in(checkout_.committed(), name) && modified.size() < kMostModified) {
      modified[name] = fingerprint(version);
    }
  };
  for (const auto& [name, file] : present.files) {
    const bool is_input = !file.is_tracked && !name.starts_with('/') && !file.is_open &&
                          file.size <= static_cast<std::int64_t>(kMostEditedFileBytes) &&
                          !used_.use_of(name, false).inputs.empty() && !is_ignored(name);
    if (!file.is_secret && (file.is_tracked || is_input)) {
      add(name, checkout_.version_of(name));
    }
  }
  for (const auto& file : checkout_.committed()) {
    const std::string& name = file.first;
    if (!present.files.contains(name) && used_.use_of(name, true).is_used()) {
      add(name, checkout_.version_of(name));
    }
  }
  return modified;
}

bool FileComparison::is_exempt(const std::string& name, const FileId* old, const FileId* now,
                               Sequence since) const {
  const auto is_flagged = [](const FileId* file) {
    return file != nullptr && (file->is_secret || file->is_open);
  };
  return is_flagged(old) || is_flagged(now) ||
         (name.starts_with('/') && was_on_other_host(state_, since)) ||
         is_named_by_manual_step(state_, used_.root(), name, since);
}

bool FileComparison::is_ignored(const std::string& name) {
  if (!unignored_) {
    unignored_.emplace();
    if (checkout_.has_repository()) {
      for (const std::string& file : list_present_files(used_.root(), false)) {
        add_with_parents(*unignored_, file);
      }
    }
  }
  // Git lists neither an empty directory nor the files of a submodule.
  return !unignored_->empty() && !unignored_->contains(name);
}

// Without a repository, nothing tells sources from scratch files, so all count as ignored.
bool FileComparison::counts_as_new(const std::string& name, const Baseline& before) {
  if (is_terraform_errored_state(name)) {
    return false;
  }
  const auto is_left_out = [this](const std::string& file) {
    return !checkout_.has_repository() || is_ignored(file);
  };
  const std::filesystem::path extension = std::filesystem::path(name).extension();
  const std::string_view directory = parent_path(name);
  const auto is_similar = [&](const auto& other) {
    return parent_path(other.first) == directory && !other.second.is_open &&
           std::filesystem::path(other.first).extension() == extension &&
           used_.use_of(other.first, false).is_read && is_left_out(other.first);
  };
  return !is_left_out(name) || is_terraform_input(name) ||
         (!extension.empty() && std::ranges::any_of(before.files, is_similar));
}

FileChange FileComparison::describe(const std::string& name, bool is_tracked) const {
  FileUse use = used_.use_of(name, is_tracked);
  const std::optional<FileChange> known = records::kFileChange.find(state_, name);
  return {.inputs = std::move(use.inputs),
          .patterns = std::move(use.patterns),
          .is_tracked = is_tracked,
          .counts_in_listing = is_tracked || use.may_be_read || (known && known->counts_in_listing),
          .was_opened = all_reads_.has_read(name)};
}

// Fingerprints are slow, so a long list continues only with the files that outdate another step.
bool FileComparison::needs_record(const std::string& name, FileChange change) {
  constexpr std::size_t kMostChanges = 1'000;
  if (++recorded_ <= kMostChanges || records::kFileChange.exists(state_, name)) {
    return true;
  }
  change.versions = {{0, kUnknownContent}, {state_.last + 1, ""}};
  const std::size_t count = outdated_.size();
  for (const InputChange& found : users_.find(name, change)) {
    outdated_.insert(found.steps.begin(), found.steps.end());
  }
  return outdated_.size() > count;
}

void FileComparison::record(const std::string& name, FileChange change, const NewVersion& next) {
  const std::optional<FileChange> known = records::kFileChange.find(state_, name);
  change.versions = known ? known->versions : FileVersions{{0, next.before}};
  const auto [latest_event, latest] = *change.versions.rbegin();
  if (known && next.is_exact) {  // the run's own changes since then outdate nothing
    for (auto& version : change.versions) {
      version.second = version.second == latest ? next.before : version.second;
    }
  }
  if (change.versions.rbegin()->second != next.present) {
    const Sequence since = next.since == 0 ? state_.last + 1 : next.since;
    change.versions[std::max(since, latest_event + 1)] = next.present;
    journal_.append(records::kFileChange.event(change, name));
  }
}

// An uncommitted file may contain a password that the run does not know as a secret.
std::string FileComparison::fingerprint(const std::string& content) const {
  const bool is_plain = content.empty() || content == kUnknownContent || content == kPresent;
  return is_plain ? content : vault_.fingerprint(content);
}

}  // namespace runbook
