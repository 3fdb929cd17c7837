#include "engine/lua/calls/relocated_options.h"

#include <string>
#include <vector>

namespace runbook::lua {

CallState with_present_paths(const RunLocations& locations, CallState call,
                             Primitives& primitives) {
  const Primitive* known = primitives.find(call.primitive);
  std::vector<std::string> names;
  if (known == nullptr || known->function->in_lua) {  // a Lua module has named the call with `as`
    names = {"cwd", "creates", "stdin_file", "stdout_file"};  // of process.run and process.sh
  } else {
    for (const Option& option : known->function->options) {
      if (option.type == Type::path) {
        names.emplace_back(option.name);
      }
    }
  }
  for (const std::string& name : names) {
    const auto path = call.arguments.find(name);
    if (path != call.arguments.end() && path->is_string()) {
      *path = locations.local_path(call, path->get<std::string>());
    }
  }
  return call;
}

}  // namespace runbook::lua
