#include "engine/io/loop.h"

#include <algorithm>
#include <exception>
#include <list>
#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include "engine/io/passing_clock.h"
#include "engine/io/simulated_clock.h"

namespace runbook {

namespace asio = boost::asio;

namespace {
constexpr std::size_t kPoolThreads = 2;

/// A coroutine that waits for time.
struct Sleeper {
  asio::steady_timer timer;
  std::chrono::steady_clock::time_point due;
  bool is_roused = false;  ///< time was passed over: it looks at the clock again
};

/// In a list for as long as it lives.
template <typename T>
class Listed {
 public:
  Listed(std::list<T*>& list, T* item) : list_(list), place_(list.insert(list.end(), item)) {}
  ~Listed() { list_.erase(place_); }
  Listed(const Listed&) = delete;
  Listed& operator=(const Listed&) = delete;

 private:
  std::list<T*>& list_;
  typename std::list<T*>::iterator place_;
};

}  // namespace

struct Loop::Impl {
  explicit Impl(Clock& the_clock)
      : clock(the_clock),
        passing(dynamic_cast<PassingClock*>(&the_clock)),
        simulated(dynamic_cast<SimulatedClock*>(&the_clock)) {}

  Clock& clock;
  PassingClock* passing;      // null but in tested runs
  SimulatedClock* simulated;  // null except in unit tests
  std::list<Sleeper*> sleepers;
  // Only the thread in run() executes handlers; the pool and the journal thread post.
  asio::io_context context{1};
  std::optional<asio::thread_pool> pool;  // started on first use
  std::function<void()> idle;
  bool stopping = false;
  std::exception_ptr failure;  // the first that left a coroutine

  void rethrow() {
    if (failure) {
      std::rethrow_exception(std::exchange(failure, nullptr));
    }
  }

  // Runs a handler that is ready, or else ends the next sleep. False if there is no simulated
  // sleep.
  bool simulate_time() {
    if (simulated == nullptr || sleepers.empty()) {
      return false;
    }
    if (context.poll_one() == 0) {
      Sleeper& next = **std::ranges::min_element(sleepers, {}, &Sleeper::due);
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(next.due - clock.steady());
      simulated->advance(std::max(left, {}));
      next.timer.cancel();
    }
    return true;
  }

  // Goes on to when the first sleeper is due, if nothing else happens. True if something did.
  bool pass_time() {
    constexpr std::chrono::milliseconds kMoment{1};  // what is about to happen comes first
    if (passing == nullptr || !passing->may_pass() || sleepers.empty()) {
      return false;
    }
    if (context.run_one_for(kMoment) != 0) {
      return true;
    }
    const auto first = std::ranges::min_element(sleepers, {}, &Sleeper::due);
    passing->pass(std::max((*first)->due - clock.steady(), {}));
    for (Sleeper* sleeper : sleepers) {
      sleeper->is_roused = true;
      sleeper->timer.cancel();
    }
    return true;
  }
};

Loop::Loop(Clock& clock) : impl_(std::make_unique<Impl>(clock)) {}

Loop::~Loop() {
  if (impl_->pool) {
    impl_->pool->join();
  }
}

asio::io_context& Loop::context() {
  return impl_->context;
}

Clock& Loop::clock() {
  return impl_->clock;
}

void Loop::spawn(Task<void> task) {
  asio::co_spawn(impl_->context, std::move(task), [this](const std::exception_ptr& failure) {
    // Kept, not thrown: what leaves two coroutines within one turn would reach run() as Asio's
    // multiple_exceptions, which nobody expects.
    if (failure && !impl_->failure) {
      impl_->failure = failure;
      impl_->context.stop();
    }
  });
}

void Loop::run() {
  impl_->stopping = false;
  impl_->context.restart();
  while (!impl_->stopping) {
    impl_->context.poll();
    impl_->rethrow();
    if (impl_->idle && !impl_->stopping) {
      impl_->idle();
    }
    if (impl_->stopping) {
      return;
    }
    // Having run out of work stops the context; the hook may have brought some.
    if (impl_->context.stopped()) {
      impl_->context.restart();
    }
    const bool ran = impl_->simulate_time() || impl_->pass_time() || impl_->context.run_one() != 0;
    impl_->rethrow();
    if (!ran) {
      return;
    }
  }
}

void Loop::stop() {
  impl_->stopping = true;
  impl_->context.stop();
}

void Loop::on_idle(std::function<void()> hook) {
  impl_->idle = std::move(hook);
}

Task<void> Loop::sleep(std::chrono::milliseconds duration, CancelPtr cancel) {
  if (cancel && cancel->requested()) {
    throw Cancelled(cancel->reason());
  }
  Sleeper sleeper{asio::steady_timer(impl_->context, duration), impl_->clock.steady() + duration};
  if (impl_->simulated != nullptr) {
    sleeper.timer.expires_at(asio::steady_timer::time_point::max());
  }
  const Listed listed(impl_->sleepers, &sleeper);
  Cancel::Registration registration;
  if (cancel) {
    registration = cancel->on_change([&sleeper] { sleeper.timer.cancel(); });
  }
  for (bool is_over = false; !is_over;) {
    boost::system::error_code ignored;  // cancelled or not is asked of the node below
    co_await sleeper.timer.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
    if (cancel && cancel->requested()) {
      throw Cancelled(cancel->reason());
    }
    const auto left = sleeper.due - impl_->clock.steady();
    is_over = !std::exchange(sleeper.is_roused, false) || left.count() <= 0;
    sleeper.timer.expires_after(left);
  }
}

Task<void> Loop::blocking(std::function<void()> work) {
  if (impl_->simulated != nullptr) {
    co_await sleep({}, nullptr);  // other coroutines run first, as they would with the pool
    work();
    co_return;
  }
  if (!impl_->pool) {
    impl_->pool.emplace(kPoolThreads);
  }
  auto start = [this](auto handler, std::function<void()> job) {
    asio::post(*impl_->pool, [this, handler = std::move(handler), job = std::move(job),
                              guard = asio::make_work_guard(impl_->context)]() mutable {
      std::exception_ptr failure;
      try {
        job();
      } catch (...) {  // handed to the waiting coroutine, which rethrows it
        failure = std::current_exception();
      }
      asio::post(impl_->context, [handler = std::move(handler), failure]() mutable {
        std::move(handler)(failure);
      });
    });
  };
  co_await asio::async_initiate<const asio::use_awaitable_t<>, void(std::exception_ptr)>(
      std::move(start), asio::use_awaitable, std::move(work));
}

struct Latch::Impl {
  struct Waiter {
    asio::steady_timer timer;  // never expires: cancelling it resumes the coroutine
    bool opened = false;
  };

  explicit Impl(asio::io_context& the_context) : context(the_context) {}

  asio::io_context& context;
  bool open = false;
  std::list<Waiter*> waiters;  // each lives in its coroutine's frame and unlinks itself
};

Latch::Latch(Loop& loop) : impl_(std::make_shared<Impl>(loop.context())) {}
Latch::~Latch() = default;

void Latch::open() {
  impl_->open = true;
  for (Impl::Waiter* waiter : impl_->waiters) {
    waiter->opened = true;
    waiter->timer.cancel();
  }
}

void Latch::close() {
  impl_->open = false;
}

bool Latch::is_open() const {
  return impl_->open;
}

Task<void> Latch::wait(CancelPtr cancel) {
  const std::shared_ptr<Impl> impl = impl_;
  if (cancel && cancel->requested()) {
    throw Cancelled(cancel->reason());
  }
  if (impl->open) {
    co_return;
  }
  Impl::Waiter waiter{asio::steady_timer(impl->context, asio::steady_timer::time_point::max())};
  const Listed listed(impl->waiters, &waiter);
  Cancel::Registration registration;
  if (cancel) {
    registration = cancel->on_change([&waiter] { waiter.timer.cancel(); });
  }
  boost::system::error_code ignored;  // why it ended is asked of the waiter below
  co_await waiter.timer.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  // If both happened in one turn, it was opened: who did that may have handed something over.
  if (!waiter.opened) {
    throw Cancelled(cancel->reason());
  }
}

}  // namespace runbook
