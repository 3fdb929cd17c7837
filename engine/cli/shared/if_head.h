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

/// Returns the last event that a command may find when it locks the run: that of --if-head, or at a
/// terminal the present one, because an answer covers only the state that its question has shown.
/// Returns 0 if any event is acceptable.
Sequence expected_head(const Arguments& arguments, const RunRow& row);

}  // namespace runbook
