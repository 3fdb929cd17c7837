#include "engine/lua/calls/relocated_options.h"

#include <string>
#include <vector>

namespace runbook::lua {

CallState with_present_paths(const RunLocations& locations, CallState call,
                             const Function* function) {
  std::vector<std::string> names;
  if (function == nullptr) {
    names = {"cwd", "creates"};  // the path options of process.run and process.sh
  } else {
    for (const Option& option : function->options) {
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
