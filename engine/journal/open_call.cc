#include "engine/journal/open_call.h"

#include <fmt/core.h>

#include "engine/base/text/shown_text.h"

namespace runbook {

namespace {

constexpr std::size_t kLongestText = 400;
constexpr std::size_t kLongestArguments = 120;
constexpr std::size_t kNamed = 3;

/// For a call without a description, which a function in Lua or an older version has made.
std::string recorded_command_line(const CallState& call) {
  std::string command = string_field(call.arguments, "script");
  if (call.arguments.contains("argv")) {
    for (const Json& argument : call.arguments.at("argv")) {
      command += (command.empty() ? "" : " ") + shell_word(value_text(argument));
    }
  }
  return one_line(command, kLongestText);
}

}  // namespace

std::string intent_text(const CallState& call) {
  if (call.intents.empty() || !call.intents.back().is_object()) {
    return {};
  }
  const auto text = call.intents.back().find("text");
  return text == call.intents.back().end() || !text->is_string()
             ? std::string()
             : one_line(text->get_ref<const std::string&>(), kLongestText);
}

std::string open_call_text(const CallState& call) {
  std::string text = intent_text(call);  // has what is needed to find the call, such as its hash
  if (text.empty()) {
    text = call_description(call);
  }
  return fmt::format("{} in {}{}{}", call.primitive, call.step, text.empty() ? "" : ": ", text);
}

std::string left_out_text(const CallState& call) {
  return fmt::format("The rest of the step after {} is skipped.", call.primitive);
}

std::string open_payments_text(const RunState& state) {
  std::string text;
  std::size_t count = 0;
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (!call.resource.empty() && ++count <= kNamed) {
      text += (count == 1 ? "" : "; ") + open_call_text(call);
    }
  }
  return count <= kNamed ? text : fmt::format("{}; and {} more", text, count - kNamed);
}

std::string arguments_text(const CallState& call) {
  const bool is_one = call.arguments.is_object() && call.arguments.size() == 1;
  return one_line(value_text(is_one ? call.arguments.begin().value() : call.arguments),
                  kLongestArguments);
}

std::string call_description(const CallState& call) {
  for (const std::string& text :
       {call.description, intent_text(call), recorded_command_line(call)}) {
    if (!text.empty()) {
      return text;
    }
  }
  return call.arguments.empty() ? "" : arguments_text(call);
}

std::string described_call(const CallState& call) {
  const std::string text = call_description(call);
  return text.starts_with(call.primitive) ? text : fmt::format("{} {}", call.primitive, text);
}

std::string call_command(const CallState& call) {
  if (const std::string text = intent_text(call); !text.empty() && call.description.empty()) {
    return fmt::format("{} ({})", call.primitive, one_line(text, kLongestArguments));
  }
  const std::string command =
      call.description.empty() ? recorded_command_line(call) : call.description;
  return command.empty() ? call.primitive : "`" + one_line(command, kLongestArguments) + "`";
}

std::string listed_calls(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size() && i < kNamed; ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  return names.size() > kNamed ? text + " and more" : text;
}

}  // namespace runbook
