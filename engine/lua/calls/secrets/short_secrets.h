#pragma once
// Secret fields that are too short to be masked everywhere, such as a PIN. They are hidden in the
// output of the calls that receive them.

#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/run_state.h"

namespace runbook::lua {

/// A value is hidden unless it is part of a longer number or word.
struct ShortSecrets {
  struct Entry {
    std::string value, placeholder;
  };
  std::vector<Entry> entries{};

  /// Returns the text with "[secret]" in place of each value.
  std::string mask(std::string text) const;
  void mask_error(Error& error) const;
  /// Puts placeholders into the streams of a command's result, and into the texts decoded from
  /// them.
  void conceal_output(Json& result) const;
};

/// Returns the short secrets that a call receives in its options.
ShortSecrets find_short_secrets(const RunState& state, const SecretVault& vault,
                                const Json& options);

}  // namespace runbook::lua
