#include "engine/session/secret_retention.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <set>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/recorded_values.h"
#include "engine/journal/records/secret_records.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"

namespace runbook {
namespace {

/// MadeSecrets names an encoding after its secret: "token (2)".
bool is_encoding_of(const Redactor& secrets, const std::string& name, const std::string& value) {
  const std::vector<Redactor::Place> places = secrets.places(value);
  return places.size() == 1 && places[0].begin == 0 && places[0].end == value.size() &&
         name.starts_with(places[0].name + " (");
}

/// Returns the recorded data that a later session may pass to the recipe, or compare with its
/// calls. Returns nullopt if some cannot be searched: an encrypted trace, or a large result.
std::optional<std::string> replayable_data(const RunState& state,
                                           const std::filesystem::path& run_folder) {
  std::string data =
      dump_json(state.created.parameters) + dump_json(state.targets) + dump_json(state.services);
  std::set<std::string, std::less<>> reentered;  // the steps whose functions can run again
  for (const StepState& step : state.steps) {
    data += step.value.text();
    reentered.emplace(parent_path(step.path));
    if (!has_result(step.state)) {
      reentered.insert(step.path);
    }
  }
  for (const CallState& call : state.calls) {
    if (reentered.contains(call.step) || call.end == CallState::End::open) {
      data += dump_json(call.arguments) + dump_json(call.intents) + dump_json(call.error);
      data += call.result.text();
    }
  }
  for (const auto& question : state.questions) {
    data += question.second.asked.text + dump_json(question.second.asked.shown);
  }
  for (const std::string& trace : glob_files(run_folder, "attempts/*")) {
    const std::string text = read_file(run_folder / trace);
    if (!text.starts_with('[')) {
      return std::nullopt;
    }
    data += text;
  }
  if (data.find(R"("$blob")") != std::string::npos) {
    return std::nullopt;
  }
  return data + recorded_values_text(state);
}

std::vector<lua::SecretVariable> declared_secret_variables(const RunOptions& options,
                                                           const std::string& source) {
  std::string text;
  try {
    text = lua::project_source(options.root, options.recipe.parent_path())(source).value_or("");
  } catch (const Error& error) {  // the run reports it, if it loads the file
    log_debug(error.message);
  }
  if (text.find("secret") == std::string::npos) {
    return {};
  }
  std::vector<lua::SecretVariable> secrets = lua::find_secret_variables(text);
  for (const std::string& variable : lua::find_secret_parameter_variables(text)) {
    secrets.push_back({variable, variable});
  }
  return secrets;
}

std::string secret_in_variable(const std::string& variable) {
  const char* text = find_variable(variable);
  return text == nullptr ? "" : without_line_end(text);
}

void mask_secret_variable(EngineParts& parts, const lua::SecretVariable& secret) {
  const std::string value = secret_in_variable(secret.variable);
  if (value.size() < kShortestSecret) {
    return;  // its declaration reports it, if the run gets there
  }
  parts.redactor.add(secret.name, value);  // the first name of a value is the one that is shown
  // The recipe may yet give the name itself to another source.
  const std::string name = fmt::format("{} (variable {})", secret.name, secret.variable);
  parts.vault.add(name, value);
  if (!parts.session.settings.replay_only && !kUnstoredSecret.exists(parts.journal.state(), name)) {
    parts.journal.append(kUnstoredSecret.event(true, name));
  }
}

}  // namespace

void mask_secret_variables(EngineParts& parts, std::string_view source) {
  if (parts.host.answers != nullptr) {
    return;
  }
  for (const lua::SecretVariable& secret : lua::find_secret_variables(source)) {
    mask_secret_variable(parts, secret);
  }
}

void mask_later_secret_variables(EngineParts& parts, const RunOptions& options) {
  if (parts.host.answers != nullptr) {
    return;
  }
  const RunState& state = parts.journal.state();
  records::StringMap sources = records::kLaterSources.find(state).value_or(records::StringMap());
  for (const auto& source : records::kSource.all(state)) {
    sources.try_emplace(source.first);
  }
  for (const auto& source : sources) {
    for (const lua::SecretVariable& secret : declared_secret_variables(options, source.first)) {
      if (!parts.vault.name_of(secret_in_variable(secret.variable))) {
        mask_secret_variable(parts, secret);
      }
    }
  }
}

std::vector<std::string> unmasked_secret_notes(const RunState& state, const Redactor& secrets) {
  std::vector<std::string> notes;
  auto declared = records::kSecretSource.all(state);
  for (auto call = state.calls.begin(); call != state.calls.end() && !declared.empty(); ++call) {
    for (const Redactor::Place& place : secrets.places(call->result.text())) {
      if (declared.erase(place.name) > 0) {
        notes.push_back(fmt::format(
            "step \"{}\" printed the secret {} before the recipe declared it, so it is stored "
            "unredacted. Rotate it, and call secret() before that step",
            call->step, place.name));
      }
    }
  }
  return notes;
}

void delete_unused_encodings(EngineParts& parts, const Redactor& secrets) {
  std::vector<std::string> names;
  for (const auto& [name, value] : read_secret_file(parts.run_folder / "secrets.json")) {
    if (is_encoding_of(secrets, name, value)) {
      names.push_back(name);
    }
  }
  if (names.empty()) {
    return;
  }
  const auto data = replayable_data(parts.journal.state(), parts.run_folder);
  if (!data) {
    return;
  }
  std::erase_if(names, [&](const std::string& name) {
    return data->find(parts.vault.placeholder(name)) != std::string::npos ||
           data->find(dump_json({{"$secret", name}})) != std::string::npos;
  });
  for (const std::string& name : names) {
    parts.journal.append(kUnstoredSecret.event(true, name));
  }
  parts.adapter.delete_secrets(names);
}

void delete_interrupted_writes(EngineParts& parts) {
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(parts.run_folder, absent)) {
    const std::string name = entry.path().filename().string();
    struct stat status {};
    if (name.starts_with(".runbook-") && name.ends_with(".tmp") &&
        ::stat(entry.path().c_str(), &status) == 0 &&
        status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000 <
            parts.journal.state().session_started_time) {
      std::filesystem::remove(entry.path());
    }
  }
}

}  // namespace runbook
