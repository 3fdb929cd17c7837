#include "engine/journal/records/session_context.h"

#include <fmt/core.h>

#include <cstddef>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/submission.h"

namespace runbook {
namespace {

template <typename Value>
void write_if_set(Json& json, const char* name, const std::optional<Value>& value) {
  if (value) {
    json[name] = *value;
  }
}

template <typename Value>
void read_if_present(const Json& json, const char* name, std::optional<Value>& value) {
  if (json.contains(name)) {
    value = json.at(name).get<Value>();
  }
}

SessionContext stored_context(const Json& json, const event::RunCreated& created) {
  SessionContext context;
  SessionContext::Parameters& parameters = context.parameters.emplace();
  for (const auto& [name, stored] : json.at("parameters").items()) {
    SessionContext::Parameter& parameter = parameters[name];
    parameter.value = stored.contains("value") ? stored.at("value") : created.parameters.at(name);
    parameter.source = string_field(stored, "source");
    read_if_present(stored, "overridden", parameter.overridden);
  }
  read_if_present(json, "options", context.options);
  read_if_present(json, "variables", context.variables);
  read_if_present(json, "cluster", context.cluster);
  read_if_present(json, "git", context.git);
  return context;
}

/// Omits the parameter values that `known` has.
Json context_json(const SessionContext& context, const Json& known) {
  Json json{{"parameters", Json::object()}};
  if (context.parameters) {
    for (const auto& [name, parameter] : *context.parameters) {
      Json& stored = json["parameters"][name];
      stored["source"] = parameter.source;
      if (!known.contains(name) || known.at(name) != parameter.value) {
        stored["value"] = parameter.value;
      }
      write_if_set(stored, "overridden", parameter.overridden);
    }
  }
  write_if_set(json, "options", context.options);
  write_if_set(json, "variables", context.variables);
  write_if_set(json, "cluster", context.cluster);
  write_if_set(json, "git", context.git);
  return json;
}

[[noreturn]] void reject_stored_context() {
  throw Error(Code::journal_corrupt, "the recorded context of a session is invalid");
}

}  // namespace

void to_json(Json& json, const GitState& value) {
  json = Json{{"commit", value.commit.empty() ? Json() : Json(value.commit)}};
  if (value.changes) {
    json["changes"] = *value.changes;
    json["files"] = value.files;
  }
}

void from_json(const Json& json, GitState& value) {
  value.commit = string_field(json, "commit");
  read_if_present(json, "changes", value.changes);
  value.files = json.value("files", value.files);
}

void to_json(Json& json, const SessionContext& value) {
  json = context_json(value, Json::object());
}

std::string parameter_summary(const Json& value) {
  std::string text = value_text(mask_url_passwords(value));
  if (value.is_array() || (value.is_object() && text.starts_with('{'))) {
    return fmt::format("({} {})", value.size(), value.size() == 1 ? "entry" : "entries");
  }
  constexpr std::string_view kPlaceholder = "rbsecret-";  // and 16 digits
  for (std::size_t at = text.find(kPlaceholder); at != std::string::npos;
       at = text.find(kPlaceholder, at)) {
    text.replace(at, kPlaceholder.size() + 16, SessionContext::kSecret);
  }
  return text.empty() ? "\"\"" : one_line(text);
}

std::string commit_summary(const GitState& git) {
  return git.commit.empty() ? "unknown" : one_line(git.commit.substr(0, 12));
}

void store_context(event::SessionStarted& started, const SessionContext& context,
                   const event::RunCreated& created) {
  started.options["context"] = context_json(context, created.parameters);
}

event::ValueRecorded git_end_event(const RunState& state, const GitState& git) {
  Json json = git;
  json["session"] = state.sessions;
  return records::kGitAtEnd.event(json);
}

std::optional<SessionContext> recorded_context(const event::SessionStarted& started,
                                               const event::RunCreated& created) {
  if (!started.options.contains("context")) {
    return std::nullopt;
  }
  try {
    return stored_context(started.options.at("context"), created);
  } catch (const Json::exception&) {
    reject_stored_context();
  }
}

std::optional<SessionContext> recorded_context(const RunState& state) {
  std::optional<SessionContext> context = recorded_context(state.session, state.created);
  if (const auto until = renamed_until(state); until && context && context->options) {
    (*context->options)["--until"] = *until;
  }
  // The Git state of a job is that of its archive, which does not change.
  if (!context || !context->git || state.session.options.contains(kSubmission)) {
    return context;
  }
  const Json* end = records::kGitAtEnd.find(state);
  try {
    context->git =
        end != nullptr && end->at("session") == state.sessions
            ? end->get<GitState>()
            : GitState{.commit = context->git->commit, .may_be_stale = state.session_open};
  } catch (const Json::exception&) {
    reject_stored_context();
  }
  return context;
}

std::vector<std::string> recorded_option_arguments(const RunState& state) {
  std::vector<std::string> arguments;
  if (const auto context = recorded_context(state); context && context->options) {
    for (const auto& [flag, value] : *context->options) {
      arguments.push_back(value.empty() ? flag : fmt::format("{}={}", flag, value));
    }
  }
  return arguments;
}

}  // namespace runbook
