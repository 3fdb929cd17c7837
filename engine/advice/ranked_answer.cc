#include "engine/advice/ranked_answer.h"

#include <utility>

#include "engine/advice/suggested_commands.h"

namespace runbook {

RankedAnswer continuing(const RunState& state, const std::string& run, std::string meaning) {
  CommandLine command = continuation(state, run);
  return {.command = std::move(command.command),
          .run = run,
          .meaning = std::move(meaning),
          .options = std::move(command.options)};
}

}  // namespace runbook
