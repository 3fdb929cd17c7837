#include "engine/module/command_options.h"

#include <algorithm>
#include <utility>

namespace runbook {
namespace {

std::vector<Option> basic_command_options() {
  return {kReadsOption, kIdempotentOption, kQuietOption, kStdoutFileOption,
          as_input({"stdin_file", Type::path, Required::no,
                    "a local file to use as standard input, of any size and encoding"})};
}

std::vector<Option> all_command_options() {
  std::vector<Option> options = basic_command_options();
  options.push_back({"stdin", Type::bytes, Required::no, "standard input; may contain secrets"});
  options.push_back({"expect", Type::list, Required::no,
                     "the exit statuses that count as success, such as { 0, 1 } for grep or diff"});
  options.insert(options.end(), {kCheckOption, kDecodeOption, kKeepOption});
  return options;
}

}  // namespace

std::vector<Option> with_command_options(std::vector<Option> own) {
  for (Option& option : all_command_options()) {
    if (std::ranges::find(own, option.name, &Option::name) == own.end()) {
      own.push_back(std::move(option));
    }
  }
  return own;
}

const std::vector<OptionClass>& command_option_classes() {
  static const std::vector<OptionClass> classes = {
      {"command.BasicOptions", basic_command_options()},
      {"command.Options", all_command_options()}};
  return classes;
}

bool is_expected_status(const Json& options, int status) {
  if (status == 0) {
    return true;
  }
  const auto expected = options.find("expect");
  return expected != options.end() && std::count(expected->begin(), expected->end(), status) > 0;
}

bool is_error_status(const Json& options, int status) {
  return !is_expected_status(options, status) && options.value("check", true);
}

}  // namespace runbook
