#include "engine/view/view.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/io/terminal/terminal_input.h"

namespace runbook {
namespace {

/// Returns how a question looks. Choices with a meaning stand one below the other, those without in
/// the line that asks.
ShownPrompt shown_prompt(const Prompt& prompt) {
  std::size_t longest = 0;
  for (const Prompt::Choice& choice : prompt.choices) {
    longest = std::max(longest, choice.word.size());
  }
  ShownPrompt shown{.lines = prompt.lines, .ask = prompt.label, .typed = {}};
  for (const Prompt::Choice& choice : prompt.choices) {
    if (choice.meaning.empty()) {
      shown.ask += (shown.ask.empty() ? "" : "  ") + choice.word;
    } else {
      shown.lines.push_back(fmt::format("  {:<{}}  {}", choice.word, longest, choice.meaning));
    }
  }
  if (shown.ask.empty()) {
    shown.ask = "press one key for your choice";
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

  void type(const std::string& text) {
    prompt_.typed = text;
    view_.prompt(&prompt_);
  }
  void ask_again(std::string ask) {
    prompt_.ask = std::move(ask);
    view_.prompt(&prompt_);
  }

 private:
  View& view_;
  Latch& asking_;
  ShownPrompt prompt_;
};

const Prompt::Choice* find_choice(const Prompt& prompt, char key) {
  const auto found = std::ranges::find_if(prompt.choices, [key](const Prompt::Choice& choice) {
    return choice.key == key || choice.also == key;
  });
  return found == prompt.choices.end() ? nullptr : &*found;
}

/// Returns "k is none of these. a, d or x: ".
std::string letters_line(const Prompt& prompt, char wrong) {
  std::string letters;
  for (std::size_t i = 0; i < prompt.choices.size(); ++i) {
    letters += i == 0 ? "" : i + 1 == prompt.choices.size() ? " or " : ", ";
    letters += prompt.choices[i].key;
  }
  return fmt::format(
      "{} is not a valid choice. {}: ", wrong == '\n' ? "Enter" : std::string(1, wrong), letters);
}

Task<std::optional<std::string>> read_choice(TerminalInput& input, const Prompt& prompt,
                                             OpenPrompt& open, CancelPtr cancel) {
  for (;;) {
    const std::optional<char> key = co_await input.key(cancel);
    if (!key) {
      co_return std::nullopt;
    }
    const char small = *key >= 'A' && *key <= 'Z' ? static_cast<char>(*key + ('a' - 'A')) : *key;
    for (const char wanted : {*key, small}) {
      if (const Prompt::Choice* choice = find_choice(prompt, wanted)) {
        open.type(std::string(1, wanted));
        co_return std::string(1, choice->key);
      }
    }
    open.ask_again(letters_line(prompt, *key));
  }
}

}  // namespace

// Whoever else wants to ask waits.
Task<std::optional<std::string>> View::ask(Loop& loop, Prompt prompt, CancelPtr cancel) {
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
    if (!prompt.choices.empty()) {
      co_return co_await read_choice(input, prompt, open, cancel);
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
