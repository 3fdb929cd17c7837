#pragma once
// The option `diff = false`, for content with credentials that a plan does not recognize.

#include "engine/module/module.h"

namespace runbook {

inline Option diff_option() {
  return {"diff", Type::boolean, Required::no, "false: a plan does not show the content"};
}

inline bool hides_diff(const Call& call) {
  return call.has("diff") && !call.flag("diff");
}

}  // namespace runbook
