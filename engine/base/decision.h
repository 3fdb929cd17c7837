#pragma once
// What an operator can do next. Reports, prompts, JSON and web forms only lay this value out.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/prompt_keys.h"

namespace runbook {

struct Answer {
  std::string meaning{};  ///< when it is right, and what it does; no punctuation at its end
  std::optional<CommandLine> command{};  ///< nothing if `meaning` is the whole instruction
  std::optional<PromptKey> key{};        ///< selects it at a prompt; requires a command
  bool is_recommended = false;           ///< `meaning` says so
  bool is_minor = false;                 ///< only `status` prints it
  bool repeats_calls = false;            ///< of finished once calls, so JSON omits it
  bool repeats_failed_command = false;   ///< `meaning` says so
};

struct Decision {
  std::vector<std::string> findings{};  ///< complete sentences
  std::vector<Answer> answers{};        ///< in the order in which every view shows them
  std::vector<std::string> notes{};
  Sentence text{};         ///< a hint in free form, which precedes the answers
  bool is_choice = false;  ///< runbook cannot tell which answer is right
};

}  // namespace runbook
