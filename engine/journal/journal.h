#pragma once
// The journal of a run while it is driven: it appends events in memory, applies them to the run's
// state, and writes them to the store on a thread of its own. All functions are for the loop's
// thread.
//
// Events are committed when somebody awaits durable(), at flush(), which Loop::on_idle() is to
// call, and within 5 ms of the first. While one commit is written, the next one collects. A write
// that fails is the last one: from then on append(), put_blob(), durable() and on_store() throw its
// error, mostly Error(Code::journal_unwritable).

#include <functional>
#include <memory>
#include <string>

#include "engine/base/error.h"
#include "engine/io/loop.h"
#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

class ProtectedValues;

/// Where tests cut the power. `after_commit` is called on the writer's thread.
struct JournalHooks {
  std::function<void(Sequence)> before_append, after_append, after_commit;
  /// Each event is a batch of its own, so that a cut may fall between any two (on_loop only).
  bool commit_each = false;
};

class Journal {
 public:
  /// on_loop: commits are written by the caller, for tests with memory stores.
  enum class Writer { thread, on_loop };
  /// Reads the run; throws as load_run() does. `loop` and `store` must outlive this, and nobody
  /// else may use `store`. REQUIRES: the caller has the run's lock.
  Journal(Loop& loop, Store& store, std::string run, Writer writer, JournalHooks hooks = {},
          std::shared_ptr<ProtectedValues> values = nullptr);
  ~Journal();  ///< close(), but throws nothing

  const RunState& state() const;
  const std::string& run() const;
  /// Returns Store::shared(). Only its thread-safe functions may be used outside of on_store().
  const SharedStore* shared_store() const;
  /// Returns the values that are kept out of the stored events (protected_event.h), or null.
  ProtectedValues* protected_values() const;
  /// Returns the data with placeholders for those values.
  Json protect(Json data);

  /// Adds an event and returns its sequence. It is applied to the state, and not durable yet.
  /// Throws as apply() does, and then adds nothing. REQUIRES: close() was not called.
  Sequence append(Payload payload, std::string step = {}, std::uint32_t attempt = 0);
  /// Keeps the content with the next commit, so that no later event is durable without it. Returns
  /// its sha256 in hex. If no event follows, durable() does not wait for it.
  std::string put_blob(std::string content);
  /// Waits until everything appended so far is durable and, in a shared store, until this process
  /// has a valid lease. A side effect may start when this returns.
  Task<void> durable();
  /// Returns whether everything appended so far is on the disk.
  bool is_durable() const;
  /// Asks for a commit of what is pending. Keeps the loop awake for a moment if that is awaited.
  /// Throws nothing.
  void flush();
  /// Runs `work` with the store, on the writer's thread, once everything appended so far is
  /// durable, and rethrows what it throws.
  Task<void> on_store(std::function<void(Store&)> work);

  /// Calls `observer` for every event from now on, in their order, once it is durable.
  void observe(std::function<void(const Event&)> observer);
  /// Calls `handler`, in place of the one before, once, when a write fails.
  void on_failure(std::function<void(const Error&)> handler);
  /// Makes everything durable and ends the writer, once. Throws as durable() does.
  void close();

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace runbook
