#pragma once
// The pure primitives of modules, for a Lua state without a session.

#include <deque>
#include <filesystem>
#include <string>

#include "engine/io/http/http.h"
#include "engine/io/loop.h"
#include "engine/lua/scheduler.h"
#include "engine/module/module.h"

namespace runbook {

/// It must outlive the Lua state.
class PurePrimitives {
 public:
  PurePrimitives(Loop& loop, const std::filesystem::path& root);

  /// Pushes the primitive, as LoaderHost::push_primitive does. Returns false if it is not pure.
  bool push(lua_State* L, lua::Scheduler& scheduler, const Module& module,
            const Function& function);
  Host& host() { return host_; }

 private:
  struct Primitive {
    lua::Scheduler& scheduler;
    const Function& function;
    std::string name;
  };
  static int compute(lua_State* L);

  Processes processes_;
  HttpClient http_;
  Host host_;
  std::deque<Primitive> primitives_;  ///< closures point to them
};

}  // namespace runbook
