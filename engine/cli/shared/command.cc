#include "engine/cli/shared/command.h"

#include <algorithm>

#include "engine/journal/notices/notice.h"
#include "engine/journal/notices/notice_kinds.h"

namespace runbook {

void Context::warn(std::string_view kind, const Sentence& text) const {
  const bool is_quiet = arguments.has("output") && arguments.text("output") == "quiet";
  if (!is_quiet || notice_kind(kind).is_in_quiet_output) {
    err.write(Notice::warning(std::string(kind), state_option.shown(text)).line() + "\n");
  }
}

std::string_view CommandParameter::long_name() const {
  const std::size_t dashes = name.find("--");
  return dashes == std::string_view::npos ? name : name.substr(dashes);
}

std::vector<std::string_view> CommandParameter::choice_words() const {
  std::vector<std::string_view> words;
  for (std::string_view rest = choices; !rest.empty();) {
    const std::size_t end = std::min(rest.find(' '), rest.size());
    words.push_back(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return words;
}

std::vector<std::string> Arguments::all(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::vector<std::string>() : found->second;
}

}  // namespace runbook
