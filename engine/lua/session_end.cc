#include "engine/lua/session_end.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <lua.hpp>

#include "engine/lua/scheduler.h"
#include "engine/lua/state.h"

namespace runbook::lua {

namespace {

constexpr int kCallbacksAtOnce = 32;

struct CallbackQueue {
  explicit CallbackQueue(Loop& loop) : done(loop) {}

  std::vector<Ref> callbacks;
  std::size_t next = 0;
  int workers = 0;
  Latch done;
};

Task<void> run_queued_callbacks(Scheduler& scheduler, CallbackQueue& queue) {
  // The session's own cancellation node has fired if it ends to wait for a person.
  Attempt attempt;
  Scope scope{.path = {}, .attempt = &attempt, .cancel = Cancel::root(), .mode = Mode::look};
  while (queue.next < queue.callbacks.size()) {
    Ref callback = std::move(queue.callbacks[queue.next++]);
    co_await scheduler.run(std::move(callback), scope, {}, {});
  }
  if (--queue.workers == 0) {
    queue.done.open();
  }
}

}  // namespace

Task<void> run_session_end_callbacks(Loop& loop, Scheduler& scheduler) {
  lua_State* L = scheduler.state().main();
  CallbackQueue queue(loop);
  lua_getfield(L, LUA_REGISTRYINDEX, kSessionEndCallbacks);
  const int count = static_cast<int>(lua_objlen(L, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L, -1, index);
    queue.callbacks.emplace_back(L, L, -1);
    lua_pop(L, 1);
  }
  lua_pop(L, 1);

  if (count == 0) {
    co_return;
  }
  queue.workers = std::min(count, kCallbacksAtOnce);
  for (int left = queue.workers; left > 0; --left) {
    loop.spawn(run_queued_callbacks(scheduler, queue));
  }
  co_await queue.done.wait(nullptr);
}

}  // namespace runbook::lua
