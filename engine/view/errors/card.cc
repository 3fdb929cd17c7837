#include "engine/view/errors/card.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/advice/offered_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/text_width.h"

namespace runbook {

namespace {

constexpr std::size_t kNameColumns = 8;
constexpr std::size_t kTextColumn = 2 + kNameColumns + 1;
constexpr std::size_t kEllipsisColumns = 3;
constexpr std::size_t kSourceBytes = 120;

/// Returns the code after `step('name', function()`, if the line has any; otherwise the line.
std::string without_step_opening(const std::string& line) {
  constexpr std::string_view kBody = ", function() ";
  const std::size_t body = line.find(kBody);
  return line.find("step") < body && body != std::string::npos
             ? "... " + line.substr(body + kBody.size())
             : line;
}

}  // namespace

void Card::head(Code code, Color color, std::string_view sentence) {
  const std::string number = code_text(code);
  const std::string title =
      number + "  " + std::string(sentence.empty() ? code_info(code).sentence : sentence);
  const std::vector<std::string> lines = wrapped(title, room_beside(2));
  const std::string_view corner = style_.unicode ? "╷ " : ". ";
  text_ += "\n";
  text_ += style_.framed ? paint(corner, Color::dim, style_) : "";
  text_ += paint(number, color, style_) + lines.front().substr(number.size()) + "\n";
  for (std::size_t i = 1; i < lines.size(); ++i) {
    framed(lines[i]);
  }
  open_ = true;
}

/// Columns for prose behind an indentation; 0: as many as there are.
std::size_t Card::room_beside(std::size_t indentation) const {
  return style_.width == 0 ? 0 : style_.width - std::min(style_.width - 1, indentation + 1);
}

void Card::framed(std::string_view line) {
  const std::string_view rule = style_.unicode ? "│ " : "| ";
  text_ += style_.framed ? paint(rule, Color::dim, style_) : "  ";
  text_ += style_.unicode ? std::string(line) : screen_text(line, false);
  text_ += "\n";
}

void Card::row(std::string_view name, std::string_view text) {
  block_rows_ = name.empty() ? block_rows_ + 1 : 1;
  if (most_rows_ == 0 || block_rows_ <= most_rows_) {
    framed(paint(fmt::format("{:<{}}", name, kNameColumns), Color::strong, style_) + " " +
           std::string(text));
  } else if (block_rows_ == most_rows_ + 1) {
    text_.insert(text_.size() - 1, style_.unicode ? " …" : "...");
    is_shortened_ = true;
  }
}

void Card::block(std::string_view name, std::string_view text, Color color) {
  constexpr std::size_t kNarrow = 60;
  if (style_.width != 0 && style_.width < kNarrow) {
    if (!name.empty()) {
      framed(paint(name, Color::strong, style_));
    }
    for (const std::string& line : wrapped(text, room_beside(4))) {
      framed("  " + paint(line, color, style_));
    }
    return;
  }
  const std::size_t room = room_beside(kTextColumn + (most_rows_ == 0 ? 0 : kEllipsisColumns));
  for (const std::string& line : wrapped(text, room)) {
    row(std::exchange(name, {}), paint(shortened(line), color, style_));
  }
}

void Card::exact(std::string_view name, std::string_view text) {
  row(name, shortened(one_line(text, 2000)));
}

void Card::source(std::string_view name, const std::string& site, const std::string& code) {
  constexpr std::string_view kGap = "    ";
  constexpr std::size_t kUsefulColumns = 30;
  if (code.empty() || style_.width == 0) {
    exact(name,
          code.empty() ? site : fmt::format("{}{}{}", site, kGap, one_line(code, kSourceBytes)));
    return;
  }
  const auto fitted = [&](std::size_t room) {
    const std::string line = screen_text(one_line(code, 1000), style_.unicode);
    return cut_end(text_columns(line) > room ? without_step_opening(line) : line, room,
                   style_.unicode);
  };
  const std::size_t room =
      room_beside(kTextColumn + text_columns(one_line(site, 2000)) + kGap.size());
  if (room >= kUsefulColumns) {
    exact(name, fmt::format("{}{}{}", site, kGap, fitted(room)));
    return;
  }
  exact(name, site);
  if (most_rows_ != 1 && room_beside(kTextColumn) >= kUsefulColumns) {
    exact("", fitted(room_beside(kTextColumn)));
  }
}

/// Applies limit_blocks() to a line that only the terminal wraps.
std::string Card::shortened(const std::string& line) {
  if (most_rows_ == 0 || kTextColumn + text_columns(line) <= most_rows_ * style_.width) {
    return line;
  }
  is_shortened_ = true;
  return cut_end(line, most_rows_ * style_.width - kTextColumn - kEllipsisColumns, style_.unicode);
}

void Card::quote(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    framed("  " + line);
  }
}

void Card::line(std::string_view text) {
  for (const std::string& line : wrapped(text, room_beside(2))) {
    framed(line);
  }
}

void Card::close() {
  if (open_ && style_.framed) {
    text_ += paint(style_.unicode ? "╵" : "'", Color::dim, style_);
  }
  text_ += open_ ? "\n" : "";
  open_ = false;
}

void Card::say(std::string_view sentence) {
  close();
  for (const std::string& line : wrapped(sentence, room_beside(0))) {
    text_ += line + "\n";
  }
}

void Card::next(const Suggestions& steps, const RunState& state, bool prints_all) {
  if (steps.empty()) {
    return;
  }
  Suggestions printed = prints_all ? steps : printed_steps(steps);
  if (most_commands_ != 0 && printed.size() > most_commands_) {
    printed.resize(most_commands_);
  }
  begin_answers(must_choose(steps) ? "Next: choose one." : "Next:");
  for (const Suggestion& step : printed) {
    answer(step.shown_meaning() + ".", {state_option_.render(with_shown_steps(step, state))});
  }
  if (const auto applying = std::ranges::find_if(printed, &Suggestion::applies_change);
      applying != printed.end() && !applying->is_recommended) {
    answer("To repeat only some steps, use --rerun STEP for each.", {});
  }
  const auto named =
      std::ranges::find_if(steps, [](const auto& one) { return one.command != "run"; });
  if (printed.size() < steps.size() && named != steps.end() && named->command != "status") {
    text_ += fmt::format("More choices: {}\n", state_option_.render({"status", named->run}));
  }
}

void Card::next_for_scripts(const Suggestions& steps, const RunState& state) {
  close();
  if (must_choose(steps)) {
    say(kMustChoose);
  }
  const Suggestions printed = printed_steps(steps);
  std::string_view lead = "Next:";
  for (const Suggestion& step : printed) {
    text_ += fmt::format("{:<7}{}  # {}\n", std::exchange(lead, {}),
                         state_option_.render(with_shown_steps(step, state)), step.shown_meaning());
  }
  if (printed.size() < steps.size()) {
    say("The status command lists more choices.");
  }
}

void Card::begin_answers(std::string_view heading) {
  open_ = false;
  say(heading);
}

void Card::answer(std::string sentence, const std::vector<std::string>& commands,
                  bool has_command) {
  if (!sentence.empty()) {
    sentence.front() =
        static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));

    for (const std::string& line : wrapped(sentence, has_command ? 0 : room_beside(2))) {
      text_ += "  " + line + "\n";
    }
  }
  for (const std::string& command : commands) {
    text_ += "    " + paint(command, Color::strong, style_) + "\n";
  }
}

std::size_t screen_rows(std::string_view text, std::size_t columns) {
  std::size_t rows = 0;
  for (const std::string& line : wrapped(text, 0)) {
    rows += std::max<std::size_t>((text_columns(line) + columns - 1) / columns, 1);
  }
  return rows;
}

std::string next_command_lines(std::string_view command) {
  return fmt::format("Next:\n    {}\n", command);
}

std::string next_lines(const Suggestions& steps, const RunState& state,
                       const StateOption& state_option) {
  if (steps.size() == 1) {
    return next_command_lines(state_option.render(with_shown_steps(steps.front(), state)));
  }
  const Style plain;
  Card card(plain, state_option);
  card.next(steps, state);
  return plain_text(card.take());
}

std::string kept_sentence(const RunState& state) {
  const auto done = std::count_if(state.steps.begin(), state.steps.end(),
                                  [](const StepState& step) { return has_result(step.state); });
  if (done == 0) {
    return "No steps completed yet. State saved.";
  }
  return fmt::format("{} {} completed. State saved.", done, done == 1 ? "step" : "steps");
}

}  // namespace runbook
