#include "engine/view/errors/card.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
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

void Card::next(const Decision& decision, bool prints_all) {
  if (decision.answers.empty() && decision.text.empty()) {
    return;
  }
  const bool has_plan = !decision.answers.empty() && !decision.answers.front().plan.empty();
  begin_answers(decision.is_choice && !has_plan ? "Next: choose one." : "Next:");
  if (!decision.text.empty()) {  // not wrapped, because it may contain commands
    for (const std::string& line : wrapped(plain_text(sentence_text(decision.text)), 0)) {
      text_ += "  " + line + "\n";
    }
  }
  bool has_omitted = false;
  for (const Answer& one : decision.answers) {
    if (prints_all || !one.is_minor) {
      answer(one);
    } else {
      has_omitted = true;
    }
  }
  const auto named = std::ranges::find_if(decision.answers, [](const Answer& one) {
    return one.command && one.command->command != "run";
  });
  if (has_omitted && named != decision.answers.end() && named->command->command != "status") {
    text_ += fmt::format("More choices: {}\n", state_option_.line({"status", named->command->run}));
  }
}

void Card::begin_answers(std::string_view heading) {
  open_ = false;
  say(heading);
}

void Card::answer(Answer shown) {
  if (std::string sentence = std::move(shown.meaning); !sentence.empty()) {
    if (shown.command && !shown.command->comment.empty()) {
      sentence += "; " + std::exchange(shown.command->comment, {});
    }
    sentence.front() =
        static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
    for (const std::string& line : wrapped(plain_text(sentence) + ".", room_beside(2))) {
      text_ += "  " + line + "\n";
    }
  }
  if (shown.command) {
    text_ += "    " + paint(plain_text(state_option_.line(*shown.command)), Color::strong, style_) +
             "\n";
  }
}

Decision with_typed_steps(Decision decision, const RunState& state) {
  for (Answer& answer : decision.answers) {
    if (answer.command) {
      answer.command = with_shown_steps(*answer.command, state);
    }
  }
  return decision;
}

std::string next_command_lines(std::string_view command) {
  return fmt::format("Next:\n    {}\n", command);
}

std::string next_lines(const Decision& decision, const RunState& state,
                       const StateOption& state_option) {
  Decision shown = with_typed_steps(decision, state);
  if (shown.answers.size() == 1 && shown.answers.front().plan.empty()) {
    shown.answers.front().meaning.clear();
    shown.is_choice = false;
  }
  const Style plain;
  Card card(plain, state_option);
  card.next(shown);
  return card.take();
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
