#include "engine/operator/typed_secrets.h"

#include <fmt/format.h>

#include <optional>
#include <set>
#include <vector>

#include "engine/base/error.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/calls/secrets/kept_fingerprints.h"
#include "engine/operator/secret_candidates.h"

namespace runbook {
namespace {

constexpr std::size_t kMostTries = 8000;  // a fingerprint takes half a millisecond

[[noreturn]] void refuse_length(const std::map<std::string, std::string>& unknown) {
  std::vector<std::string_view> names;
  for (const auto& [print, name] : unknown) {
    names.push_back(name);
  }
  refuse(Code::secret_missing,
         fmt::format("the input is too long to scan for the run's secrets, because their values "
                     "are not available to this command ({})",
                     fmt::join(names, ", ")),
         "shorten the input, or repeat the command while the run is executing, so that the "
         "executing process can scan the input");
}

/// Numbers that hold a secret become text, in which it can be replaced.
Json secret_numbers_as_text(const SecretVault& vault, Json value) {
  if (value.is_structured()) {
    for (Json& item : value) {
      item = secret_numbers_as_text(vault, std::move(item));
    }
  } else if (value.is_number()) {
    std::string digits = value.dump();
    if (vault.conceal(digits) != digits) {
      return digits;
    }
  }
  return value;
}

}  // namespace

std::map<std::string, std::string> secret_fingerprints(const RunState& state) {
  std::map<std::string, std::string> prints;
  for (const auto& [name, print] : state.created.secrets.items()) {
    prints[name] = print.get<std::string>();
  }
  for (const auto& [name, print] : records::kSecretFingerprint.all(state)) {
    prints[name] = print;
  }
  return prints;
}

void declare_recorded_secrets(SecretVault& vault, const RunState& state) {
  for (const auto& [name, print] : secret_fingerprints(state)) {
    vault.declare(name);
    vault.declare(SecretVault::declared_name(name));
  }
  for (const auto& [name, print] : lua::kept_fingerprints(state)) {
    vault.declare(name);
  }
}

void add_kept_secrets(SecretVault& vault, const std::filesystem::path& run_folder) {
  for (const auto& [name, value] : read_secret_file((run_folder / "secrets.json").string())) {
    vault.add_stored(name, value);
  }
}

void recognise_secrets(SecretVault& vault, const RunState& state, const Json& typed) {
  std::map<std::string, std::string> unknown;  // by fingerprint
  for (const auto& [name, print] : lua::kept_fingerprints(state)) {
    if (!print.empty() && !vault.value(name)) {
      vault.declare(name);
      unknown[print] = name;
    }
  }
  for (const auto& [name, print] : secret_fingerprints(state)) {
    const std::optional<std::string> made = vault.value(name);
    if (!vault.declared(name) && !(made && vault.fingerprint(*made) == print)) {
      vault.declare(name);
      unknown[print] = name;
    }
  }
  if (unknown.empty()) {
    return;
  }
  const std::optional<std::set<std::string>> candidates = secret_candidates(typed, kMostTries);
  if (!candidates) {
    refuse_length(unknown);
  }
  for (const std::string& text : *candidates) {
    const auto found = unknown.find(vault.fingerprint(text));
    if (found != unknown.end()) {
      vault.add(found->second, text);
      unknown.erase(found);
    }
    if (unknown.empty()) {
      return;
    }
  }
}

Json recordable_typed(const SecretVault& vault, const Json& typed) {
  return recordable(vault, secret_numbers_as_text(vault, typed));
}

}  // namespace runbook
