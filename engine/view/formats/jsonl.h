#pragma once
// Writes one event a line as JSON to stdout, and nothing else there.

#include "engine/view/view.h"

namespace runbook {

/// Returns such a view.
std::unique_ptr<View> make_jsonl_view(ViewOutput output);

}  // namespace runbook
