#pragma once
// LuaJIT's own allocator, with the interface of BlockPool. A Lua value has room for 47 bits of an
// address, and on arm64 malloc returns addresses of 48 bits. This allocator maps memory that fits.

#include <cstddef>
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

  void* allocate(std::size_t size) { return resize(nullptr, 0, size); }
  void release(void* block, std::size_t size) { resize(block, size, 0); }
  void* resize(void* block, std::size_t old_size, std::size_t new_size) {
    return reallocate_(arena_, block, old_size, new_size);
  }

 private:
  /// An empty state, because LuaJIT creates and destroys its allocator only together with one.
  std::unique_ptr<lua_State, decltype(&lua_close)> owner_{luaL_newstate(), lua_close};
  lua_Alloc reallocate_ = nullptr;
  void* arena_ = nullptr;
};

}  // namespace runbook::lua
