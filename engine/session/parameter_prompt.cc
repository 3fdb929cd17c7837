#include "engine/session/parameter_prompt.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/recipe/parameter_messages.h"
#include "engine/recipe/parameter_value.h"

namespace runbook {
namespace {

/// Returns null if the error has another problem too, which the answers could not solve.
const Parameter* first_missing_parameter(const Error& error, const Header& header) {
  const auto is_missing = [](const Json& problem) { return problem.contains("missing"); };
  if (error.code != Code::parameters_invalid || !error.detail.is_array() || error.detail.empty() ||
      !std::all_of(error.detail.begin(), error.detail.end(), is_missing)) {
    return nullptr;
  }
  const auto found = std::ranges::find(
      header.parameters, string_field(error.detail.front(), "name"), &Parameter::name);
  return found == header.parameters.end() ? nullptr : &*found;
}

/// Asks until the value is valid. Returns nullopt if the question is left open.
std::optional<std::string> ask_for_parameter(const Parameter& parameter, const RunOptions& options,
                                             RunReporter& reporter) {
  Prompt prompt;
  prompt.lines = {"The parameter " + parameter.name + " is missing" +
                  (parameter.help.empty() ? "." : ": " + parameter.help)};
  prompt.label = field_label(parameter);
  prompt.secret = parameter.type == ParameterType::secret;
  while (std::optional<std::string> text = ask_before_session(reporter, prompt)) {
    const std::string problem = text->empty()
                                    ? "is required; to leave, press Ctrl-C"
                                    : read_parameter_text(parameter, *text, options.base()).problem;
    if (problem.empty()) {
      return text;
    }
    prompt.lines = {parameter.name + " " + problem};
  }
  return std::nullopt;
}

}  // namespace

Inputs read_inputs_or_ask(const std::function<Inputs()>& read, const Header& header,
                          const RunOptions& options, RunReporter& reporter) {
  const bool can_ask = reporter.observer.can_ask();
  for (;;) {  // one at a time, because a value can make another parameter optional
    try {
      return read();
    } catch (const Error& error) {
      const Parameter* missing = can_ask ? first_missing_parameter(error, header) : nullptr;
      std::optional<std::string> text =
          missing == nullptr ? std::nullopt : ask_for_parameter(*missing, options, reporter);
      if (!text) {
        throw;
      }
      (*options.prompted)[missing->name] = std::move(*text);
    }
  }
}

}  // namespace runbook
