#pragma once
// One session on the terminal: what `run` and `resume` share.

#include <functional>

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/state_folder.h"

namespace runbook {

class Notifier;
struct RunOptions;
struct RunReport;

/// Returns a command's own parameters, and behind them those of all commands that drive a run.
std::vector<CommandParameter> session_parameters(std::vector<CommandParameter> own);
/// Returns `own` and only the session parameters with these names.
std::vector<CommandParameter> with_session_parameters(std::vector<CommandParameter> own,
                                                      const std::vector<std::string_view>& names);
/// Returns session_parameters() for run and resume, which also offer a dry run.
std::vector<CommandParameter> run_parameters(std::vector<CommandParameter> own);
/// Returns session_parameters() for cancel and undo, which only end a run: fewer of these, and
/// --may-change.
std::vector<CommandParameter> ending_parameters(std::vector<CommandParameter> own);
/// Adds --dry-run and its options. REQUIRES: `own` has --output.
std::vector<CommandParameter> with_dry_run_parameters(std::vector<CommandParameter> own);
/// A parameter of commands that go on with a run: resume, cancel and undo.
inline constexpr CommandParameter kMayChangeParameter{
    "--may-change", "NAME",
    "allow this parameter, secret or environment variable to differ from its original value, such "
    "as after a rotation",
    CommandParameter::Count::many};
inline constexpr CommandParameter kKeepParameter{
    "--keep", "NAME",
    "keep this parameter's recorded value for the rest of the run, although its file, profile, "
    "environment variable or default has changed",
    CommandParameter::Count::many};
/// A parameter of every command that continues or changes a run that uses mocks.
inline constexpr CommandParameter kMocksParameter{
    .name = "--mocks",
    .value = "",
    .help = "send all calls to the mock server of `runbook demo bitte`",
    .is_hidden = true};
/// Returns the options of a session, as they were typed, without the recipe or the run: the caller
/// sets that. Throws Error(usage | duration_invalid).
RunOptions session_options(const Arguments& arguments, const Project& project);
/// Throws Error(usage) if --reuse and --repeat name the same step.
void check_conflict_options(const RunOptions& options);
/// Makes the session go on with this run, in the folder and with the recipe that it began with.
/// Fails as place_of() does. Throws Error(step_not_found) for a mistyped --reuse or --repeat.
void go_on_with(RunOptions& options, const Project& project, Store& store, const RunRow& run);
/// Drives the session, here or on its cluster, shows it as --output says, and returns how it ended:
/// with an error, too, which is not thrown. If `hides` returns true for that, the end is not shown.
/// Chooses the profile and notifies a crash of the previous session; the caller notifies the end.
RunReport report_session(Context& context, const Project& project, Notifier& notifier, Store& store,
                         RunOptions options,
                         const std::function<bool(const RunReport&)>& hides = {});

}  // namespace runbook
