#include "engine/cli/shared/command_help.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/view/style.h"

namespace runbook {
namespace {

struct OptionTopic {
  std::string_view title{};
  std::vector<std::string_view> options{};
};

/// An option that is not listed here is an everyday option.
std::vector<OptionTopic> option_topics() {
  return {{"Recovery",
           {"--from", "--rerun", "--yes", "--retry-failed", "--reuse", "--repeat", "--may-change",
            "--keep"}},
          {"Output and state", {"--output", "--color", "--state"}},
          {"Cron and CI",
           {"--continue", "--once-for", "--no-input", "--timeout", "--grace", "--cancel-on-failure",
            "--add-mask"}},
          {"Dry runs", {"--exit-code", "--fork"}},
          {"Clusters",
           {"--on", "--detach", "--here", "--update", "--schedule", "--schedule-name",
            "--schedule-wait", "--time-zone", "--print"}},
          {"Confirmations (an error names the one that you need)",
           {"--same", "--removed", "--new", "--accept-new", "--accept-changes", "--accept-files",
            "--restore-files", "--paths", "--host-gone", "--allow-unknown-step"}}};
}

std::string parameter_help_lines(const CommandParameter& parameter) {
  constexpr std::size_t kLabelColumns = 26;
  constexpr std::size_t kHelpColumns = 71;
  std::string label = parameter_label(parameter);
  std::string text;
  for (const std::string& line : wrapped(parameter.help, kHelpColumns)) {
    text += fmt::format("  {:<{}} {}\n", std::exchange(label, {}), kLabelColumns, line);
  }
  return text;
}

}  // namespace

std::vector<HelpSection> help_sections(const Command& command) {
  constexpr std::size_t kMostUngrouped = 14;
  HelpSection arguments{"Arguments"};
  HelpSection everyday{"Options"};
  for (const CommandParameter& parameter : command.parameters) {
    if (!parameter.is_hidden) {
      (parameter.is_option() ? everyday : arguments).parameters.push_back(&parameter);
    }
  }
  std::vector<HelpSection> sections;
  std::vector<const CommandParameter*>& options = everyday.parameters;
  for (const OptionTopic& topic :
       options.size() > kMostUngrouped ? option_topics() : std::vector<OptionTopic>()) {
    sections.push_back({topic.title});
    for (const std::string_view name : topic.options) {
      const auto found = std::ranges::find(options, name, &CommandParameter::long_name);
      if (found != options.end()) {
        sections.back().parameters.push_back(*found);
        options.erase(found);
      }
    }
  }
  sections.insert(sections.begin(), {arguments, everyday});
  std::erase_if(sections, [](const HelpSection& section) { return section.parameters.empty(); });
  return sections;
}

std::vector<std::string> usage_lines(const Command& command) {
  using enum CommandParameter::Count;
  std::string arguments;
  std::string_view options;
  for (const CommandParameter& parameter : command.parameters) {
    if (parameter.is_hidden) {
      continue;
    }
    if (parameter.count == required) {
      arguments += " " + parameter_label(parameter);
    } else if (parameter.is_option()) {
      options = " [OPTION]...";
    } else {
      arguments +=
          fmt::format(" [{}]{}", parameter_label(parameter), parameter.count == many ? "..." : "");
    }
  }
  std::vector<std::string> lines{fmt::format("runbook {}{}{}", command.name, arguments, options)};
  if (!command.second_usage.empty()) {
    lines.push_back(fmt::format("runbook {} {}{}", command.name, command.second_usage, options));
  }
  return lines;
}

std::string parameter_label(const CommandParameter& parameter) {
  std::string label(parameter.name);
  if (!parameter.is_option()) {
    return boost::to_upper_copy(label);
  }
  if (const std::size_t comma = label.find(','); comma != std::string::npos) {
    label = fmt::format("{}, {}", label.substr(0, comma), parameter.long_name());
  }
  return parameter.is_switch() ? label : fmt::format("{} {}", label, parameter.value);
}

std::string command_help(const Command& command) {
  std::string text = fmt::format("runbook {}: {}\n\nUsage: {}\n", command.name, command.summary,
                                 fmt::join(usage_lines(command), "\n       "));
  for (const HelpSection& section : help_sections(command)) {
    text += fmt::format("\n{}\n", section.title);
    for (const CommandParameter* parameter : section.parameters) {
      text += parameter_help_lines(*parameter);
    }
  }
  return text;
}

}  // namespace runbook
