#include "engine/advice/ranked_answer.h"

#include <set>
#include <tuple>
#include <utility>

#include "engine/advice/suggested_commands.h"

namespace runbook {

RankedAnswer RankedAnswer::with(const CommandLine::Options& added) const {
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> present;
  for (const CommandLine::Option& option : options) {
    present.emplace(option.flag, option.step, option.suffix);
  }
  RankedAnswer copy = *this;
  for (const CommandLine::Option& option : added) {
    if (present.emplace(option.flag, option.step, option.suffix).second) {
      copy.options.push_back(option);
    }
  }
  return copy;
}

RankedAnswer continuing(const RunState& state, const std::string& run, std::string meaning) {
  CommandLine command = continuation(state, run);
  return {.command = std::move(command.command),
          .run = run,
          .meaning = std::move(meaning),
          .options = std::move(command.options)};
}

}  // namespace runbook
