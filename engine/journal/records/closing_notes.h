#pragma once
// The notes about files and secrets that a session prints with its last lines.

#include <string>
#include <vector>

#include "engine/base/text/shown_text.h"
#include "engine/journal/records/record.h"

namespace runbook {

/// The key is the number of the session.
inline constexpr records::RunRecord<std::vector<std::string>> kClosingNotes{"later sources",
                                                                            "closing notes "};

/// Returns the lines of the latest session.
inline std::string closing_note_lines(const RunState& state) {
  const auto notes = kClosingNotes.find(state, std::to_string(state.sessions));
  std::string lines;
  for (const std::string& note : notes.value_or(std::vector<std::string>())) {
    lines += "note: " + plain_text(note) + "\n";
  }
  return lines;
}

}  // namespace runbook
