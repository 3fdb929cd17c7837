#pragma once
// Connects a step's trace file to the journal, whose record "trace" names it. A rewind or --rerun
// forgets that record, and a rename moves it.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/kinds.h"
#include "engine/step/replay/rules/earlier_calls.h"
#include "engine/step/replay/rules/trace_file.h"
#include "engine/step/replay/rules/values.h"
#include "engine/step/session.h"

namespace runbook {

class StoredTrace {
 public:
  /// Both must outlive this. In a dry run, and while only replaying, nothing is written.
  StoredTrace(Session& session, const Attempt& attempt);

  /// Returns the step's trace, and continues it; an empty one if the journal names none. Throws
  /// Error if it cannot be read, and then begins a new one.
  replay::Trace load();
  /// Does the same for a trace that the journal no longer names.
  replay::Trace load(const records::TraceRecord& record);
  bool exists() const { return file_.has_value(); }

  void add(Json record) { unwritten_.push_back(std::move(record)); }
  /// Writes the added records, without waiting for the disk. A failure is left for save().
  void write();
  /// Makes the added records durable; in a shared store, with the next commit. Throws SessionStop.
  Task<void> save();
  /// Deletes the file once the journal is durable.
  Task<void> remove();

  /// Returns false in a shared store without a team key, where other users can read the file.
  bool is_private() const { return record_.protection != records::TraceProtection::hashed; }
  /// Returns a hash that the file may hold. It does not depend on the location of the project.
  std::string hash_of(const Json& value, replay::Fields fields = replay::Fields::all) const;

 private:
  void open_file();
  void append();

  Session& session_;
  const Attempt& attempt_;
  records::TraceRecord record_;
  std::optional<replay::TraceFile> file_;
  std::vector<Json> unwritten_;
  std::size_t synced_files_ = 0;
};

/// Returns the journal's record of a call in the trace of this step; null if it has none. Of
/// several records, prefers one that has not failed.
const CallState* once_call_of(const RunState& state, const std::string& step,
                              const replay::TracedCall& call);
/// Returns the status of such a call, which a probe or an operator may have settled since.
replay::CallStatus status_of(const RunState& state, const std::string& step,
                             const replay::TracedCall& call);
/// Returns the finality of each call in the trace of this step.
std::vector<replay::Finality> finality_of(const RunState& state, const std::string& step,
                                          const replay::Trace& trace);
/// Deletes the traces that neither a new attempt nor an undo can need.
Task<void> remove_unneeded_traces(Session& session);

}  // namespace runbook
