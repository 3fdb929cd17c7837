#pragma once
// The session's latest call with a side effect on more than the project's files and state.

#include <string>

namespace runbook::lua {

/// Use it through Host::of_session().
struct LastEffect {
  std::string primitive;  ///< empty if there was none
};

}  // namespace runbook::lua
