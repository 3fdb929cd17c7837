#include "engine/view/view.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/terminal/terminal_input.h"
#include "engine/journal/log_reader.h"
#include "engine/view/output/clean_lines.h"

namespace runbook {
namespace {

/// Returns how a question looks. Choices with a meaning stand one below the other, those without in
/// the line that asks.
ShownPrompt shown_prompt(const Prompt& prompt) {
  std::size_t longest = 0;
  for (const Prompt::Choice& choice : prompt.choices) {
    longest = std::max(longest, choice.word.size());
  }
  ShownPrompt shown{.lines = prompt.lines, .ask = prompt.label, .typed = {}, .stays = prompt.stays};
  for (const Prompt::Choice& choice : prompt.choices) {
    if (choice.meaning.empty()) {
      shown.ask += (shown.ask.empty() ? "" : "  ") + choice.word;
    } else {
      shown.lines.push_back(fmt::format("  {:<{}}  {}", choice.word, longest, choice.meaning));
    }
  }
  if (shown.ask.empty()) {
    shown.ask = "type a key for your choice";
  }
  shown.ask += prompt.secret ? " (input is hidden): " : ": ";
  return shown;
}

/// Shows a question while it lives.
class OpenPrompt {
 public:
  OpenPrompt(View& view, Latch& asking, const Prompt& prompt)
      : view_(view), asking_(asking), prompt_(shown_prompt(prompt)) {
    asking_.close();
    view_.prompt(&prompt_);
  }
  ~OpenPrompt() {
    view_.prompt(nullptr);
    asking_.open();
  }
  OpenPrompt(const OpenPrompt&) = delete;
  OpenPrompt& operator=(const OpenPrompt&) = delete;

  void type(const std::string& text, bool needs_enter = false) {
    prompt_.typed = text;
    prompt_.reminder = needs_enter ? "  (press Enter)" : "";
    view_.prompt(&prompt_);
  }
  void ask_again(std::string ask) {
    prompt_.ask = std::move(ask);
    prompt_.typed.clear();
    prompt_.reminder.clear();
    view_.prompt(&prompt_);
  }

 private:
  View& view_;
  Latch& asking_;
  ShownPrompt prompt_;
};

/// Returns "approve" for "[a]pprove", "leave" for "[x] leave", "yes" for "[y]es, it finished".
std::string choice_word(const Prompt::Choice& choice) {
  std::string word = choice.word.substr(0, choice.word.find(','));
  if (const std::size_t end = word.find("] "); end != std::string::npos) {
    return word.substr(end + 2);
  }
  std::erase_if(word, [](char c) { return c == '[' || c == ']'; });
  return word;
}

/// Returns the choice whose key or whole word was typed, in any case; null if there is none.
const Prompt::Choice* find_choice(const Prompt& prompt, std::string typed) {
  typed.erase(typed.find_last_not_of(' ') + 1);
  typed.erase(0, typed.find_first_not_of(' '));
  for (char& c : typed) {
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  const auto found = std::ranges::find_if(prompt.choices, [&](const Prompt::Choice& choice) {
    return typed == std::string(1, choice.key) || typed == choice_word(choice) ||
           (choice.is_yes && (typed == "y" || typed == "yes"));
  });
  return found == prompt.choices.end() ? nullptr : &*found;
}

/// Returns "k is not a valid choice. a, d or x: ".
std::string letters_line(const Prompt& prompt, const std::string& wrong) {
  constexpr std::size_t kLongestShown = 20;
  std::string letters;
  for (std::size_t i = 0; i < prompt.choices.size(); ++i) {
    letters += i == 0 ? "" : i + 1 == prompt.choices.size() ? " or " : ", ";
    letters += prompt.choices[i].key;
  }
  const std::string shown = wrong == " " ? "Space" : one_line(wrong, kLongestShown);
  return fmt::format("{} is not a valid choice. {}: ", wrong.empty() ? "Enter" : shown, letters);
}

Task<void> cancel_after_pause(Loop& loop, CancelPtr reading, CancelPtr next_key) {
  constexpr std::chrono::milliseconds kPause{750};
  try {
    co_await loop.sleep(kPause, next_key);
  } catch (const Cancelled&) {
    co_return;
  }
  reading->request(CancelReason::timeout);
}

/// Reads a line, or a single key that no other key follows. If the first key counted at once,
/// "abort" would approve a gate, and the rest of the word would answer the next prompt.
Task<std::optional<std::string>> read_key_or_word(Loop& loop, TerminalInput& input,
                                                  OpenPrompt& open, CancelPtr cancel) {
  const CancelPtr reading = cancel ? cancel->child() : Cancel::root();
  CancelPtr next_key = Cancel::root();
  std::string typed;
  const std::function<void(const std::string&)> changed = [&](const std::string& text) {
    typed = text;
    open.type(text, text.size() > 1);
    std::exchange(next_key, Cancel::root())->request(CancelReason::stop);
    if (text.size() == 1) {
      loop.spawn(cancel_after_pause(loop, reading, next_key));
    }
  };
  std::optional<std::string> line;
  try {
    line = co_await input.line(changed, reading);
  } catch (const Cancelled&) {
    line = typed;
  }
  next_key->request(CancelReason::stop);
  if (cancel && cancel->requested()) {
    throw Cancelled(cancel->reason());
  }
  co_return line;
}

Task<std::optional<std::string>> read_choice(Loop& loop, TerminalInput& input, const Prompt& prompt,
                                             OpenPrompt& open, CancelPtr cancel) {
  for (;;) {
    std::optional<std::string> typed = co_await read_key_or_word(loop, input, open, cancel);
    if (!typed) {
      co_return typed;
    }
    if (const Prompt::Choice* choice = find_choice(prompt, *typed)) {
      co_return std::string(1, choice->key);
    }
    open.ask_again(letters_line(prompt, *typed));
  }
}

}  // namespace

Task<void> View::print_log(Loop& loop, std::string log, CancelPtr cancel) {
  LogReader reader(log, true);
  print_output("\n");
  for (std::string lines = reader.read(); !lines.empty(); lines = reader.read()) {
    print_output(clean_lines(lines, *redactor));
    co_await loop.sleep(std::chrono::milliseconds(1), cancel);
  }
}

// Whoever else wants to ask waits.
Task<std::optional<std::string>> View::ask(Loop& loop, Prompt prompt, CancelPtr cancel) {
  for (const CommandLine& command : prompt.commands) {
    std::ranges::replace(prompt.lines, "  " + line_text(command),
                         "  " + prompt_state_.line(command));
  }
  std::shared_ptr<Latch> asking = asking_.lock();
  if (!asking) {
    asking = std::make_shared<Latch>(loop);
    asking->open();
    asking_ = asking;
  }
  try {
    while (!asking->is_open()) {
      co_await asking->wait(cancel);
    }
    TerminalInput input(loop);
    OpenPrompt open(*this, *asking, prompt);
    while (!prompt.choices.empty()) {
      const std::optional<std::string> key =
          co_await read_choice(loop, input, prompt, open, cancel);
      const std::string log = key ? find_choice(prompt, *key)->log : "";
      if (log.empty()) {
        co_return key;
      }
      this->prompt(nullptr);
      co_await print_log(loop, log, cancel);
      open.ask_again(shown_prompt(prompt).ask);
    }
    std::function<void(const std::string&)> changed = [&open, &prompt](const std::string& text) {
      open.type(prompt.secret ? std::string() : text);
    };
    co_return co_await input.line(std::move(changed), cancel);
  } catch (const Cancelled&) {
    co_return std::nullopt;  // it was answered elsewhere, or the session stops
  }
}

}  // namespace runbook
