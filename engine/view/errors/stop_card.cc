#include "engine/view/errors/stop_card.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/errors/card.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {
namespace {

struct HintParts {
  struct Answer {
    std::string text;
    std::vector<std::string> commands{};
  };
  std::vector<std::string> findings, notes;
  std::vector<Answer> answers;
};

/// Returns the position of a command that starts the line or follows a colon; otherwise its length.
std::size_t hinted_command_start(std::string_view line) {
  constexpr std::array<std::string_view, 5> kPrograms{"runbook ", "git ", "cd ", "mv ", "rm "};
  for (std::size_t at = 0; at < line.size(); at = line.find(": ", at)) {
    at = std::min(line.find_first_not_of(": ", at), line.size());
    if (std::ranges::any_of(kPrograms,
                            [&](auto name) { return line.substr(at).starts_with(name); })) {
      return at;
    }
  }
  return line.size();
}

/// Returns the length of the command at the start of the text. A quoted value may span lines.
std::size_t hinted_command_length(std::string_view text) {
  constexpr std::array<std::string_view, 5> kEnds{"\n", "  ", "; ", ", then", " ("};
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\'') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && text[at] == '\\') {
      ++at;
    } else if (!is_quoted && std::ranges::any_of(kEnds, [&](auto end) {
                 return text.substr(at).starts_with(end);
               })) {
      return at;
    }
  }
  return text.size();
}

/// Moves the command at the start of the hint, and its comment, into the answer.
void take_hinted_command(std::string_view& hint, HintParts::Answer& answer) {
  constexpr std::string_view kComment = "  # ";
  answer.commands.emplace_back(hint.substr(0, hinted_command_length(hint)));
  hint.remove_prefix(answer.commands.back().size());
  if (hint.starts_with(kComment)) {
    const std::string_view comment = hint.substr(0, hint.find('\n'));
    if (answer.text.empty()) {  // a list of runs
      answer.commands.back() += comment;
    } else {
      answer.text.append("; ").append(comment.substr(kComment.size()));
    }
    hint.remove_prefix(comment.size());
  }
}

HintParts hint_parts(std::string_view hint) {
  constexpr std::string_view kNote = "note: ";
  HintParts parts;
  for (; !hint.empty();
       hint.remove_prefix(std::min(hint.find_first_not_of(",; \n"), hint.size()))) {
    const std::string_view line = hint.substr(0, hint.find('\n'));
    const std::string_view text =
        line.substr(0, line.ends_with(':') ? line.size() : hinted_command_start(line));
    hint.remove_prefix(text.size());
    if (text == line && line.starts_with(kNote)) {
      parts.notes.emplace_back(line.substr(kNote.size()));
    } else if (text == line && line.ends_with('.') && parts.answers.empty()) {
      parts.findings.emplace_back(line);
    } else if (!text.empty() || parts.answers.empty()) {
      parts.answers.push_back({std::string(text.substr(0, text.find_last_not_of(".: ") + 1))});
    }
    if (text != line) {
      take_hinted_command(hint, parts.answers.back());
    }
  }
  return parts;
}

void add_stop_findings(Card& card, const Error& error, const HintParts& parts) {
  card.head(error.code, Color::wait, error.message);
  if (const std::string site = site_of(error.detail, nullptr); !site.empty()) {
    card.exact("at", site);
  }
  for (const std::string& finding : parts.findings) {
    card.line(finding);
  }
  for (const std::string& note : parts.notes) {
    card.block("note", note);
  }
}

}  // namespace

bool is_stop_error(const Error& error) {
  const int exit = code_info(error.code).exit;
  return exit >= 10 && exit <= 12;
}

Error with_confirmed_restart(Error error, bool can_ask) {
  constexpr std::string_view kFlag = " --restart";
  const std::string& command = string_field(error.detail, "repeating_restart");
  const std::size_t start = error.hint.find(command);
  const std::size_t flag = command.ends_with(kFlag) ? command.rfind(kFlag) : command.find(kFlag);
  if (!can_ask && start != std::string::npos && flag != std::string::npos) {
    error.hint.insert(start + flag + kFlag.size(), " --yes");
  }
  return error;
}

std::string stop_findings(const Error& error, const Style& style, const std::string& heading) {
  const StateOption none;
  Card card(style, none);
  add_stop_findings(card, error, hint_parts(error.hint));
  card.begin_answers(heading);
  return card.take();
}

std::string stop_card(const Error& error, const Style& style, const StateOption& state_option,
                      bool has_findings) {
  const HintParts parts = hint_parts(plain_text(state_option.put_into(error.hint)));
  Card card(style, state_option);
  if (has_findings) {
    add_stop_findings(card, error, parts);
  }
  if (!parts.answers.empty()) {
    card.begin_answers(error.detail.contains("answers") ? "Next: choose one." : "Next:");
  }
  for (const auto& [text, commands] : parts.answers) {
    const char* end = text.ends_with(" then") || text.ends_with(" first run") ? ":" : ".";
    const bool may_end_with_command =
        commands.empty() && (text.find(": ") != std::string::npos || !commands_in(text).empty());
    card.answer(text.empty() || may_end_with_command ? text : text + end, commands);
  }
  return card.take();
}

}  // namespace runbook
