#pragma once
// What an operator can do next. Reports, prompts, JSON and web forms only lay this value out.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/prompt_keys.h"

namespace runbook {

/// A step that a correction affects, or the same step in several items of a loop.
struct CorrectionEntry {
  enum class Verdict : std::uint8_t { rerun, reuse, undecided };

  Verdict verdict = Verdict::undecided;
  std::vector<std::string> steps{};  ///< the paths that its flags name
  std::string title{};
  bool is_outdated = false;              ///< otherwise it only depends on an outdated step
  bool has_dependents = false;           ///< other entries may need its rerun
  std::optional<std::size_t> same_as{};  ///< the position of the entry whose verdict it takes
  // Of an undecided entry:
  std::string evidence{};           ///< follows the title
  std::string prevention{};         ///< the options that would decide it; may be empty
  std::vector<std::string> tags{};  ///< the Git tags to delete before a rerun, as shell words
};
using CorrectionPlan = std::vector<CorrectionEntry>;

struct Answer {
  std::string meaning{};  ///< when it is right, and what it does; no punctuation at its end
  std::optional<CommandLine> command{};  ///< nothing if `meaning` is the whole instruction
  std::optional<PromptKey> key{};        ///< selects it at a prompt; requires a command
  bool is_recommended = false;           ///< `meaning` says so
  bool is_minor = false;                 ///< only `status` prints it
  bool repeats_calls = false;            ///< of finished once calls, so JSON omits it
  bool repeats_failed_command = false;   ///< `meaning` says so
  CorrectionPlan plan{};                 ///< if it answers a correction; `command` has its flags
};

struct Decision {
  std::vector<std::string> findings{};  ///< complete sentences
  std::vector<Answer> answers{};        ///< in the order in which every view shows them
  std::vector<std::string> notes{};
  Sentence text{};         ///< a hint in free form, which precedes the answers
  bool is_choice = false;  ///< runbook cannot tell which answer is right
};

}  // namespace runbook
