#include "engine/recipe/parameter_messages.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "engine/recipe/parameter_value.h"

namespace runbook {

std::string missing_parameter_text(const Parameter& parameter) {
  std::string ways = fmt::format("set it with -p {}=…", parameter.name);
  if (parameter.type == ParameterType::secret) {
    ways = "pass it in a file with -P FILE";  // an argument would show in the list of processes
  }
  if (!parameter.env.empty()) {
    ways += fmt::format(" or the environment variable {}=…", parameter.env);
  }
  if (!parameter.unless.empty()) {
    ways += fmt::format(", or set {} instead", parameter.unless);
  }
  return fmt::format("is missing{}: {}",
                     parameter.help.empty() ? "" : fmt::format(" ({})", parameter.help), ways);
}

std::string replaced_parameter_text(const Parameter& parameter, const std::string& source,
                                    const std::vector<std::string>& before, const std::string* text,
                                    const std::filesystem::path& root) {
  const auto is_hidden = [&](const std::string& one) {
    return may_hold_secret(parameter, one, root);
  };
  if (text == nullptr || is_hidden(*text) || std::ranges::any_of(before, is_hidden)) {
    return fmt::format("{}: {} sets this parameter {} times; the last value is used",
                       parameter.name, source, before.size() + 1);
  }
  std::string notice = fmt::format("{}: {} overrides {}", parameter.name, one_line(*text),
                                   one_line(fmt::format("{}", fmt::join(before, ", "))));
  if (parameter.type == ParameterType::list && !text->starts_with('[')) {
    const std::string all = fmt::format("{},{}", fmt::join(before, ","), *text);
    notice += fmt::format("; to pass {}, write {}={}", before.size() == 1 ? "both" : "all",
                          parameter.name, shell_word(all));
  }
  return notice;
}

}  // namespace runbook
