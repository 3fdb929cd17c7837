#include "engine/lua/calls/file_recorder.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/calls/call_inputs.h"

namespace runbook::lua {
namespace {

constexpr std::size_t kMostFilesReported = 10;

/// Returns the path relative to the project, which is empty for its root. Returns nullopt for a
/// path outside of it or in a run's directory, and for one that would reveal a secret.
std::optional<std::string> name_in_project(const Session& session, const Host& host,
                                           const std::filesystem::path& path) {
  const std::filesystem::path full = (host.root / path).lexically_normal();
  const std::filesystem::path relative = full.lexically_relative(host.root);
  if (relative.empty() || *relative.begin() == ".." ||
      (!host.runs_folder.empty() && lies_below(full, host.runs_folder))) {
    return std::nullopt;
  }
  std::string name = relative.generic_string();
  if (name.ends_with('/')) {
    name.pop_back();
  }
  if (session.vault.is_masked_in(name)) {
    return std::nullopt;
  }
  return name == "." ? std::string() : name;
}

bool is_small_file(const std::filesystem::path& path) {
  std::error_code failure;
  return std::filesystem::file_size(path, failure) <= (16U << 10U) && !failure;
}

void record_file_state(Session& session, const std::string& file, const Json& state) {
  const Json* recorded = records::kFileState.find(session.state(), file);
  if (recorded == nullptr || *recorded != state) {
    session.journal.append(records::kFileState.event(state, file));
  }
}

void record_file_writer(Session& session, const std::string& file,
                        const FileRecorder::Writer& writer) {
  const auto before = records::kFileWriter.find(session.state(), writer.step, file);
  const records::FileWriter value{.is_once = writer.is_once || (before && before->is_once),
                                  .creates = writer.creates || (before && before->creates),
                                  .is_state = writer.is_state || (before && before->is_state)};
  if (before != value) {
    session.journal.append(records::kFileWriter.event(value, file), writer.step);
  }
}

/// Returns false for the modules that only send requests or change the project state.
bool may_edit_files(const Primitive& primitive) {
  constexpr std::array<std::string_view, 6> kWithoutFiles{"chainlink", "eth",  "http",
                                                          "jsonrpc",   "safe", "state"};
  return primitive.name == "http.download" ||
         std::ranges::find(kWithoutFiles, primitive.module->name) == kWithoutFiles.end();
}

/// Returns whether the primitive runs a program such as terraform, which may change any file.
bool runs_tool(const Primitive& primitive) {
  return !primitive.module->tools.empty();
}

/// Commits and tags are recorded in every real session.
bool is_watched_call(const Session& session, const Scope& scope, const Primitive& primitive,
                     const Host& host) {
  return scope.mode == Mode::act && session.dry_run == nullptr && host.answers == nullptr &&
         may_edit_files(primitive) && (!primitive.module->is_local || tracks_edits(session, host));
}

Task<Json> run_with_tool_reads(Session& session, const Scope& scope, const Primitive& primitive,
                               Call& call) {
  std::shared_ptr<CommandReads> reads = begin_tool_reads(session, scope, primitive, call);
  Json result;
  std::exception_ptr failure;
  try {
    result = co_await primitive.function->run(call);
  } catch (const std::exception&) {
    failure = std::current_exception();
  }
  if (reads) {
    co_await end_tool_reads(session, scope, call.host(), std::move(reads));
  }
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_return result;
}

Task<Json> run_then_record_project(Session& session, const Scope& scope, const Primitive& primitive,
                                   Call& call) {
  Host& host = call.host();
  const bool is_local = primitive.module->is_local;
  const bool is_watched = is_watched_call(session, scope, primitive, host);
  auto& recorder = host.of_session<FileRecorder>();
  FileRecorder::Editor editor{.step = scope.attempt->path, .is_command = !is_local};
  if (is_watched) {
    co_await recorder.begin_call(session, host, editor);
  }
  Json result;
  std::exception_ptr failure;
  try {
    Task<Json> work = is_watched && !is_local ? run_with_tool_reads(session, scope, primitive, call)
                                              : primitive.function->run(call);
    result = co_await std::move(work);
  } catch (const std::exception&) {
    failure = std::current_exception();
  }
  if ((host.workspace != JobWorkspace::none && !is_local) || (runs_tool(primitive) && !failure)) {
    co_await call.record_file(host.root);
  }
  if (is_watched) {
    editor.has_failed = failure != nullptr;
    editor.kind = failure || is_local ? EditingCall::repeated : EditingCall::idempotent;
    if (!call.intents().empty()) {
      editor.kind = EditingCall::once;
    }
    co_await recorder.end_call(session, host, editor);
  }
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_return result;
}

}  // namespace

Task<Json> run_and_record_files(Session& session, const Scope& scope, const Primitive& primitive,
                                Call& call) {
  const Function& function = *primitive.function;
  const bool is_recorded = call.host().workspace != JobWorkspace::none || runs_tool(primitive) ||
                           is_watched_call(session, scope, primitive, call.host());
  if (!is_recorded || declared_effect(function, call.options()) == Effect::read) {
    return call.keeps() && primitive.module->name == "process"
               ? run_with_tool_reads(session, scope, primitive, call)
               : function.run(call);
  }
  return run_then_record_project(session, scope, primitive, call);
}

Task<void> FileRecorder::record(Session& session, Host& host, std::filesystem::path path,
                                Writer writer) {
  load(session.state(), host);
  if (known_.empty() && path == host.root) {
    co_return;
  }
  const std::optional<std::string> file = name_in_project(session, host, path);
  if (!file) {
    co_return;
  }
  const bool is_verified = !are_files_unverified(session.state());
  const bool is_in_time = has_time();
  const auto is_skipped = [&](const std::string& name) {
    return !is_verified || (!is_in_time && (!saver_ || unsaved_.contains(name)));
  };
  std::vector<std::string> files;
  if (is_in_time || saver_) {
    files = related_to(*file);
    std::erase_if(files, is_skipped);
  }
  bool is_reading_again = !files.empty();
  if (!file->empty()) {
    const bool is_known_directory = known_[*file].type == "directory";
    is_reading_again = is_reading_again || is_known_directory;
    if (!is_skipped(*file) || !is_known_directory) {
      files.push_back(*file);
    }
  }
  const Time::time_point start = Time::now();
  const std::vector<std::string> changed =
      co_await update(session, host, std::move(files), *file, writer.is_key);
  if (is_reading_again) {
    spent_ += Time::now() - start;
  }
  if (!file->empty()) {
    record_file_writer(session, *file, writer);
    add_output(session, host, *file);
  }
  for (const std::string& other : changed) {
    record_file_writer(session, other, {.step = writer.step, .is_once = writer.is_once});
  }
}

Task<void> FileRecorder::record_all(Session& session, Host& host, std::set<std::string> files,
                                    Writer writer) {
  load(session.state(), host);
  std::erase_if(files, [&](const std::string& name) { return session.vault.is_masked_in(name); });
  std::vector<std::string> names(files.begin(), files.end());
  const std::string none;
  co_await update(session, host, std::move(names), none, false);
  for (const std::string& file : files) {
    record_file_writer(session, file, writer);
  }
}

Task<void> FileRecorder::refresh(Session& session, Host& host) {
  load(session.state(), host);
  record_unsaved_paths(session, host);
  if (!are_files_unverified(session.state())) {
    std::vector<std::string> files = related_to({});
    const std::string none;
    co_await update(session, host, std::move(files), none, false);
  }
  if (saver_) {
    co_await session.journal.durable();  // the report then follows the last step
    report_saved_files(session, host.run_id);
  }
}

void FileRecorder::load(const RunState& state, const Host& host) {
  if (is_loaded_) {
    return;
  }
  const std::vector<std::string> files = recorded_files(state);
  for (const std::string& file : files) {
    known_.try_emplace(file);
  }
  if (host.workspace != JobWorkspace::none && state.submission) {
    saver_.emplace(host.root, host.run_folder, string_field(state.submission->request, "files"),
                   files);
  }
  is_loaded_ = true;
}

void FileRecorder::note_saving(Session& session, const std::string& file,
                               const std::string& problem) {
  if (problem.empty()) {
    unsaved_.erase(file);
  } else if (unsaved_.insert(file).second && unsaved_.size() <= kMostFilesReported) {
    session.warn("unsaved_file",
                 plain_text(fmt::format(
                     "{} is not saved with the run, and will be lost with the job's storage: {}",
                     file, problem)));
  }
}

void FileRecorder::report_saved_files(Session& session, const std::string& run) {
  for (const std::string& key : saver_->forget_removed_keys()) {
    session.notice(
        fmt::format("the generated key {} was moved or removed, so the run has no copy of it",
                    plain_text(key)));
  }
  if (unsaved_.size() > kMostFilesReported) {
    session.warn("unsaved_file",
                 format_sentence("{} paths are not saved. To list them: {}",
                                 std::to_string(unsaved_.size()), CommandLine{"files", run}));
  }
  std::vector<std::string> names = saver_->descriptions();
  if (const std::size_t all = names.size(); all > kMostFilesReported) {
    names.resize(kMostFilesReported);
    names.push_back(fmt::format("and {} more", all - kMostFilesReported));
  }
  if (!names.empty()) {
    session.notice(format_sentence("saved with the run: {}. To download: {}",
                                   plain_text(fmt::format("{}", fmt::join(names, ", "))),
                                   CommandLine{"files", run, {{"--download"}}}));
  }
}

std::vector<std::string> FileRecorder::related_to(const std::string& file) const {
  std::vector<std::string> files;
  const std::string prefix = file.empty() ? file : file + "/";
  for (auto below = known_.lower_bound(prefix);
       below != known_.end() && below->first.starts_with(prefix); ++below) {
    files.push_back(below->first);
  }
  for (std::string_view above = parent_path(file); !above.empty(); above = parent_path(above)) {
    if (known_.contains(std::string(above))) {
      files.emplace_back(above);
    }
  }
  return files;
}

bool FileRecorder::has_time() const {
  constexpr std::chrono::milliseconds kAllowance{100};
  constexpr int kShare = 50;
  return spent_ < kAllowance + (Time::now() - began_) / kShare;
}

Task<std::vector<std::string>> FileRecorder::update(Session& session, Host& host,
                                                    std::vector<std::string> files,
                                                    std::string written, bool is_key) {
  std::vector<std::string> changed;
  if (files.empty()) {
    co_return changed;
  }
  std::vector<FileState> states;
  states.reserve(files.size());
  for (const std::string& file : files) {
    states.push_back(known_[file]);
  }
  std::vector<Json> records(files.size());      // null if the state is the known one
  std::map<std::string, std::string> problems;  // of the files that were to be saved
  const SecretVault* vault = session.vault.empty() ? nullptr : &session.vault;
  const std::filesystem::path root = host.root;
  std::function<void()> read = [&] {
    for (std::size_t i = 0; i < files.size(); ++i) {
      FileState state = read_file_state(root / files[i]);
      if (saver_ && (state != states[i] || files[i] == written)) {
        problems[files[i]] = saver_->save(files[i], is_key && files[i] == written);
      }
      if (state != states[i]) {
        records[i] = file_record(state, vault);
        states[i] = std::move(state);
      }
    }
  };
  if (!saver_ && files.size() == 1 && is_small_file(root / files.front())) {
    read();  // usually just written, so reading it is quicker than switching threads
  } else {
    co_await host.loop.blocking(std::move(read));
  }
  for (const auto& [file, problem] : problems) {
    note_saving(session, file, problem);
  }
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (records[i].is_null()) {
      continue;
    }
    const FileState before = std::exchange(known_[files[i]], states[i]);
    if (!before.type.empty() && before != states[i]) {
      changed.push_back(files[i]);
    }
    record_file_state(session, files[i], records[i]);
  }
  co_return changed;
}

}  // namespace runbook::lua
