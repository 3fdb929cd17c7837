#pragma once
// Cancellation: a tree of nodes. Whoever waits does so under a node, and to cancel a node cancels
// all that is under it. For the loop's thread only.

#include <functional>
#include <list>
#include <memory>

#include <boost/intrusive/list.hpp>

namespace runbook {

enum class CancelReason {
  timeout,  ///< its own deadline passed: INT, grace, TERM, grace, KILL
  sibling,  ///< another item of its each/parallel failed: likewise
  stop,     ///< the session is being stopped: signals follow StopLevel, each Ctrl-C raises it
};

/// How hard a CancelReason::stop is: children get SIGINT, SIGTERM, SIGKILL; at `none` they run on.
enum class StopLevel { none = 0, interrupt = 1, terminate = 2, kill = 3 };

/// A node of the tree. Each keeps those above it alive.
class Cancel : public std::enable_shared_from_this<Cancel>,
               public boost::intrusive::list_base_hook<> {
  struct Key {};  ///< only root() and child() can make a node

 public:
  Cancel(Key /*key*/, std::shared_ptr<Cancel> parent) : parent_(std::move(parent)) {}
  /// Returns a node that nothing is above.
  static std::shared_ptr<Cancel> root() { return std::make_shared<Cancel>(Key(), nullptr); }
  ~Cancel();
  Cancel(const Cancel&) = delete;
  Cancel& operator=(const Cancel&) = delete;
  /// Returns a new node under this one. It is cancelled already if this one is.
  std::shared_ptr<Cancel> child();

  /// Cancels this node and all under it. Later calls can only raise the level; the first reason
  /// stays.
  void request(CancelReason reason, StopLevel level = StopLevel::none);
  bool requested() const { return requested_; }
  CancelReason reason() const { return reason_; }  ///< REQUIRES: requested()
  StopLevel level() const { return level_; }

  /// Lives as long as on_change() is to call its function.
  class Registration {
   public:
    Registration() = default;
    Registration(Registration&& other) noexcept { *this = std::move(other); }
    Registration& operator=(Registration&& other) noexcept;
    Registration(const Registration&) = delete;
    Registration& operator=(const Registration&) = delete;
    ~Registration() { reset(); }
    /// Ends the registration now.
    void reset();

   private:
    friend class Cancel;
    std::weak_ptr<Cancel> node_;
    std::list<std::function<void()>>::iterator position_;
  };
  /// Calls `fn` whenever this node is cancelled or its level rises; at once if it is cancelled
  /// already. `fn` is called from inside request(): it must not throw, nor resume a coroutine.
  [[nodiscard]] Registration on_change(std::function<void()> fn);

 private:
  void notify();

  const std::shared_ptr<Cancel> parent_;  ///< null for a root; kept alive by what lies under it
  bool requested_ = false;
  CancelReason reason_ = CancelReason::stop;
  StopLevel level_ = StopLevel::none;
  std::list<std::function<void()>> callbacks_;
  int notifying_ = 0;  ///< depth of notify(): meanwhile callbacks are emptied, not erased
  boost::intrusive::list<Cancel> children_;  ///< each removes itself
};

using CancelPtr = std::shared_ptr<Cancel>;  ///< null only where a comment allows it

/// Thrown by what ended because its node was cancelled. It is no Error, so that no pcall of a
/// recipe catches it.
struct Cancelled : std::exception {
  CancelReason reason;
  explicit Cancelled(CancelReason why) : reason(why) {}
  const char* what() const noexcept override { return "cancelled"; }
};

}  // namespace runbook
