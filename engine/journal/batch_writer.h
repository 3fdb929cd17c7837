#pragma once
// Commits events to a store in batches: on a thread of its own, or when told to.
//
// The batch is collected in memory while the last one is being written. A commit begins at once
// when it is asked for, else within 5 ms of the first event. The first failure is the last: nothing
// is written after it.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "engine/journal/events/event.h"
#include "engine/store/store.h"

namespace runbook {

class BatchWriter {
 public:
  /// Work with the store between two commits.
  struct Job {
    std::function<void(Store&)> work;
    std::exception_ptr error;  ///< what it threw; null if nothing
  };
  /// The events of one commit. They go back to the caller's thread, which has allocated them:
  /// to free memory on another thread is slow.
  struct Batch {
    Append append;
    std::vector<Event> events;                       ///< those of `append`, as observers get them
    std::chrono::steady_clock::duration duration{};  ///< of the commit
  };
  /// What happened since the last call of take_progress().
  struct Progress {
    std::vector<Batch> batches;              ///< durable, in order
    std::vector<std::shared_ptr<Job>> jobs;  ///< run, or given up after a failure
    std::exception_ptr failure;              ///< null if there was none
  };

  /// Continues the chain that ends at `head`. `after_commit` is called for each event once it is
  /// durable, on the thread that made the commit. `store` must outlive the writer.
  BatchWriter(Store& store, std::string run, Sequence head, const Digest& head_hash,
              std::function<void(Sequence)> after_commit);
  ~BatchWriter();  ///< stop()

  /// Starts the thread. `notify` is called on it whenever there is progress.
  void start(std::function<void()> notify);

  /// Adds the next event in both of its forms, and moves what else it changes out of `effects`
  /// (null: nothing). Waits when the thread is far behind. Throws failure(), if there is one.
  void push(Event&& event, StoredEvent&& stored, Append* effects);
  /// Adds a content that the next commit keeps. After a failure it is dropped without an error.
  void push_blob(std::string content);
  /// Asks for a commit now (thread), or makes it (no thread). Throws nothing: failure() has it.
  void commit();
  /// Runs the job after what is pending is durable: on the thread, or now if there is none. After a
  /// failure it is not run, and its `error` is that failure. take_progress() gives it back.
  void submit(std::shared_ptr<Job> job);
  /// Writes what is pending, runs the jobs and ends the thread. Idempotent. Throws nothing.
  void stop();
  /// Ends all writing with this failure, as if the process had died.
  void fail(std::exception_ptr failure);
  /// Returns the last event that is durable; at first `head`.
  Sequence committed() const { return committed_.load(std::memory_order_acquire); }
  /// Returns true for a millisecond after commit(), unless the last commit took longer than that.
  bool will_commit_soon() const;
  /// Returns the failure that ended the writing; null if there is none.
  std::exception_ptr failure() const;
  /// Returns what happened since the last call.
  Progress take_progress();
  /// Empties a batch of take_progress(), and keeps its room for a later one.
  void reuse(Batch batch);

 private:
  void run();
  bool has_pending() const;
  void look_for_request() const;
  bool wait_for_work(std::unique_lock<std::mutex>& lock);
  void write_pending(std::unique_lock<std::mutex>& lock);
  void write_and_run_jobs(std::unique_lock<std::mutex>& lock);

  Store& store_;
  const std::string run_;
  const std::function<void(Sequence)> after_commit_;
  std::function<void()> notify_;

  // Used by whoever writes.
  Sequence head_;
  Digest head_hash_;

  std::chrono::steady_clock::time_point requested_at_;  ///< used by the caller

  std::atomic<Sequence> committed_;
  std::atomic<bool> requested_ = false;  ///< written under the mutex
  std::atomic<bool> is_quick_ = true;    ///< the last commit was
  mutable std::mutex mutex_;
  // Under the mutex.
  Batch pending_;
  Batch spare_;
  std::vector<std::shared_ptr<Job>> jobs_;
  Progress progress_;
  bool stopping_ = false;
  bool dozing_ = false;  ///< the thread waits without a time limit
  std::exception_ptr failure_;
  std::condition_variable wake_;
  std::condition_variable caught_up_;
  std::thread thread_;
};

}  // namespace runbook
