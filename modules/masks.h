#pragma once
// Rejects "(redacted)" in the input of a call, unless it is literal text.

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "engine/base/error.h"
#include "engine/base/secrets/mask.h"
#include "engine/io/process/git_query.h"
#include "engine/lua/module.h"

namespace runbook {

/// Calls reject_masks() for data from the call's options.
inline void reject_option_masks(const Call& call, const Json& data, const std::string& name,
                                std::string_view hint) {
  if (!call.flag(kLiteralMasks)) {
    reject_masks(data, name, hint);
  }
}

/// Calls `reject`, which checks the content of a file. For a committed file, it only warns.
inline void reject_file_masks(Call& call, const std::filesystem::path& file,
                              const std::function<void()>& reject) {
  try {
    reject();
  } catch (const Error& error) {
    if (error.code != Code::mask_in_input || !is_committed_file(call.host().root / file)) {
      throw;
    }
    call.warn("literal_mask", "the committed file " + file.string() +
                                  " contains runbook's mask for credentials, which is written as "
                                  "it is; see runbook explain RB1323");
  }
}

}  // namespace runbook
