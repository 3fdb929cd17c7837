#pragma once
// The recorded context of a session: the inputs that it takes from outside the journal.
// engine/session/context/ captures and compares it.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/records/record.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct GitState {
  std::string commit{};  ///< empty if it is unknown, or if there is no repository
  /// A fingerprint of the modified tracked files. Empty for a clean tree; not set if unknown.
  std::optional<std::string> changes{};
  std::vector<std::string> files{};  ///< the first few of those files
  bool may_be_stale = false;         ///< from the start of a session that has no recorded end
};
void to_json(Json& json, const GitState& value);
void from_json(const Json& json, GitState& value);

/// A member that is not set was not captured, and is not compared.
struct SessionContext {
  using Values = std::map<std::string, std::string>;
  struct Parameter {
    Json value = Json::value_t::null;  ///< secret parts are references
    std::string source{};              ///< "default", "-p", "env NAME" …
    /// For -p and -P: a fingerprint of the overridden environment variable, or "" if it was unset.
    std::optional<std::string> overridden{};
  };
  using Parameters = std::map<std::string, Parameter>;
  /// Replaces the value of a variable that holds a secret.
  static constexpr const char* kSecret = "[secret]";

  std::optional<Parameters> parameters{};  ///< without secrets
  /// --until, --timeout, --grace and --cancel-on-failure as typed, by flag. A switch has "".
  std::optional<Values> options{};
  std::optional<Values> variables{};  ///< those that select a system and are set
  std::optional<Values> cluster{};    ///< a fingerprint of each cluster setting
  std::optional<GitState> git{};
};
void to_json(Json& json, const SessionContext& value);

namespace records {
/// A command has opened ~/.kube/config, so kKubeconfigTarget also describes that file.
inline constexpr RunRecord<bool> kDefaultKubeconfigUsed{"later sources", "default kubeconfig"};
}  // namespace records

/// Returns a parameter's value on one line. Lists and objects may hold secrets, so they are
/// counted.
std::string parameter_summary(const Json& value);
/// Returns the abbreviated commit, or "unknown".
std::string commit_summary(const GitState& git);

/// Adds the context to the event. Omits the parameter values that `created` has.
void store_context(event::SessionStarted& started, const SessionContext& context,
                   const event::RunCreated& created);
/// Returns the event that records the Git state at the end of the latest session.
event::ValueRecorded git_end_event(const RunState& state, const GitState& git);

/// Returns the context at the start of a session, if the session recorded one.
std::optional<SessionContext> recorded_context(const event::SessionStarted& started,
                                               const event::RunCreated& created);
/// Returns the context of the latest session, with the Git state at its end if that is recorded.
std::optional<SessionContext> recorded_context(const RunState& state);

/// Returns the options of the latest session as unquoted arguments, such as "--until=copy".
std::vector<std::string> recorded_option_arguments(const RunState& state);

}  // namespace runbook
