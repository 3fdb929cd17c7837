#pragma once
// The list of steps in the question about a correction, for the report, the prompt, `status` and
// the web UI.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/input_changes.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Shortens a long list of changes, and then refers to `status`.
std::string correction_heading(std::string_view changes);

struct CorrectionList {
  /// An outdated or later step, or a loop of such items, which an operator can select.
  struct Entry {
    std::string path;
    bool is_outdated = false;
    bool is_once = false;
    std::vector<std::string> steps{};    ///< it and those inside it
    std::vector<std::string> members{};  ///< `path`, or the steps of that loop that it stands for

    /// Returns "migrate (not idempotent)".
    std::string text(const RunState& state) const;
  };

  /// `paths` has true for the outdated ones.
  CorrectionList(const RunState& state, const std::map<std::string_view, bool>& paths,
                 const std::vector<InputChange>& changes);

  /// Returns a heading and the numbered entries, in at most `rows` lines of 72 columns. Entries
  /// that do not fit in columns are counted.
  std::vector<std::string> lines(const RunState& state, std::size_t rows) const;

  /// Returns the notes, and then `risks`.
  std::vector<std::string> all_notes() const;
  /// Returns whether an answer's list of steps has folded some of the entries into a count.
  bool has_entries_unnamed_in(std::string_view repeated) const;

  std::string risks{};             ///< a sentence about repeating the entries; may be empty
  std::vector<Entry> entries;      ///< in the order of the run
  std::vector<std::string> notes;  ///< sentences about all answers, with the names of steps
};

}  // namespace runbook
