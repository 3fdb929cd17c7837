#include "engine/cli/start/changed_parameter_prompt.h"

#include <fmt/core.h>

#include <string>
#include <vector>

#include "engine/cli/shared/terminal.h"

namespace runbook {

bool ask_about_changed_parameters(Context& context, const RunReport& report, RunOptions& options) {
  const OutputFormat format = output_format(context.arguments, true);
  if (!report.error || report.error->code != Code::parameters_changed ||
      !report.error->detail.contains("rerun") || !can_ask(context.arguments) ||
      format == OutputFormat::json || format == OutputFormat::quiet) {
    return false;
  }
  const Json& detail = report.error->detail;
  const bool can_rerun = !detail.at("rerun").empty();
  const std::string& from = string_field(detail, "from");
  const std::string question = fmt::format(
      "Continue with the new value?\n{}{}[k]eep the finished work  [x] leave\nyour choice: ",
      can_rerun ? "[o] with --rerun  " : "", from.empty() ? "" : "with --[f]rom  ");
  std::string answer;
  while (answer != "k" && (answer != "o" || !can_rerun) && (answer != "f" || from.empty())) {
    answer = ask_line(context, question).value_or("x");
    if (answer == "x") {
      return false;
    }
  }
  const auto add = [](std::vector<std::string>& list, const Json& names) {
    for (const Json& name : names) {
      list.push_back(name.get<std::string>());
    }
  };
  add(options.may_change, detail.at("parameters"));
  if (answer == "o") {
    add(options.rerun, detail.at("rerun"));
  } else if (answer == "f") {
    options.from = from;
  }
  options.seen = detail.at("head").get<Sequence>();  // the run was not locked during the question
  return true;
}

}  // namespace runbook
