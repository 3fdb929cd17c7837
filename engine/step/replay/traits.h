#pragma once
// A primitive's declaration of the file or key that it uses. Each string names an option.

#include <string_view>

namespace runbook {

struct ReplayTraits {
  std::string_view file{};    ///< the only path that the call reads or changes
  std::string_view key{};     ///< the only key of the project state that it reads or changes
  std::string_view source{};  ///< the path that it copies to `file`
  /// The call returns a new directory. In a later attempt it receives that directory as the option
  /// `path`, and empties it.
  bool is_temporary = false;
};

}  // namespace runbook
