#pragma once
// Lists the work that a rewind, --rerun or --restart repeats, and asks for the confirmation of
// --rerun.

#include <string>
#include <string_view>
#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/journal/repeated_work.h"

namespace runbook {

/// Returns a list of the work that will be repeated, and of the calls that will be skipped because
/// what they create exists.
/// `consequence` ends each heading.
std::string repeated_calls(const RunState& state, const Repetitions& repetitions,
                           std::string_view consequence);

/// Like repeated_calls(), for a rewind or --rerun, which does not repeat an open payment.
std::string repeated_in_run(const RunState& state, Repetitions repetitions);

/// Returns a list of the skips and marks that a rerun of these steps, or with `rewinds` a rewind,
/// discards or keeps.
std::string decision_lines(const RunState& state, const std::vector<std::string>& steps,
                           bool rewinds);

/// Returns both lists for a --rerun of these steps, and warns of open requests. Throws
/// Error(step_not_found).
std::string repeated_by_reruns(const Context& context, const RunState& state,
                               const std::vector<std::string>& steps);

/// Prints that text on stderr, and asks if something in it needs a confirmation. Returns false for
/// a no. Throws as check_reruns() does, and Error(step_not_found).
bool confirm_reruns(Context& context, const RunState& state, const std::string& run,
                    const std::vector<std::string>& steps);

/// Returns the text as lines, which break between words at a terminal.
std::string screen_paragraph(const Context& context, std::string_view text);
/// Returns one of RepetitionRisks::reasons as a paragraph; nothing for an empty one.
std::string caution_line(const Context& context, const std::string& reason);

}  // namespace runbook
