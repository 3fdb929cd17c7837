#pragma once
// Checks what was given for the parameters of a recipe: on the command line, in files, in the
// environment, as defaults. All that is wrong is reported together.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/module/env_file.h"
#include "engine/recipe/given_file.h"
#include "engine/recipe/parameter_declaration.h"

namespace runbook {

class Profile;

/// A -P file of an earlier session. Its unknown names are ignored, because the recipe may have lost
/// a parameter since.
struct EarlierFile {
  GivenFile file;
  bool is_needed = false;  ///< otherwise it is ignored if it is invalid
};

/// What was given, unchecked. Later ones win: default, a secret's own file, environment, profile,
/// earlier files, files, -p.
struct GivenParameters {
  std::vector<std::string> arguments;  ///< "name=value", as typed
  std::vector<GivenFile> files;        ///< .json .yaml .yml .toml, else NAME=VALUE lines
  /// Value of an environment variable; nullopt if unset. Empty: none is asked.
  std::function<std::optional<std::string>(const std::string& name)> environment;
  EnvRules rules = EnvRules::today;  ///< for files and the environment
  bool is_resume = false;            ///< a default is what the run began with
  /// Where the arguments were typed; empty: their relative paths start at the root.
  std::filesystem::path directory = {};
  Json typed_paths = {};  ///< on resume: CheckedParameters::typed_paths of earlier sessions
  Json recorded = Json::object();  ///< on resume: the paths of the latest session
  Profile* profile = nullptr;
  std::set<std::string> frozen = {};  ///< on resume: these ignore the profile and environment
  std::map<std::string, std::string> prompted = {};  ///< by name; used if no source has a value
  std::vector<EarlierFile> earlier_files = {};
  /// These have overridden the earlier files. A secret still uses them if nothing else has it.
  std::set<std::string> overriding = {};
};

struct SecretPart {
  std::string name;   ///< "key"; "rpc.password", "rpc.query.token", "rpc.path.2" for parts of a URL
  std::string value;  ///< at least 6 characters
};

struct CheckedParameters {
  /// The values by name, in stored form; an optional one that nobody gave is absent. Secrets, and
  /// secret parts of URLs, are still in clear: give `secrets` to the vault, and then take
  /// vault.conceal(values).
  Json values = Json::object();
  std::map<std::string, std::string>
      sources;  ///< by name: "-p", "file params.json", "env RPC_URL", "default"
  std::vector<SecretPart> secrets;
  Json relative_paths = Json::object();  ///< path parameters before they were resolved, by name
  Json typed_paths = Json::object();     ///< those given with -p, as typed
  /// What was given and does not count, a sentence each: names that an env file has for others, and
  /// values that a later one of the same source replaces.
  std::vector<std::string> notices;
};

/// Returns the parameters. Throws Error(parameters_invalid) with a line for each wrong one; its
/// detail is a list of {name, problem, missing?}. No value of a secret is in it. Paths begin at
/// `root`. Throws Error(secret_source_failed) if a secret that is needed from the profile cannot be
/// read.
CheckedParameters check_parameters(const std::vector<Parameter>& declared,
                                   const GivenParameters& given, const std::filesystem::path& root);

}  // namespace runbook
