#pragma once
// A choice at the terminal before a session.

#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_observer.h"

namespace runbook {

/// Lists the choices, and reads one as a session does. Returns its key; 'x' at the end of the
/// input.
char ask_choice(Context& context, std::vector<Prompt::Choice> choices);

}  // namespace runbook
