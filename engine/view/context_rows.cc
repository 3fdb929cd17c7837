#include "engine/view/context_rows.h"

#include <fmt/format.h>

#include "engine/base/ci_job.h"
#include "engine/base/text/shown_text.h"

namespace runbook {

std::string git_state_text(const GitState& git) {
  if (git.commit.empty()) {
    return {};
  }
  if (git.files.empty()) {
    return commit_summary(git) + (git.changes ? ", clean" : "");
  }
  return one_line(fmt::format("{}, modified: {}", commit_summary(git), fmt::join(git.files, ", ")),
                  400);
}

std::vector<std::pair<std::string, std::string>> context_rows(const RunState& state) {
  const SessionContext context = recorded_context(state).value_or(SessionContext());
  std::vector<std::pair<std::string, std::string>> rows;
  if (context.git && !context.git->commit.empty()) {
    rows.emplace_back("commit", git_state_text(*context.git));
  }
  if (const auto ci = recorded_ci_job(state.session.options)) {
    rows.emplace_back("CI", ci->text());
  }
  for (const std::string& argument : recorded_option_arguments(state)) {
    rows.emplace_back("option", one_line(argument));
  }
  for (const auto& [name, value] : context.variables.value_or(SessionContext::Values())) {
    rows.emplace_back("variable", one_line(fmt::format("{}={}", name, value)));
  }
  for (const auto& [name, parameter] : context.parameters.value_or(SessionContext::Parameters())) {
    if (parameter.source != "default") {
      rows.emplace_back(
          "parameter", fmt::format("{}={} ({})", one_line(name), parameter_summary(parameter.value),
                                   one_line(parameter.source)));
    }
  }
  return rows;
}

Json current_parameters(const RunState& state) {
  Json values = state.created.parameters.is_object() ? state.created.parameters : Json::object();
  if (const auto context = recorded_context(state); context && context->parameters) {
    for (const auto& [name, parameter] : *context->parameters) {
      values[name] = parameter.value;
    }
  }
  return values;
}

}  // namespace runbook
