#pragma once
// What the shells ask when somebody presses Tab: `runbook __complete SHELL …`, a hidden command
// that the scripts of `runbook completion` call. The answer is made from the table of commands and
// from what the project has.

#include <string>
#include <vector>

#include "engine/cli/shared/command.h"

namespace runbook {

struct Candidate {
  std::string word;
  std::string about;  ///< one line, may be empty
};

/// What can stand where the cursor is; with `files`, any file or folder, too.
struct Candidates {
  std::vector<Candidate> list;
  bool files = false;
};

/// Returns what can stand in place of the last of these words, which were typed after the program's
/// name: only what begins with it. Fails as values_of() does.
Candidates candidates_for(Context& context, const std::vector<std::string>& words);

/// Prints what the shell asks for, and returns 0. For `bash WORDBREAKS LINE` each line is what
/// TypedLine::replacement() returns; for `zsh WORD…` and `fish WORD…` it is "word<Tab>about". The
/// line ":files" stands for files. Fails as values_of(), and with Error(usage) for other arguments.
int complete(Context& context, const std::vector<std::string>& arguments);

}  // namespace runbook
