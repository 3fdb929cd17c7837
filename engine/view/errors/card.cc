#include "engine/view/errors/card.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/advice/titled_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/text_width.h"

namespace runbook {

namespace {

constexpr std::size_t kNameColumns = 8;
constexpr std::size_t kTextColumn = 2 + kNameColumns + 1;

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
  for (const std::string& line : wrapped(text, room_beside(kTextColumn))) {
    framed(paint(fmt::format("{:<{}}", name, kNameColumns), Color::strong, style_) + " " +
           paint(line, color, style_));
    name = {};
  }
}

void Card::exact(std::string_view name, std::string_view text) {
  framed(paint(fmt::format("{:<{}}", name, kNameColumns), Color::strong, style_) + " " +
         one_line(text, 2000));
}

void Card::quote(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    framed("  " + line);
  }
}

void Card::advice(const Error& error, const std::vector<std::string>& repeats) {
  const std::string_view hint = error.hint.empty() ? code_info(error.code).hint : error.hint;
  if (!hint.empty()) {
    block("hint", state_option_.put_into(hint));
  }
  for (const std::string& sentence : repeats) {
    block("warning", sentence);
  }
  exact("more", "runbook explain " + code_text(error.code));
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

void Card::next(const Suggestions& steps, const StepTitles& titles) {
  close();
  std::vector<std::pair<std::string, std::string>> rows;
  std::size_t command_columns = 0;
  std::size_t meaning_columns = 0;
  for (const Suggestion& step : printed_steps(steps)) {
    const auto& [command, meaning] = rows.emplace_back(
        state_option_.render(step, titles), titled_message(titles, step.shown_meaning()));
    command_columns = std::max(command_columns, text_columns(command));
    meaning_columns = std::max(meaning_columns, text_columns(meaning));
  }
  if (must_choose(steps)) {
    say(kMustChoose);
  }
  constexpr std::size_t kLead = 7;
  constexpr std::size_t kBetween = 4;
  const bool is_beside =
      style_.width == 0 || kLead + command_columns + kBetween + meaning_columns < style_.width;
  std::string_view lead = "Next:";
  for (const auto& [command, meaning] : rows) {
    if (is_beside) {
      text_ += fmt::format("{:<{}}{:<{}}  {}\n", lead, kLead, command, command_columns,
                           paint("# " + meaning, Color::dim, style_));
    } else {
      text_ += lead.empty() ? "" : std::string(lead) + "\n";
      for (const std::string& line : wrapped(meaning, room_beside(4))) {
        text_ += "  " + paint("# " + line, Color::dim, style_) + "\n";
      }
      text_ += "  " + command + "\n";
    }
    lead = {};
  }
  if (!rows.empty() && steps.size() > rows.size()) {
    say("The status command lists more choices.");
  }
}

std::string next_lines(const Suggestions& steps, const RunState& state,
                       const StateOption& state_option) {
  const StepTitles titles(state);
  if (steps.size() == 1) {
    return fmt::format("Next:  {}\n", state_option.render(steps.front(), titles));
  }
  const Style plain;
  Card card(plain, state_option);
  card.next(steps, titles);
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
