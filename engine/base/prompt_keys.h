#pragma once
// The keys of all prompts. A key has one meaning, whichever prompt offers it.

#include <optional>
#include <string>
#include <string_view>

namespace runbook {

enum class PromptKey : char {
  approve = 'a',
  begin = 'b',    ///< cancels the run, and starts a new one
  proceed = 'c',  ///< accepts a change that no finished step has used
  deny = 'd',
  rerun = 'e',  ///< --rerun
  from = 'f',   ///< --from, to apply a change
  rewind = 'g',
  mark_failed = 'i',
  skip = 'k',
  only_steps = 'l',
  mark_done = 'm',
  no = 'n',
  output = 'o',
  repeat = 'p',  ///< --repeat
  quit = 'q',
  resume = 'r',  ///< never beside another word that starts with r: a key counts after a pause
  this_step = 't',
  reuse = 'u',     ///< keeps finished work, although something has changed
  new_call = 'w',  ///< --new
  leave = 'x',
  yes = 'y',
  all = '!'
};

/// Returns "re[u]se". Its switch does not compile if two meanings share a key.
std::string_view key_label(PromptKey key);

/// Returns whether a prompt's reply is this key.
inline bool is_key(const std::optional<std::string>& reply, PromptKey key) {
  return reply == std::string(1, static_cast<char>(key));
}

}  // namespace runbook
