#include "engine/cli/start/choice_prompt.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "engine/cli/shared/terminal.h"
#include "engine/session/run_reporter.h"
#include "engine/view/formats/quiet.h"

namespace runbook {

PromptKey ask_choice(Context& context, std::vector<Prompt::Choice> choices) {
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
  RunReporter reporter(*view);
  const std::optional<std::string> key = ask_before_session(reporter, std::move(prompt));
  return key ? static_cast<PromptKey>(key->front()) : PromptKey::leave;
}

QuestionObserver::QuestionObserver(Context& context)
    : view_(make_quiet_view({.out = context.out,
                             .err = context.err,
                             .log_file = {},
                             .can_ask = runbook::can_ask(context.arguments)})) {}

Task<std::optional<std::string>> QuestionObserver::ask(Loop& loop, Prompt prompt,
                                                       CancelPtr cancel) {
  return view_->ask(loop, std::move(prompt), std::move(cancel));
}

}  // namespace runbook
