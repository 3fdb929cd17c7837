#pragma once
// The command that starts a recipe anew, for whoever is told to type it.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/session/run_options.h"

namespace runbook {

struct Parameter;

/// Returns the recipe as it is typed in the current folder.
std::string typed_recipe(const RunOptions& options);
/// Returns the command that starts the recipe: "runbook run deploy.lua -p tag=v8". It has the
/// parameters of `options`, and those of `recorded` that are no defaults; "..." stands for what is
/// secret, or may be. A secret of `recorded` is left out if its variable or file is there.
std::string start_command(const RunOptions& options, const std::vector<Parameter>& declared,
                          const Json& recorded = Json::object());
/// Returns the same with --fresh: beside an unfinished run.
std::string fresh_start_command(const RunOptions& options, const std::vector<Parameter>& declared);

}  // namespace runbook
