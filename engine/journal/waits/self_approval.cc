#include "engine/journal/waits/self_approval.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace runbook {

bool is_self_approval(const RunState& state, const event::GateOpened& asked,
                      std::string_view actor) {
  const auto is_same = [](std::string_view left, std::string_view right) {
    return std::ranges::equal(left, right, [](unsigned char a, unsigned char b) {
      return std::tolower(a) == std::tolower(b);
    });
  };
  const auto local_part = [](std::string_view name) { return name.substr(0, name.rfind('@')); };
  const std::string_view user = local_part(actor);
  const std::string_view starter = state.created.user;
  return asked.excludes_starter() &&
         (is_same(user, starter) || is_same(local_part(user), starter) ||
          is_same(user, local_part(starter)));
}

std::string permitted_people(const RunState& state, const event::GateOpened& asked) {
  std::string people = fmt::to_string(fmt::join(asked.by, ", "));
  if (asked.excludes_starter()) {
    people += (people.empty() ? "anyone except " : ", except ") + state.created.user;
  }
  return people;
}

}  // namespace runbook
