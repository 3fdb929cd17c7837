// A program of the build: `compile_lua SOURCE CHUNK_NAME OUTPUT` writes the bytecode of a file of
// Lua, with its lines and names. It is linked with the LuaJIT that will load the bytecode.

#include <fstream>
#include <iostream>
#include <iterator>
#include <memory>
#include <string>

#include <lua.hpp>

namespace {

int write_bytes(lua_State* /*L*/, const void* bytes, std::size_t size, void* output) {
  static_cast<std::ofstream*>(output)->write(static_cast<const char*>(bytes),
                                             static_cast<std::streamsize>(size));
  return 0;
}

}  // namespace

int main(int argc, char* argv[]) {
  std::ifstream input(argc == 4 ? argv[1] : "", std::ios::binary);
  if (!input) {
    std::cerr << "usage: compile_lua SOURCE CHUNK_NAME OUTPUT, and SOURCE must be readable\n";
    return 2;
  }
  const std::string source(std::istreambuf_iterator<char>(input), {});
  const std::unique_ptr<lua_State, decltype(&lua_close)> L(luaL_newstate(), lua_close);
  if (luaL_loadbuffer(L.get(), source.data(), source.size(), argv[2]) != 0) {
    std::cerr << lua_tostring(L.get(), -1) << '\n';
    return 1;
  }
  std::ofstream output(argv[3], std::ios::binary);
  if (lua_dump(L.get(), write_bytes, &output) != 0 || !output.flush()) {
    std::cerr << "cannot write " << argv[3] << '\n';
    return 1;
  }
  return 0;
}
