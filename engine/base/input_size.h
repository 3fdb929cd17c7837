#pragma once
// The size limit for text that is parsed in memory: YAML, TOML and templates.

#include <string>
#include <string_view>

#include "engine/base/error.h"

namespace runbook {

inline constexpr std::size_t kLargestInput = std::size_t{64} << 20;

/// Throws Error(code) if the text is larger than kLargestInput. `name` identifies the text.
inline void check_input_size(std::string_view text, std::string_view name, Code code) {
  if (text.size() > kLargestInput) {
    const std::string reason = "larger than " + std::to_string(kLargestInput >> 20) + " MiB";
    refuse(code, std::string(name) + ": " + reason,
           "split the input, or process it with a program that streams it", {{"reason", reason}});
  }
}

}  // namespace runbook
