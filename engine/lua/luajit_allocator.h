#pragma once
// LuaJIT's own allocator. A Lua value has room for 47 bits of an address, and on arm64 malloc
// returns addresses of 48 bits. This allocator maps memory that fits.

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <new>

#include <luajit-2.1/lua.hpp>

namespace runbook::lua {

class LuaJitAllocator {
 public:
  LuaJitAllocator() {
    if (!owner_) {
      throw std::bad_alloc();
    }
    reallocate_ = lua_getallocf(owner_.get(), &arena_);
  }

  /// Works like realloc. A `new_size` of 0 frees the block, and returns null.
  void* resize(void* block, [[maybe_unused]] std::size_t old_size, std::size_t new_size) {
#if defined(RUNBOOK_SANITIZED) && defined(__x86_64__)  // sanitizers check only malloc's blocks
    if (new_size == 0) {
      std::free(block);
      return nullptr;
    }
    return std::realloc(block, new_size);
#else
    // A large block may have a mapping of its own, which the arena does not release.
    constexpr std::size_t kLargestInArena = 224;
    if (is_ending_ && new_size == 0 && old_size <= kLargestInArena) {
      return nullptr;
    }
    return reallocate_(arena_, block, old_size, new_size);
#endif
  }

  /// From now on, small blocks are not freed one by one, but all at once by the destructor.
  void prepare_end() {
    is_ending_ = true;
  }

 private:
  /// An empty state, because LuaJIT creates and destroys its allocator only together with one.
  std::unique_ptr<lua_State, decltype(&lua_close)> owner_{luaL_newstate(), lua_close};
  lua_Alloc reallocate_ = nullptr;
  void* arena_ = nullptr;
  bool is_ending_ = false;
};

}  // namespace runbook::lua
