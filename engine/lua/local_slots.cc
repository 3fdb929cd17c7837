// Reads the debug information in a bytecode dump, whose format is in LuaJIT's lj_bcdump.h.

#include "engine/lua/local_slots.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <vector>

#include <luajit-2.1/lua.hpp>

namespace runbook::lua {
namespace {

/// Reading beyond the end gives zeros and empty strings.
struct DumpReader {
  std::string_view rest;

  std::string_view bytes(std::size_t count) {
    const std::string_view taken = rest.substr(0, count);
    rest.remove_prefix(taken.size());
    return taken;
  }
  std::size_t byte() { return rest.empty() ? 0 : static_cast<unsigned char>(bytes(1).front()); }
  std::size_t uleb128() {
    std::size_t value = 0;
    for (std::size_t shift = 0, next = 0x80; next >= 0x80 && shift < 32; shift += 7) {
      next = byte();
      value |= (next & 0x7fU) << shift;
    }
    return value;
  }
  std::string_view name() {
    const std::string_view text = bytes(rest.find('\0'));
    byte();
    return text;
  }
};

int append_to_dump(lua_State* /*L*/, const void* bytes, std::size_t size, void* dump) {
  static_cast<std::string*>(dump)->append(static_cast<const char*>(bytes), size);
  return 0;
}

/// The dumped function follows the functions that it contains.
DumpReader last_prototype(DumpReader dump) {
  DumpReader prototype;
  if (dump.bytes(4) == "\x1bLJ\x02") {
    dump.uleb128();              // flags
    dump.bytes(dump.uleb128());  // chunk name
    while (const std::size_t size = dump.uleb128()) {
      prototype.rest = dump.bytes(size);
    }
  }
  return prototype;
}

/// Returns the positions of the line's instructions, and advances to the table of variables.
std::vector<std::size_t> instructions_of_line(DumpReader& prototype, std::size_t line) {
  prototype.bytes(3);  // flags, parameters, frame size
  const std::size_t upvalues = prototype.byte();
  prototype.uleb128();  // object constants
  prototype.uleb128();  // numeric constants
  const std::size_t instructions = prototype.uleb128();
  const std::size_t debug_size = prototype.uleb128();
  const std::size_t first_line = prototype.uleb128();
  const std::size_t lines = prototype.uleb128();
  prototype.bytes(prototype.rest.size() - debug_size);
  const std::size_t wide = lines <= UINT16_MAX ? 2 : 4;
  std::vector<std::size_t> found;
  for (std::size_t position = 1; position <= instructions; ++position) {
    const std::string_view entry = prototype.bytes(lines <= UINT8_MAX ? 1 : wide);
    std::uint32_t offset = 0;
    std::memcpy(&offset, entry.data(), entry.size());  // all supported CPUs are little-endian
    if (first_line + offset == line) {
      found.push_back(position);
    }
  }
  for (std::size_t i = 0; i < upvalues; ++i) {
    prototype.name();
  }
  return found;
}

}  // namespace

int find_local_slot(lua_State* L, std::string_view name, int line) {
  std::string dump;
  lua_dump(L, append_to_dump, &dump);
  DumpReader reader = last_prototype({dump});
  const auto positions = instructions_of_line(reader, static_cast<std::size_t>(line));
  std::vector<std::size_t> open_scopes;  // where each ends
  int slot = 0;
  for (std::size_t start = 0; reader.rest.size() > 1;) {
    const bool is_loop_state = static_cast<unsigned char>(reader.rest.front()) < ' ';
    const std::string_view variable = is_loop_state ? reader.bytes(1) : reader.name();
    start += reader.uleb128();
    const std::size_t end = start + reader.uleb128();
    std::erase_if(open_scopes, [start](std::size_t scope_end) { return scope_end <= start; });
    open_scopes.push_back(end);
    const auto first_use = std::ranges::lower_bound(positions, start);
    if (variable == name && first_use != positions.end() && *first_use < end) {
      const bool is_ambiguous = slot != 0 && first_use != positions.begin();
      slot = is_ambiguous ? -1 : static_cast<int>(open_scopes.size());
    }
  }
  return slot;
}

}  // namespace runbook::lua
