#pragma once
// Which steps wait, so that a person's word ends the wait, and whether all that runs waits for
// people. Also the timeouts of steps, which are suspended while --step prompts.

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/io/cancel.h"
#include "engine/io/loop.h"
#include "engine/step/deadline.h"

namespace runbook {

/// Held by shared pointers, because a coroutine that is dropped with the loop outlives the session.
/// Loop thread only.
class WaitingSteps {
 public:
  /// While one lives, wake(path) cancels `node`.
  class Wait {
   public:
    Wait(std::shared_ptr<WaitingSteps> steps, const std::string& path, CancelPtr node);
    ~Wait();
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

   private:
    std::shared_ptr<WaitingSteps> steps_;
    std::multimap<std::string, CancelPtr>::iterator position_;
  };
  /// While one lives, one thread of the recipe waits for a person.
  class PersonWait {
   public:
    explicit PersonWait(std::shared_ptr<WaitingSteps> steps) : steps_(std::move(steps)) {
      ++steps_->for_people_;
    }
    ~PersonWait() { --steps_->for_people_; }
    PersonWait(const PersonWait&) = delete;
    PersonWait& operator=(const PersonWait&) = delete;

   private:
    std::shared_ptr<WaitingSteps> steps_;
  };

  /// The `timeout` of an attempt: a Deadline for `node` that does not count the time of a Pause.
  class Timeout {
   public:
    Timeout(std::shared_ptr<WaitingSteps> steps, Loop& loop, const std::string& path,
            std::chrono::milliseconds limit, CancelPtr node);
    ~Timeout();
    Timeout(const Timeout&) = delete;
    Timeout& operator=(const Timeout&) = delete;
    /// Returns true once it has cancelled the node.
    bool passed() const { return deadline_ && deadline_->passed(); }
    void suspend();
    /// Continues when each suspend() has had its resume().
    void resume();

   private:
    std::shared_ptr<WaitingSteps> steps_;
    std::multimap<std::string, Timeout*>::iterator position_;
    Loop& loop_;
    CancelPtr node_;
    std::chrono::milliseconds left_;  ///< at `since_`
    std::chrono::steady_clock::time_point since_;
    int suspensions_ = 0;
    std::optional<Deadline> deadline_;
  };
  /// Suspends the timeouts of a step and of the steps that contain it, until end().
  /// REQUIRES: none of them begins or ends an attempt meanwhile.
  class Pause {
   public:
    Pause(const WaitingSteps& steps, const std::string& path);
    /// Resumes the timeouts. The destructor does not do this, because a coroutine that is
    /// destroyed with the event loop must not start timers.
    void end();

   private:
    std::vector<Timeout*> suspended_;
  };

  /// Lets go on what waits at this step, because a person has answered, marked or skipped it. A
  /// step that waits (a question, wait_until, sleep, between two attempts) takes what is recorded
  /// as its end. REQUIRES: that is in the journal, and the step is not acting.
  void wake(const std::string& path);
  /// Returns true if something runs and all of it waits for people.
  bool all_wait_for_people() const { return for_people_ > 0 && for_people_ == threads_; }

  /// The recipe has one thread; a fan-out has one for each of its workers, and none for itself.
  void begin_threads(std::size_t more) { threads_ += more; }
  void end_thread() { --threads_; }

 private:
  std::multimap<std::string, CancelPtr> waits_;    ///< by step
  std::multimap<std::string, Timeout*> timeouts_;  ///< by step
  std::size_t threads_ = 1;
  std::size_t for_people_ = 0;
};

}  // namespace runbook
