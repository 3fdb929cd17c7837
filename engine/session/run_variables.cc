#include "engine/session/run_variables.h"

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/journal/records/env_file_records.h"
#include "engine/journal/records/file_changes.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/given_file.h"
#include "engine/session/repeated_command.h"
#include "engine/step/unwind.h"

namespace runbook {
namespace {

[[noreturn]] void reject_ending_variables(const std::string& problem, const RunOptions& options) {
  throw answered_error(
      Code::files_differ, problem + ", so commands could act on another system than the run did",
      {{"after you have restored the file", {repeated_command(options, options.run, {})}},
       {"or continue with the present files and environment",
        {repeated_command(options, options.run, {{"--accept-files"}})}}})
      .with_effect(EffectDone::none);
}

void record_env_content(Session& session, const std::string& content) {
  if (const std::string present = session.vault.fingerprint(content);
      records::kEnvFiles.find(session.state()) != present) {
    session.journal.append(records::kEnvFiles.event(present));
  }
}

Task<void> compare_env_files(Session& session, EnvFileWatch& watch, std::string loaded,
                             decltype(Session::before_attempt) next, std::string path, Kind kind,
                             CancelPtr cancel) {
  if (next) {  // it may ask the operator
    co_await next(path, kind, std::move(cancel));
  }
  if (std::exchange(watch.has_waited, false) && !is_ending(path) && env_files_content() != loaded) {
    watch.has_changed = true;
    throw SessionStop(RunPhase::interrupted,
                      Error(Code::run_stopped, "the recipe's env_file has changed"));
  }
  if (!is_ending(path) && !std::exchange(watch.is_recorded, true)) {  // the session may be killed
    record_env_content(session, loaded);
  }
}

}  // namespace

void load_run_variables(OpenedRun& run, const RunOptions& options) {
  // A test has neither the project's files nor the operator's environment.
  const bool is_optional = (options.call_answers != nullptr && options.base() != options.root) ||
                           (options.purpose != Purpose::run && options.accept_files);
  if (run.file.header) {
    run.variables =
        load_env_files(*run.file.header, options.base(),
                       is_optional ? MissingEnvFile::skipped : MissingEnvFile::rejected);
  }
}

void load_ending_variables(OpenedRun& run, const RunOptions& options, const RunState& state) {
  try {
    load_run_variables(run, options);
  } catch (const Error& error) {
    if (error.code != Code::file_not_found) {
      throw;
    }
    reject_ending_variables(error.message, options);
  }
  const std::optional<std::string> recorded = records::kEnvFiles.find(state);
  if (run.variables && recorded && !options.accept_files &&
      *recorded != run.vault->fingerprint(env_files_content())) {
    reject_ending_variables(fmt::format("the recipe's env_file {} has changed since the last step",
                                        fmt::join(run.file.header.value().env_files, " or ")),
                            options);
  }
}

std::string env_files_content() {
  std::string content;
  for (const std::string& path : added_variable_files()) {
    try {
      content += GivenFile(path).is_repeatable() ? read_file(path) : "";
    } catch (const Error& error) {  // the next session reports it
      log_debug(error.message);
    }
    content += '\n';
  }
  return content;
}

void record_env_files(EngineParts& parts) {
  const RunState& state = parts.journal.state();
  if (parts.purpose != Purpose::run || added_variable_files().empty() ||
      (records::kEnvFiles.exists(state) && last_step_event(state) < state.starts.back())) {
    return;
  }
  parts.session.inputs.record_env_file_names();
  record_env_content(parts.session, env_files_content());
}

void warn_of_overridden_variables(const OpenedRun& run, RunReporter& reporter) {
  if (run.variables && !run.variables->overridden().empty()) {
    reporter.report(Notice::warning(
        "unfollowed_setting",
        fmt::format("the environment overrides these variables of the recipe's env_file: {}",
                    fmt::join(run.variables->overridden(), ", "))));
  }
}

void watch_env_files(Session& session, EnvFileWatch& watch) {
  if (added_variable_files().empty()) {
    return;
  }
  session.before_attempt = [&session, &watch, loaded = env_files_content(),
                            next = std::move(session.before_attempt)](const std::string& path,
                                                                      Kind kind, CancelPtr cancel) {
    return compare_env_files(session, watch, loaded, next, path, kind, std::move(cancel));
  };
}

}  // namespace runbook
