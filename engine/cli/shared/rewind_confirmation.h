#pragma once
// Shows what `rewind` and `resume --from` discard and repeat, before they do so.

#include <cstdint>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Lists the steps, files, calls and open requests that the rewind affects.
std::string rewind_plan_text(const RunState& state, const std::string& run,
                             const event::RunRewound& rewound);

/// Throws Error unless the run can be rewound to `options.from`, and has reached that step.
void check_from_step(const RunState& state, const RunOptions& options);

/// A step that the operator has chosen at a prompt is not covered by --yes.
enum class FromSource : std::uint8_t { flag, prompt };

/// Makes that check, prints the list and asks. Returns false if the operator declines. Holds the
/// run for its session.
bool confirm_from_step(Context& context, Store& store, const RunOptions& options,
                       FromSource source = FromSource::flag);

}  // namespace runbook
