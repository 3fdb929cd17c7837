#include "engine/cli/start/choice_prompt.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "engine/io/loop.h"
#include "engine/view/formats/quiet.h"

namespace runbook {
namespace {

Task<void> read_chosen_key(Loop& loop, View& view, Prompt prompt, char& key) {
  const std::optional<std::string> typed = co_await view.ask(loop, std::move(prompt), nullptr);
  key = typed.value_or("x").front();
}

}  // namespace

char ask_choice(Context& context, std::vector<Prompt::Choice> choices) {
  std::size_t margin = 0;
  for (const Prompt::Choice& choice : choices) {
    margin = std::max(margin, choice.word.size() + 4);
  }
  const std::size_t columns = context.err.size().columns;
  const std::string line_break = "\n" + std::string(margin, ' ');
  for (Prompt::Choice& choice : choices) {
    const auto lines = wrapped(choice.meaning, columns > margin ? columns - margin - 1 : 0);
    choice.meaning = fmt::format("{}", fmt::join(lines, line_break));
  }
  Prompt prompt;
  prompt.choices = std::move(choices);
  const std::unique_ptr<View> view =
      make_quiet_view({.out = context.out, .err = context.err, .log_file = {}, .can_ask = true});
  char key = 'x';
  Loop loop(context.clock);
  loop.spawn(read_chosen_key(loop, *view, std::move(prompt), key));
  loop.run();
  return key;
}

}  // namespace runbook
