#include "engine/session/recorded_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/parameter_records.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

using records::FileList;
using records::kParameterFiles;

constexpr std::string_view kFileSource = "file ";

/// Returns an empty string if the file cannot be read. It may contain secrets.
std::string content_fingerprint(const GivenFile& file, const SecretVault& vault) {
  try {
    return file.is_repeatable() ? vault.fingerprint(file.bytes()) : "";
  } catch (const Error& error) {  // a session that needs the file reports this
    log_debug(error.message);
    return {};
  }
}

void add_file(FileList& files, const std::string& name, std::string own_edit) {
  std::erase_if(files, [&name](const auto& file) { return file.first == name; });
  files.emplace_back(name, std::move(own_edit));
}

void add_typed_files(FileList& files, const RunOptions& options) {
  for (const GivenFile& file : options.parameter_files) {
    // With own_parameters, the files are meant for a new run.
    if (options.submission == 0 && !options.own_parameters && file.is_repeatable()) {
      add_file(files, valid_text(file.name()), "");
    }
  }
}

std::int64_t last_change(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? change_time(status) : 0;
}

/// Earlier versions and schedules record only the source of each value. That
/// does not show the order of several files, so their values stay.
FileList file_in_sources(const RunState& state, const Header& header) {
  std::set<std::string> names;
  for (const Parameter& parameter : header.parameters) {
    const std::string& source = string_field(state.created.sources, parameter.name.c_str());
    if (source.starts_with("file /") && source != "file " + parameter.file) {
      names.insert(source.substr(kFileSource.size()));
    }
  }
  return names.size() == 1 ? FileList{{*names.begin(), ""}} : FileList();
}

/// The longest root wins, because checkouts can nest.
std::filesystem::path path_in_project(const RunState& state, const std::string& name,
                                      const std::filesystem::path& root) {
  std::string former = is_under(name, state.created.root) ? state.created.root : "";
  for (const SessionPlace& place : state.places) {
    if (place.root.size() > former.size() && is_under(name, place.root)) {
      former = place.root;
    }
  }
  return former.empty() ? std::filesystem::path(name)
                        : root / std::filesystem::path(name).lexically_relative(former);
}

void replace_file_list(Journal& journal, const FileList& files) {
  if (files != kParameterFiles.find(journal.state()).value_or(FileList())) {
    journal.append(kParameterFiles.event(files));
  }
}

}  // namespace

std::vector<RecordedFile> recorded_parameter_files(const RunState& state, const Header& header,
                                                   const RunOptions& options,
                                                   const SecretVault& vault) {
  std::vector<RecordedFile> files;
  for (const auto& [name, edit] :
       kParameterFiles.find(state).value_or(file_in_sources(state, header))) {
    const GivenFile file = path_in_project(state, name, options.root);
    files.push_back({name, file, edit, !edit.empty() && edit == content_fingerprint(file, vault)});
  }
  return files;
}

Json recorded_sources(const RunState& state, const RunOptions& options) {
  Json sources = state.created.sources;
  const SessionContext context = recorded_context(state).value_or(SessionContext());
  for (const auto& [name, parameter] : context.parameters.value_or(SessionContext::Parameters())) {
    sources[name] = parameter.source;
  }
  for (Json& entry : sources) {
    if (const auto source = entry.get<std::string>(); source.starts_with("file /")) {
      entry = std::string(kFileSource) +
              path_in_project(state, source.substr(kFileSource.size()), options.root).string();
    }
  }
  return sources;
}

event::ValueRecorded parameter_files_event(const RunOptions& options) {
  FileList files;
  add_typed_files(files, options);
  return kParameterFiles.event(files);
}

event::ValueRecorded parameter_files_event(const RunOptions& options, const RunState& state) {
  FileList files = kParameterFiles.find(state).value_or(FileList());
  add_typed_files(files, options);
  return kParameterFiles.event(files);
}

void record_parameter_files(Journal& journal, const std::vector<RecordedFile>& earlier,
                            const RunOptions& options) {
  FileList files;
  for (const RecordedFile& one : earlier) {
    // Another directory gets the run's edit only later, so the fingerprint lasts until a
    // correction is accepted.
    const bool is_corrected = !one.has_own_edit && !options.may_change.empty();
    add_file(files, one.file.is_repeatable() ? valid_text(one.file.name()) : one.name,
             is_corrected ? "" : one.own_edit);
  }
  add_typed_files(files, options);
  if (!files.empty()) {
    replace_file_list(journal, files);
  }
}

void record_edited_parameter_files(Journal& journal, const SecretVault& vault) {
  constexpr Timestamp kFileClockLag = 10;
  const RunState& state = journal.state();
  FileList files = kParameterFiles.find(state).value_or(FileList());
  if (files.empty()) {
    return;
  }
  const InputHistory history(state);
  for (auto& file : files) {
    const std::int64_t changed = last_change(file.first);
    const Timestamp time = changed / kNanosecondsPerMillisecond;
    const auto has_edited = [&](const StepState& step) {
      return step.session == state.sessions && !only_waits(step.kind) &&
             step.started_time - kFileClockLag <= time && time <= step.finished_time &&
             history.may_have_effect(step);
    };
    if (std::ranges::any_of(state.steps, has_edited)) {
      file.second = content_fingerprint(std::filesystem::path(file.first), vault);
    }
  }
  replace_file_list(journal, files);
}

}  // namespace runbook
