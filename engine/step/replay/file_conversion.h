#pragma once
// Recognizes a command whose stdout_file depends only on local files, such as `gunzip -c dump.gz`.
// Any other command may read a database, which runbook cannot compare.

#include <string>

#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns the present stamp of the call's source files and its stdout_file. Returns an empty
/// string for any other call, and if a file cannot be read.
std::string conversion_stamp(const AttemptReplay& attempt, const MadeCall& call);
/// Returns whether the traced call has recorded such a stamp.
inline bool is_conversion(const replay::TracedCall& call) {
  return call.target.empty() && !call.end.target_stamp.empty();
}
/// Returns the latest execution of the call if its files are as it left them; otherwise null.
const replay::TracedCall* find_unchanged_conversion(const AttemptReplay& attempt,
                                                    const MadeCall& call,
                                                    const replay::EarlierCall* identical);

}  // namespace runbook
