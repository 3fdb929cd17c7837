#include "engine/web/pages/gate_history.h"

#include <fmt/format.h>

#include <string>

#include "engine/journal/waits/earlier_decisions.h"
#include "engine/view/wording.h"

namespace runbook::web {

Html gate_history(const RunView& run, const Question& question) {
  if (question.decisions.empty()) {
    return {};
  }
  Html items;
  for (const QuestionDecision& decision : question.decisions) {
    items += html("<li><b>{}</b> by {} at {}{}</li>",
                  {run.text.line(decision.verdict), run.text.line(decision.actor),
                   date_and_time(decision.time), html_if(": {}", run.text.line(decision.comment))});
  }
  const std::string changes = fmt::format(
      "{}", fmt::join(changes_since_decision(question.decisions.back(), question.asked), "\n"));
  return html(R"(<div class="notice"><p>Earlier decisions:</p><ul>{}</ul>{}</div>)",
              {items, html_if("<p>Changed since the last decision:</p><pre>{}</pre>",
                              run.text.block(changes))});
}

}  // namespace runbook::web
