#pragma once
// Puts step titles into texts that have names, because the journal or JSON output has them too.

#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/journal/step_titles.h"

namespace runbook {

/// Replaces the step arguments of runbook's commands and options. A step that might not be selected
/// by its title keeps its name.
std::string titled_commands(const StepTitles& titles, std::string_view text);
std::vector<NextStep> titled_commands(const StepTitles& titles, std::vector<NextStep> steps);

/// For a message of the engine. Replaces a step's path in commands, and where the engine's wording
/// shows that it is one. Other occurrences may be a user's text: they stay, and a remark at the end
/// gives the title.
std::string titled_message(const StepTitles& titles, std::string_view text);

/// Adapts the message and the hint. The message of a recipe, module or tool only gets the remark.
Error titled_error(const StepTitles& titles, Error error);
/// The same for a recorded error.
Json titled_error(const StepTitles& titles, Json error);

}  // namespace runbook
