#include "engine/session/kept_value_notice.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "engine/base/fs/text_file.h"
#include "engine/lua/values.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/profile_parameters.h"
#include "engine/session/context/parameters.h"

namespace runbook {
namespace {

/// Returns whether `now` differs from the recorded value; false if they cannot be compared.
bool is_other(const ParameterReading& now, const Parameter& declared, const Json& recorded,
              const std::filesystem::path& root, const SecretVault& vault) {
  try {
    const ParameterReading before = read_parameter_data(declared, vault.reveal(recorded), root);
    return !now.problem.empty() || now.value != before.value;
  } catch (const Error&) {
    return false;  // a secret part of the old value is not known any more
  }
}

/// Describes how the variable or the recipe now differs from the run's value, in one sentence.
/// Returns an empty string if neither does.
std::string change_of(const Parameter& declared, const event::RunCreated& created,
                      const Json& recorded, const SecretVault& vault) {
  const std::string& name = declared.name;
  if (const char* text = declared.env.empty() ? nullptr : std::getenv(declared.env.c_str())) {
    const bool is_told =
        declared.type != ParameterType::json &&
        is_other(read_parameter_text(declared, without_line_end(text), created.root), declared,
                 recorded, created.root, vault);
    return !is_told ? ""
                    : fmt::format(
                          "{0} keeps its original value although the environment variable {1} has "
                          "changed; to use the new value, resume with --may-change {0}",
                          name, declared.env);
  }
  const bool was_default = created.sources.contains(name) && created.sources[name] == "default";
  if (!was_default || declared.fallback.is_null() ||
      !is_other(read_parameter_data(declared, declared.fallback, created.root), declared, recorded,
                created.root, vault)) {
    return {};
  }
  return fmt::format(
      "{0} keeps its original default although the default in the recipe has changed; to use the "
      "new value, resume with {1}-p {0}=…",
      name, declared.may_change ? "" : "--may-change " + name + " ");
}

/// Returns a notice if a frozen parameter has another value in the profile now; otherwise "".
std::string change_in_profile(const Profile& profile, const Parameter& declared,
                              const event::RunCreated& created, const Json& recorded,
                              const SecretVault& vault) {
  const Json value = literal_in_profile(profile, declared);
  if (value.is_null() || is_typed_source(string_field(created.sources, declared.name.c_str()))) {
    return {};
  }
  ParameterReading now = read_parameter_data(declared, value, created.root);
  if (declared.type == ParameterType::json) {
    now.value = lua::escape_keys(std::move(now.value));
  }
  if (!is_other(now, declared, recorded, created.root, vault)) {
    return {};
  }
  return fmt::format(
      "{0} keeps its original value although it has changed in profile {1}; to use the new value, "
      "resume with --may-change {0}",
      declared.name, profile.name);
}

}  // namespace

std::string kept_value_notice(const Parameter& declared, const Profile* profile,
                              const event::RunCreated& created, const Json& recorded,
                              const SecretVault& vault, bool can_restart) {
  std::string notice;
  if (profile != nullptr && is_in_profile(*profile, declared.name)) {
    notice = change_in_profile(*profile, declared, created, recorded, vault);
  } else if (!string_field(created.sources, declared.name.c_str()).starts_with("profile ")) {
    notice = change_of(declared, created, recorded, vault);
  }
  if (can_restart && !notice.empty()) {
    notice += ", or start again with run --restart";
  }
  return notice;
}

}  // namespace runbook
