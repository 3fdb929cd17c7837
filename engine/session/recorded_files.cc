#include "engine/session/recorded_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/parameter_records.h"

namespace runbook {
namespace {

using records::FileList;
using records::kParameterFiles;

std::int64_t last_change(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? change_time(status) : 0;
}

/// Earlier versions, and the command that submits a job, record only the source of each value. That
/// does not show the order of several files, so their values stay.
FileList file_in_sources(const RunState& state, const Header& header) {
  constexpr std::string_view kPrefix = "file /";
  std::set<std::string> names;
  for (const Parameter& parameter : header.parameters) {
    const std::string& source = string_field(state.created.sources, parameter.name.c_str());
    if (source.starts_with(kPrefix) && source != "file " + parameter.file) {
      names.insert(source.substr(kPrefix.size() - 1));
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
                                                   const RunOptions& options) {
  std::vector<RecordedFile> files;
  for (const auto& [name, edit] :
       kParameterFiles.find(state).value_or(file_in_sources(state, header))) {
    const std::filesystem::path path = path_in_project(state, name, options.root);
    files.push_back({name, path, edit == std::to_string(last_change(path))});
  }
  return files;
}

void record_parameter_files(Journal& journal, const std::vector<RecordedFile>& earlier,
                            const RunOptions& options) {
  FileList files;
  const auto add = [&files](const std::string& name, bool has_own_edit) {
    std::erase_if(files, [&name](const auto& file) { return file.first == name; });
    files.emplace_back(name, has_own_edit ? std::to_string(last_change(name)) : "");
  };
  for (const RecordedFile& one : earlier) {
    add(one.file.is_repeatable() ? valid_text(one.file.name()) : one.name, one.has_own_edit);
  }
  for (const GivenFile& file : options.parameter_files) {
    // With own_parameters, the files are meant for a new run.
    if (options.submission == 0 && !options.own_parameters && file.is_repeatable()) {
      add(valid_text(file.name()), false);
    }
  }
  if (!files.empty()) {
    replace_file_list(journal, files);
  }
}

void record_edited_parameter_files(Journal& journal) {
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
      file.second = std::to_string(changed);
    }
  }
  replace_file_list(journal, files);
}

}  // namespace runbook
