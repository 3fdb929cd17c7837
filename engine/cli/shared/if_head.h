#pragma once
// The option --if-head, which makes a command conditional on the state that its user has seen.

#include "engine/cli/shared/command.h"
#include "engine/store/store.h"

namespace runbook {

inline constexpr CommandParameter kIfHeadParameter{
    .name = "--if-head",
    .value = "NUMBER",
    .help =
        "do nothing, and exit 12, if the run has changed in a relevant way since this journal "
        "event",
    .is_hidden = true};

/// Returns 0 without the option. Throws Error(usage).
Sequence if_head_argument(const Arguments& arguments);

}  // namespace runbook
