#pragma once
// The Lua of one session: LuaJIT with the JIT off, a memory limit, a watchdog, and only the
// functions that the sandbox has. Loop thread only.

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "engine/base/error.h"

struct lua_State;

namespace runbook::lua {

class Watchdog;
class SourceIndex;

/// Returns the name and version of the LuaJIT that runbook was built with: "LuaJIT 2.1.0-beta3".
std::string version();

struct Limits {
  std::size_t memory = std::size_t{256} << 20;
  std::chrono::milliseconds time{5'000};   ///< of the processor, in Lua that does not wait
  std::chrono::milliseconds grace{2'000};  ///< more, if Lua cannot be stopped: the process ends
};

/// What Lua asks of its host. Each may be empty.
struct Hooks {
  std::function<void(std::string_view line)> print;  ///< receives what print() says
  /// Called on the watchdog's thread before it ends the process: puts the terminal back.
  std::function<void()> before_exit;
  /// Returns the placeholder of a stored {"$secret": name}. Empty: that reads "[secret name]".
  std::function<std::string(std::string_view name)> secret;
  /// Set only in a dry run. Called when the recipe reads a guessed field of an unknown value.
  std::function<void(const std::string& origin)> guess_used;
};

class State {
 public:
  /// Makes a new Lua. Throws Error(out_of_memory).
  explicit State(Limits limits = {}, Hooks hooks = {});
  ~State();
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  /// Returns the main thread of this Lua.
  lua_State* main() const { return L_; }
  /// Returns the State that a thread belongs to.
  static State& of(lua_State* L);
  const Hooks& hooks() const { return hooks_; }

  void set_limits(Limits limits);                    ///< recipe{ limits }; the grace is not changed
  std::size_t memory_used() const { return used_; }  ///< in bytes

  /// While one lives, Lua runs: the watchdog counts, and the memory limit holds. It stands around
  /// lua_resume() and lua_pcall() alone. Outside no allocation fails, so values may be pushed
  /// without protection.
  class Inside {
   public:
    Inside(State& state, lua_State* thread);
    ~Inside();
    Inside(const Inside&) = delete;
    Inside& operator=(const Inside&) = delete;

   private:
    State& state_;
    bool outer_;
  };

  /// Pushes the compiled chunk, and keeps the source to find functions in it. `chunk_name` is
  /// "@recipes/x.lua" for a file of the project, "=name" for our own Lua. Throws
  /// Error(recipe_syntax) "file:line: text", and Error(out_of_memory).
  void compile(lua_State* L, std::string_view source, const std::string& chunk_name);
  /// Calls the function that lies under `arguments` values, and leaves `results` values in their
  /// place. Throws what it raises, as failure() returns it. REQUIRES: the function does not wait.
  void call(lua_State* L, int arguments, int results);
  /// Returns why a thread has failed: the error value on top of it, which stays there; the
  /// watchdog; the memory limit. A text gets its traceback, file and line, if known, in the detail.
  Error failure(lua_State* thread);

  /// Decides whether the project's Lua reads null fields as nil (nulls.h) or as `data.null`.
  void hide_null_fields(bool hide) { hides_null_fields_ = hide; }
  bool hides_null_fields() const { return hides_null_fields_; }

  /// Pops the value on top of main() and makes it the readable global `name`.
  void set_global(const char* name);
  SourceIndex& sources() { return *sources_; }

 private:
  Error failure(lua_State* thread, int status);
  std::string full_text(const std::string& text) const;
  void pace_collector();
  static void* allocate(void* self, void* block, std::size_t old_size, std::size_t new_size);

  Hooks hooks_;
  std::size_t used_ = 0;
  std::size_t memory_limit_;
  std::chrono::milliseconds time_;
  bool inside_ = false;
  bool hides_null_fields_ = false;
  lua_State* running_ = nullptr;  ///< the thread that was resumed, while inside
  std::string refused_at_;        ///< "file:line" of the last failed allocation
  bool refused_ = false;          ///< an allocation failed and nothing was collected since
  bool tight_ = false;            ///< near the memory limit
  lua_State* L_ = nullptr;
  std::unique_ptr<SourceIndex> sources_;
  std::unique_ptr<Watchdog> watchdog_;
};

}  // namespace runbook::lua
