#pragma once
// Events as JSON lines, for other programs.

#include <string_view>

#include "engine/journal/events/event.h"

namespace runbook {

/// Returns {v, seq, ts, run, type, step, attempt} and the fields of the event: its state as a word,
/// its value as `result` or `error`. Texts and values that are empty are left out, and attempt 0.
/// Throws Error(journal_corrupt) if a value is not JSON.
OrderedJson to_json_line(const Event& event, std::string_view run);

}  // namespace runbook
