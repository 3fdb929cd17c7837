#include "engine/view/output/verbose_lines.h"

#include <utility>
#include <variant>

#include "engine/base/path.h"
#include "engine/view/output/clean_lines.h"
#include "engine/view/text_width.h"

namespace runbook {

std::string_view output_rule(const Style& style) {
  return style.framed && style.unicode ? "│ " : "| ";
}

void VerboseLines::event(const Event& event) {
  if (std::holds_alternative<event::StepStarted>(event.payload)) {
    Step& started = running_[event.step];
    for (auto& [path, other] : running_) {
      if (!is_under(event.step, path)) {
        started.is_concurrent = other.is_concurrent = true;
      }
    }
  } else if (std::holds_alternative<event::StepFinished>(event.payload) ||
             std::holds_alternative<event::StepMarked>(event.payload) ||
             std::holds_alternative<event::StepSkipped>(event.payload)) {
    running_.erase(event.step);
    heading_.clear();
  } else if (std::holds_alternative<event::SessionStarted>(event.payload)) {
    running_.clear();
  }
}

std::string VerboseLines::lines(const CommandOutput& output) {
  const std::string clean = clean_lines(output.text, redactor_);
  std::string_view rest = clean;
  if (const auto step = running_.find(output.step); step != running_.end()) {
    const Unfinished before =
        std::exchange(output.is_stdout ? step->second.out : step->second.err, {});
    if (rest.starts_with(before.printed)) {
      rest.remove_prefix(before.printed.size());
    }
  }
  return prefixed(output.step, rest);
}

std::string VerboseLines::unfinished(const CommandOutput& output, Timestamp now) {
  const auto step = running_.find(output.step);
  if (step == running_.end()) {
    return {};
  }
  Unfinished& line = output.is_stdout ? step->second.out : step->second.err;
  if (line.due == 0) {
    line.due = now + 1'000;
  }
  const std::string text = clean_unfinished_line(output.text, redactor_) + '\n';
  if (now < line.due || text == line.printed || text == "\n") {
    return {};
  }
  line = {text, now + 5'000};
  return prefixed(output.step, text);
}

std::string VerboseLines::prefixed(const std::string& step, std::string_view lines) {
  const auto found = running_.find(step);
  const bool is_named = found == running_.end() || found->second.is_concurrent;
  const std::string name = screen_text(step, style_.unicode);
  const std::string prefix =
      paint("  " + (is_named && !name.empty() ? name + " " : "") + std::string(output_rule(style_)),
            Color::dim, style_);
  std::string text;
  text.reserve(lines.size() + lines.size() / 2);
  // The tree has no permanent line for the start of a step.
  if (std::exchange(heading_, step) != step && style_.framed && !is_named) {
    paint_onto(text, state_symbol(State::running, style_), Color::dim, style_);
    text += " " + name + "\n";
  }
  while (!lines.empty()) {
    text.append(prefix).append(take_output_line(lines)).push_back('\n');
  }
  return text;
}

}  // namespace runbook
