#pragma once
// Which environment variables are inputs of a run, and whether they have changed.

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/json.h"
#include "engine/journal/records/used_values.h"

namespace runbook {

struct Session;

/// Returns whether a shell, a scheduler or a CI system sets the variable for each session.
bool is_ambient_variable(std::string_view name);
/// Returns the value with which this session may correct the variable. Returns null if it is absent
/// or ambient, or if the recipe's env files supply it, which are compared as files.
const char* find_exported_variable(const std::string& name);
/// Returns the text by which an inherited variable is compared; nullopt as above, and for a
/// credential. It has neither the project's location nor the password of a URL.
std::optional<std::string> comparable_variable(const Session& session, const std::string& name);
/// Returns the variables that a call of process.sh expands, except those of its `env` option.
std::set<std::string> expanded_variables(const Json& options);

/// Returns the version that was current at the event; null if the first one came later.
const VariableVersion* version_at(const VariableVersions& versions, Sequence event);
/// Returns whether this session sets an inherited variable to another value than it had both when
/// the work was `done`, and when it was last `accepted`.
bool has_inherited_change(const Session& session, const std::string& name, Sequence done,
                          Sequence accepted);
/// Returns whether --may-change covers the latest change of the variable.
bool is_allowed_variable(const RunState& state, const std::string& name);
/// Returns a variable that the script of a finished call has expanded, and that has changed without
/// --may-change; an empty string if there is none.
std::string changed_variable_of_call(const Session& session, const CallState& call,
                                     Sequence accepted);
/// Returns a value that differs whenever a comparison of the variables may have another result;
/// null if none has changed in this run.
Json variables_version(const Session& session);

/// Followed by its name, this is how messages and EditedValues::names refer to a variable.
inline constexpr const char* kVariablePrefix = "the environment variable ";

}  // namespace runbook
