#pragma once
// A step that --rerun repeats may rewrite a file that a later, kept step has read. That is a
// changed file like any other, so it must be found before the next step uses the kept work.

#include "engine/step/session.h"

namespace runbook {

/// Has the files compared after each repeated step or loop, if finished steps follow one.
void watch_rerun_outputs(Session& session);
/// Compares them at the end of the recipe, in case no step has followed. Throws SessionStop.
void check_last_rerun_outputs(Session& session);

}  // namespace runbook
