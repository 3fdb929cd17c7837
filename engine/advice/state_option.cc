#include "engine/advice/state_option.h"

#include <utility>

namespace runbook {

StateOption::StateOption(std::string_view folder, std::vector<std::string_view> commands)
    : context_{.state = std::string(folder), .state_commands = std::move(commands)} {}

StateOption StateOption::for_run(std::string run, Continuation continuation) const {
  StateOption option = *this;
  option.context_.run = std::move(run);
  option.context_.continuation = continuation;
  return option;
}

StateOption StateOption::for_plan(std::string recipe, std::string run) const {
  StateOption option = for_run(std::move(run), Continuation::plan);
  option.context_.recipe = std::move(recipe);
  return option;
}

}  // namespace runbook
