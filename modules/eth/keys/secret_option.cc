#include "modules/eth/keys/secret_option.h"

#include <fmt/format.h>

namespace runbook::eth {

void expect_secret(Call& call, std::string_view name) {
  if (call.host().secrets != nullptr && !call.holds_secret(call.text(name))) {
    refuse(Code::option_invalid, fmt::format("the {} must be a secret", name),
           fmt::format("declare it with secret(\"{0}\", {{ env = \"…\" }}), or with file = PATH",
                       name));
  }
}

}  // namespace runbook::eth
