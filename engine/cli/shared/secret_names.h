#pragma once
// Commands that show a run that is not driven here know no secret's value, but its name.

#include <memory>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns a redactor that replaces the run's placeholders with "[secret NAME]".
std::shared_ptr<Redactor> secret_name_redactor(const Project& project, const std::string& run,
                                               const RunState& state);
/// Makes stdout and stderr say "[secret NAME]" from now on where the journal has a placeholder.
/// Values are not masked any more: none is known. Fails as read_secret_file() does.
void show_secret_names(Context& context, const Project& project, const std::string& run,
                       const RunState& state);

}  // namespace runbook
