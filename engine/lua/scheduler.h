#pragma once
// Runs functions of the recipe as Lua coroutines, and lets them wait for C++ coroutines. Nothing
// else calls lua_resume().
//
// A C function that has to wait ends in `return scheduler.await(L, operation)`. The Lua coroutine
// yields, run() awaits the operation, and resumes Lua with what that returned. If the operation is
// cancelled it throws through run(), and the Lua coroutine is dropped: no pcall of the recipe sees
// it.

#include <functional>
#include <vector>

#include "engine/io/loop.h"
#include "engine/lua/ref.h"
#include "engine/step/scope.h"

struct lua_State;

namespace runbook {
class SecretVault;
struct Error;
}  // namespace runbook

namespace runbook::lua {

class State;

class Scheduler {
 public:
  /// Lets `vault` replace the values of secrets in every error, since Lua must not have them. Null
  /// where there are none yet. Both must outlive it.
  Scheduler(State& state, const SecretVault* vault);

  /// Pushes values and returns how many.
  using Push = std::function<int(lua_State* L)>;
  /// What a C function waits for. It runs in the scope of the caller, and returns the results of
  /// the C function; an empty Push for none.
  using Operation = std::function<Task<Push>(Scope& scope)>;
  /// Reads `count` values from the top of the stack.
  using Take = std::function<void(lua_State* L, int count)>;

  /// Runs `function` in a coroutine of its own until it returns, and gives its results to `take`.
  /// Both `arguments` and `take` may be empty. Throws Error for an error of Lua, and what its
  /// operations throw: Cancelled, SessionStop and the others of unwind.h.
  Task<void> run(Ref function, Scope& scope, Push arguments, Take take);

  /// Ends a C function that waits: `return await(L, operation)`. Lua gets (true, results…) or
  /// (false, error); make_raising() turns the second into an error. Where Lua cannot yield, the
  /// operation does not run, and the error is cannot_wait_here.
  int await(lua_State* L, Operation operation);

  /// Ends a C function that need not wait, with the same results: `work` pushes them and returns
  /// how many, or throws Error.
  int at_once(lua_State* L, const std::function<int(lua_State*)>& work);

  /// Replaces the C function on top of the stack, which ends in one of these, by a function that
  /// returns its results and raises its error.
  void make_raising(lua_State* L);

  /// Returns the scope of the code that is running. REQUIRES: called by Lua.
  Scope& scope() { return *current_; }
  /// Returns the same, or null if no Lua code is running.
  const Scope* running_scope() const { return current_; }
  State& state() { return state_; }

 private:
  Ref take_thread();
  int resume(lua_State* L, int arguments, Scope& scope);

  void push_concealed(lua_State* L, Error error) const;

  State& state_;
  const SecretVault* vault_;
  Scope* current_ = nullptr;
  Operation pending_;
  Ref raising_;
  std::vector<Ref> idle_threads_;  ///< Lua threads whose function has returned
};

}  // namespace runbook::lua
