#include "engine/operator/plan_prompt.h"

#include "engine/advice/plan_answers.h"

namespace runbook {

Prompt plan_prompt(const CorrectionEntry& entry) {
  Prompt prompt;
  prompt.lines = entry_lines(entry);
  if (const std::string advice = option_advice(entry); !advice.empty()) {
    prompt.lines.push_back("  " + advice);
  }
  prompt.choices = {choice_of(PromptKey::rerun, "runs it again, with all its side effects"),
                    choice_of(PromptKey::reuse, "keeps its old work"),
                    choice_of(PromptKey::leave, "prints the command, to decide later")};
  prompt.stays = true;
  return prompt;
}

bool apply_plan_reply(CorrectionPlan& plan, std::size_t position,
                      const std::optional<std::string>& reply) {
  const bool reruns = is_key(reply, PromptKey::rerun);
  if (!reruns && !is_key(reply, PromptKey::reuse)) {
    return false;
  }
  answer_question(plan, position,
                  reruns ? CorrectionEntry::Verdict::rerun : CorrectionEntry::Verdict::reuse);
  return true;
}

}  // namespace runbook
