#pragma once
// Rejects "(redacted)" in the input of a call, unless it is literal text.

#include <algorithm>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/secrets/mask.h"
#include "engine/io/process/git_query.h"
#include "engine/module/module.h"
#include "modules/input_text.h"

namespace runbook {

/// Calls reject_masks() for data from the call's options.
inline void reject_option_masks(const Call& call, const Json& data, const std::string& name,
                                std::string_view hint) {
  if (!call.flag(kLiteralMasks)) {
    reject_masks(data, name, hint);
  }
}

/// Returns those of the files that contain a mask.
inline std::vector<std::filesystem::path> masked_files(std::vector<std::filesystem::path> files) {
  std::erase_if(files, [](const auto& file) { return !contains_mask(input_text(file)); });
  return files;
}

/// Calls `reject`, which checks data whose masks come from the files `sources`. It only warns if
/// there are such files, and all are committed.
inline void reject_file_masks(Call& call, const std::vector<std::filesystem::path>& sources,
                              const std::function<void()>& reject) {
  try {
    reject();
  } catch (const Error& error) {
    const std::filesystem::path& root = call.host().root;
    const auto is_committed = [&root](const auto& file) { return is_committed_file(root / file); };
    if (error.code != Code::mask_in_input || sources.empty() ||
        !std::ranges::all_of(sources, is_committed)) {
      throw;
    }
    const std::filesystem::path name = (root / sources.front()).lexically_proximate(root);
    call.warn("literal_mask", "the committed file " + name.string() +
                                  " contains runbook's mask for credentials, which is written as "
                                  "it is; see runbook explain RB1323");
  }
}

}  // namespace runbook
