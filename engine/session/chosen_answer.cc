#include "engine/session/chosen_answer.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/advice/plan_answers.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_options.h"

namespace runbook {
namespace {

/// Reverses option_with_value().
std::string typed_value(const CommandLine::Option& option) {
  if (!option.step.empty()) {
    return option.step + option.suffix;
  }
  std::string value;
  bool is_quoted = false;
  for (std::size_t i = option_name(option).size() + 1; i < option.flag.size(); ++i) {
    if (option.flag[i] == '\'') {
      is_quoted = !is_quoted;
    } else {
      i += !is_quoted && option.flag[i] == '\\' ? 1U : 0U;
      value += option.flag[i];
    }
  }
  return value;
}

struct OptionAdder {
  std::string value;

  static void add(bool& member) { member = true; }
  void add(std::string& member) const { member = value; }
  void add(std::vector<std::string>& member) const {
    if (std::ranges::count(member, value) == 0) {
      member.push_back(value);
    }
  }
  template <typename Duration>
  void add(Duration& member) const {
    member = parse_duration(value);
  }
};

}  // namespace

void add_typed_options(RunOptions& options, const CommandLine::Options& typed) {
  const auto table = session_option_table();
  const CommandLine::Options present = invocation_of(options, options.run).options;
  for (const CommandLine::Option& option : typed) {
    const auto row = std::ranges::find(table, option_name(option), &SessionOption::flag);
    if (row != table.end() && std::ranges::count(present, option) == 0) {
      const OptionAdder adder{typed_value(option)};
      std::visit([&](auto member) { adder.add(options.*member); }, row->member);
      options.is_from_prompt = options.is_from_prompt || row->flag == "--from";
      options.is_reuse_from_prompt = options.is_reuse_from_prompt || row->flag == "--reuse";
    }
  }
}

void apply_answer(RunOptions& options, const Answer& answer) {
  add_typed_options(options, answer.command.value().options);
  add_typed_options(options, plan_options(answer.plan));
  if (answer.key == PromptKey::from || answer.key == PromptKey::rewind ||
      answer.key == PromptKey::rerun ||
      std::ranges::count(answer.plan, CorrectionEntry::Verdict::rerun, &CorrectionEntry::verdict) >
          0) {
    options.approve.clear();
  }
}

}  // namespace runbook
