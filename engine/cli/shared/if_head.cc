#include "engine/cli/shared/if_head.h"

#include <charconv>
#include <string>

#include "engine/base/error.h"

namespace runbook {

Sequence if_head_argument(const Arguments& arguments) {
  if (!arguments.has("if-head")) {
    return 0;
  }
  const std::string& text = arguments.text("if-head");
  const char* end = text.data() + text.size();
  Sequence head = 0;
  if (std::from_chars(text.data(), end, head).ptr != end || head == 0) {
    throw Error(Code::usage, "--if-head must be a positive integer",
                "pass the number of events that runbook show prints");
  }
  return head;
}

}  // namespace runbook
