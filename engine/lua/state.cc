#include "engine/lua/state.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <exception>
#include <memory>
#include <utility>

#include <luajit-2.1/lua.hpp>
#include <luajit-2.1/luajit.h>

#include "engine/base/duration.h"
#include "engine/base/parse_budget.h"
#include "engine/lua/bigint.h"
#include "engine/lua/call_hints.h"
#include "engine/lua/error_value.h"
#include "engine/lua/lazy.h"
#include "engine/lua/luajit_allocator.h"
#include "engine/lua/nulls.h"
#include "engine/lua/output_text.h"
#include "engine/lua/parsed_value.h"
#include "engine/lua/registry.h"
#include "engine/lua/sandbox.h"
#include "engine/lua/source.h"
#include "engine/lua/syntax_hints.h"
#include "engine/lua/value_hints.h"
#include "engine/lua/values.h"
#include "engine/lua/watchdog.h"

namespace runbook::lua {
namespace {

/// Most of what is allocated before this is the standard library, which stays alive.
constexpr std::size_t kBytesBeforeCollection = std::size_t{256} << 10U;

/// The user data of State::allocate(). It lives as long as the lua_State.
struct LuaHeap {
  explicit LuaHeap(State& owner) : state(owner) {}
  State& state;
  LuaJitAllocator blocks;
  bool is_collector_stopped = false;
  bool is_parsing = false;  ///< in push_parsed_value()
  std::size_t exceeded_limit = 0;
};

LuaHeap* lua_heap_of(lua_State* L) {
  void* heap = nullptr;
  lua_getallocf(L, &heap);
  return static_cast<LuaHeap*>(heap);
}

/// An error that is known to have happened at `place`, "file:line" or empty.
Error failure_at(const std::string& place, Code code, const std::string& text) {
  Error error(code, place.empty() ? text : fmt::format("{}: {}", place, text));
  error.set_position(place);
  return error.with_effect(EffectDone::none);
}

struct LuaPlace {
  std::string file;
  int line = 0;
  std::size_t length = 0;  ///< of "file:line: " in the text
};

/// The place a message of Lua's begins with.
LuaPlace place_in(const std::string& text) {
  const std::size_t line_end = text.find('\n');
  for (std::size_t colon = text.find(':'); colon != std::string::npos && colon < line_end;
       colon = text.find(':', colon + 1)) {
    std::size_t end = colon + 1;
    while (end < text.size() && text[end] >= '0' && text[end] <= '9') {
      ++end;
    }
    if (end > colon + 1 && end - colon < 9 && text.compare(end, 2, ": ") == 0) {
      return {text.substr(0, colon), std::stoi(text.substr(colon + 1)), end + 2};
    }
  }
  return {};
}

/// Written on the main stack: the thread's own may be full.
std::string traceback_of(lua_State* main, lua_State* thread) {
  luaL_traceback(main, thread, nullptr, 0);
  std::string text = text_at(main, -1);
  lua_pop(main, 1);
  return text;
}

struct ParsedValue {
  const std::function<void()>& push;
  std::exception_ptr failure{};
};

int push_parsed_value_protected(lua_State* L) {
  auto& value = *static_cast<ParsedValue*>(lua_touserdata(L, 1));
  lua_settop(L, 0);
  try {
    value.push();
  } catch (const std::exception&) {  // never (...): that would catch Lua's own errors
    value.failure = std::current_exception();
    return 0;
  }
  return std::min(lua_gettop(L), 1);
}

}  // namespace

// Parsing leaves no garbage, so collections would only mark the growing value again and again. If
// the text is large in relation to the heap, one collection in advance replaces them.
bool push_parsed_value(lua_State* L, std::size_t text_size, std::string_view what,
                       const std::function<void()>& push) {
  LuaHeap& heap = *lua_heap_of(L);
  const bool is_large = text_size > std::max(heap.state.memory_used() / 8, kBytesBeforeCollection);
  ParsedValue value{push};
  const int top = lua_gettop(L);
  lua_pushcfunction(L, push_parsed_value_protected);
  lua_pushlightuserdata(L, &value);
  if (is_large) {
    lua_gc(L, LUA_GCCOLLECT, 0);
    lua_gc(L, LUA_GCSTOP, 0);
    heap.is_collector_stopped = false;  // or allocate() would restart it
  }
  heap.is_parsing = true;
  const int status = lua_pcall(L, 1, LUA_MULTRET, 0);
  heap.is_parsing = false;
  if (status == 0 && lua_gettop(L) > top) {
    if (is_large) {
      lua_gc(L, LUA_GCRESTART, -1);  // as if a collection had just ended
    }
    return true;
  }
  const std::string problem = status == 0 ? "" : text_at(L, -1);
  lua_settop(L, top);
  if (is_large || status != 0) {
    lua_gc(L, LUA_GCCOLLECT, 0);  // also restarts the collector
  }
  if (value.failure) {
    std::rethrow_exception(value.failure);
  }
  if (status == LUA_ERRMEM && heap.exceeded_limit > 0) {
    refuse_parsed_size(what, std::exchange(heap.exceeded_limit, 0));
  }
  if (status != 0) {
    refuse(status == LUA_ERRMEM ? Code::out_of_memory : Code::lua_error,
           fmt::format("{}: {}", what, problem));
  }
  return false;
}

State::State(Limits limits, Hooks hooks)
    : hooks_(std::move(hooks)),
      memory_limit_(limits.memory),
      time_(limits.time),
      sources_(std::make_unique<SourceIndex>()) {
  auto heap = std::make_unique<LuaHeap>(*this);
  L_ = lua_newstate(&State::allocate, heap.get());
  if (L_ == nullptr) {
    throw Error(Code::out_of_memory, "not enough memory to start Lua");
  }
  lua_gc(L_, LUA_GCSTOP, 0);
  heap->is_collector_stopped = true;
  luaJIT_setmode(L_, 0, LUAJIT_MODE_ENGINE | LUAJIT_MODE_OFF);
  for (int slot = 1; slot <= kRegistrySlots; ++slot) {
    lua_newtable(L_);
    lua_rawseti(L_, LUA_REGISTRYINDEX, slot);
  }
  register_bigint(L_);
  register_lazy(L_);
  register_errors(L_);
  register_output(L_);
  register_nulls(L_);
  apply_sandbox(*this);
  watchdog_ = std::make_unique<Watchdog>(L_, limits.time, limits.grace, hooks_.before_exit);
  static_cast<void>(heap.release());  // to the destructor
}

State::~State() {
  watchdog_.reset();
  const std::unique_ptr<LuaHeap> heap(lua_heap_of(L_));
  heap->blocks.prepare_end();
  lua_close(L_);
}

State& State::of(lua_State* L) {
  return lua_heap_of(L)->state;
}

void* State::allocate(void* self, void* block, std::size_t old_size, std::size_t new_size) {
  LuaHeap& heap = *static_cast<LuaHeap*>(self);
  State& state = heap.state;
  if (new_size == 0) {
    state.used_ -= old_size;
    return heap.blocks.resize(block, old_size, 0);
  }
  if ((state.inside_ || heap.is_parsing) && new_size > old_size &&
      state.used_ + (new_size - old_size) > state.memory_limit_) {
    if (heap.is_parsing) {
      heap.exceeded_limit = state.memory_limit_;
      return nullptr;
    }
    state.refused_ = true;
    // Now, because afterwards LuaJIT no longer knows the line. Only reads frames.
    state.refused_at_ = where(state.running_);
    return nullptr;
  }
  void* moved = heap.blocks.resize(block, old_size, new_size);
  if (moved != nullptr) {
    state.used_ += new_size - old_size;
    state.pace_collector();
  }
  if (heap.is_collector_stopped && state.used_ > kBytesBeforeCollection) {
    heap.is_collector_stopped = false;
    lua_gc(state.L_, LUA_GCRESTART, 0);  // only sets a number
  }
  return moved;
}

// LuaJIT collects when the heap has doubled, and not when memory runs out: near the limit garbage
// would use it up. So from a quarter of the limit on it collects sooner and faster. Only sets
// numbers, which is allowed inside the allocator.
void State::pace_collector() {
  const bool tight = used_ > memory_limit_ / 4;
  if (tight != tight_ && L_ != nullptr) {
    tight_ = tight;
    lua_gc(L_, LUA_GCSETPAUSE, tight ? 110 : 200);
    lua_gc(L_, LUA_GCSETSTEPMUL, tight ? 800 : 200);
  }
}

void State::set_limits(Limits limits) {
  memory_limit_ = limits.memory;
  time_ = limits.time;
  watchdog_->set_limit(limits.time);
}

State::Inside::Inside(State& state, lua_State* thread)
    : state_(state), outer_(!state.inside_ && state.watchdog_) {
  if (outer_) {
    if (state_.refused_) {
      // What used the memory up is garbage by now; LuaJIT would not collect it before it asks for
      // more.
      state_.refused_ = false;
      lua_gc(state_.L_, LUA_GCCOLLECT, 0);
    }
    state_.inside_ = true;
    state_.running_ = thread;
    state_.refused_at_.clear();
    state_.watchdog_->enter();
  }
}

State::Inside::~Inside() {
  if (outer_) {
    state_.watchdog_->leave();
    state_.inside_ = false;
  }
}

void State::compile(lua_State* L, std::string_view source, const std::string& chunk_name) {
  const std::string_view whole_file = source;
  if (source.starts_with("#")) {  // a shell's first line; its newline stays, so lines keep numbers
    source.remove_prefix(std::min(source.find('\n'), source.size()));
  }
  const int status = luaL_loadbufferx(L, source.data(), source.size(), chunk_name.c_str(), "t");
  if (status != 0) {
    const std::string text = text_at(L, -1);
    lua_pop(L, 1);
    if (status == LUA_ERRMEM) {
      refuse(Code::out_of_memory, text);
    }
    const LuaPlace place = place_in(text);
    Json detail = nullptr;
    std::string hint = conversion_hint(chunk_name, whole_file);
    if (place.line > 0) {
      detail = {{"file", sources_->full_name(place.file)}, {"line", place.line}};
      hint = hint.empty() ? std::string(foreign_syntax_hint(source, place.line)) : hint;
    }
    throw Error(Code::recipe_syntax, full_text(text), std::move(hint), std::move(detail))
        .with_effect(EffectDone::none);
  }
  sources_->add(chunk_name, source);
}

void State::call(lua_State* L, int arguments, int results) {
  int status = 0;
  {
    const Inside inside(*this, L);
    status = lua_pcall(L, arguments, results, 0);
  }
  if (status != 0) {
    Error error = failure(L, status);
    lua_pop(L, 1);
    throw error;
  }
}

Error State::failure(lua_State* thread) {
  return failure(thread, lua_status(thread));
}

Error State::failure(lua_State* thread, int status) {
  if (watchdog_->fired()) {
    std::string message = fmt::format(
        "Lua code ran for more than {} without waiting (limits.lua_time)", format_duration(time_));
    if (const char* primitive = watchdog_->slow_primitive()) {
      message += fmt::format("; the limit was reached in {}", primitive);
    }
    return failure_at(watchdog_->where(), Code::runaway, message);
  }
  const bool is_text = lua_type(thread, -1) == LUA_TSTRING;
  const std::string text = is_text ? text_at(thread, -1) : std::string();
  if (status == LUA_ERRMEM || text == "not enough memory") {
    return failure_at(refused_at_, Code::out_of_memory,
                      fmt::format("more than {} MB are in use", memory_limit_ >> 20));
  }
  if (!is_text) {
    Error error = to_error(thread, -1);
    error.set_position(where(thread));  // an error that a Lua module raises itself has none
    explain_call(thread, error, false);
    return error;
  }
  const LuaPlace place = place_in(text);
  Json detail = {{"traceback", traceback_of(L_, thread)}};
  if (place.line > 0) {
    detail["file"] = sources_->full_name(place.file);
    detail["line"] = place.line;
  }
  const bool yielded = text.find("attempt to yield across C-call boundary") != std::string::npos;
  if (yielded) {
    return failure_at(place.line > 0
                          ? fmt::format("{}:{}", sources_->full_name(place.file), place.line)
                          : where(thread),
                      Code::cannot_wait_here, "cannot wait inside a C function");
  }
  Error error(Code::lua_error, full_text(text), {}, std::move(detail));
  error.set_position(where(thread));
  explain_value(thread, error, std::string_view(text).substr(place.length));
  explain_call(thread, error, true);
  return error.with_effect(EffectDone::none);
}

std::string State::full_text(const std::string& text) const {
  const LuaPlace place = place_in(text);
  return place.line == 0 ? text
                         : fmt::format("{}:{}: {}", sources_->full_name(place.file), place.line,
                                       text.substr(place.length));
}

void State::set_global(const char* name) {
  push_slot(L_, kGlobals);
  lua_insert(L_, -2);
  lua_setfield(L_, -2, name);
  lua_pop(L_, 1);
}

std::string version() {
  return LUAJIT_VERSION;
}

}  // namespace runbook::lua
