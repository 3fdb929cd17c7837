#include "engine/cli/start/changed_parameter_prompt.h"

#include <fmt/core.h>

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/cli/shared/terminal.h"
#include "engine/view/errors/parameter_card.h"

namespace runbook {
namespace {

/// Lists the answers, and returns the key of the chosen one.
std::string choose_parameter_answer(Context& context, Json answers, std::size_t columns) {
  constexpr std::size_t kMargin = 15;
  answers.push_back({{"label", "[x] leave"},
                     {"meaning", "prints the commands, to keep the old value or start over"}});
  std::set<std::string> keys;
  for (const Json& answer : answers) {
    std::string label = string_field(answer, "label");
    keys.insert(label.substr(label.find('[') + 1, 1));
    for (const std::string& line :
         wrapped(string_field(answer, "meaning"), columns > kMargin ? columns - kMargin : 0)) {
      context.err.write(fmt::format("  {:<12}{}\n", std::exchange(label, {}), line));
    }
  }
  std::string key;
  while (!keys.contains(key)) {
    key = ask_line(context, "your choice: ").value_or("x");
  }
  return key;
}

}  // namespace

bool can_ask_about_parameters(const Context& context, const RunReport& report) {
  const OutputFormat format = output_format(context.arguments, true);
  return report.error && is_corrected_parameter(*report.error) && can_ask(context.arguments) &&
         format != OutputFormat::json && format != OutputFormat::quiet;
}

bool ask_about_changed_parameters(Context& context, const RunReport& report, RunOptions& options) {
  if (!report.error || !can_ask_about_parameters(context, report)) {
    return false;
  }
  const Error& error = *report.error;
  Style style = screen_style(context.arguments, output_format(context.arguments, true));
  style.width = context.err.size().columns;
  context.err.write(parameter_findings(error, style) + "Continue with the new value?\n");
  const std::string key = choose_parameter_answer(context, error.detail.at("answers"), style.width);
  if (key == "x") {
    context.err.write(parameter_commands(error, style, context.state_option));
    return false;
  }
  const auto add = [](std::vector<std::string>& list, const Json& names) {
    for (const Json& name : names) {
      list.push_back(name.get<std::string>());
    }
  };
  add(options.may_change, error.detail.at("parameters"));
  if (key == "o") {
    add(options.rerun, error.detail.at("rerun"));
  } else if (key == "f") {
    options.from = string_field(error.detail, "from");
  }
  if (key == "o" || key == "f") {
    options.approve.clear();  // a gate that asks again shows other values
  }
  options.seen = error.detail.at("head").get<Sequence>();  // the run was not locked meanwhile
  return true;
}

}  // namespace runbook
