#pragma once
// The recipe{} header: what a recipe says about itself before its first step.

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/stops/conflict.h"
#include "engine/recipe/parameters.h"

namespace runbook {

struct Need {
  std::string tool;
  std::string version;   ///< ">=1.27", "*" …
  std::string unless{};  ///< a parameter: where it has a value, the tool is not needed
  /// What the tool's checks ask about ("context") → the parameter that says it.
  std::map<std::string, std::string> with{};
  /// The values of parameters with which the tool is needed. Only `doctor` checks such a need.
  std::map<std::string, std::string> when{};
};

/// What `allow` lists. Without Header::allow everything is allowed; with it, a list that is absent
/// here allows nothing.
struct Allow {
  std::optional<std::vector<std::string>> run, net, write;
};

struct Header {
  std::string name, version, summary, description;  ///< each empty if the recipe does not say it
  std::vector<Parameter> parameters;
  std::vector<Need> needs;
  std::vector<std::string> env_files;  ///< as written
  std::optional<Allow> allow;
  bool has_target = false;          ///< it has this function, which the caller keeps
  bool has_lock = false;            ///< the same; false if the lock is a constant
  std::optional<std::string> lock;  ///< `lock = "name"`: a constant instead of a function
  std::optional<std::chrono::milliseconds> lua_time;  ///< limits.lua_time
  std::optional<std::size_t> memory;                  ///< limits.memory, bytes
  OnReplay on_replay = OnReplay::ask;
};

/// Reads the table, in which `true` stands for the functions `target` and `lock`. Throws
/// Error(recipe_header_invalid) for an unknown field, with the nearest name, or a wrong value.
Header parse_header(const Json& value);

/// Returns a size such as "256MB", "1.5GB" or "512KiB" in bytes: KB is KiB, 1024. nullopt for any
/// other text, also without a unit or with another one, and for more than 1e15 bytes.
std::optional<std::size_t> parse_size(std::string_view text);

}  // namespace runbook
