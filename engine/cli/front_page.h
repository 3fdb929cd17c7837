#pragma once
// What `runbook` says when nothing was typed: how to begin, what is unfinished, what can be run.

#include "engine/cli/shared/command.h"

namespace runbook {

/// Prints the page, and returns 0. If there are neither unfinished runs nor recipes, it says on
/// stderr how to begin, and returns 2. Fails as open_store() does.
int front_page(Context& context);

}  // namespace runbook
