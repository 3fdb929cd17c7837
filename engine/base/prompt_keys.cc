#include "engine/base/prompt_keys.h"

namespace runbook {

std::string_view key_label(PromptKey key) {
  switch (key) {
    case PromptKey::all:
      return "[!] all";
    case PromptKey::approve:
      return "[a]pprove";
    case PromptKey::begin:
      return "[b]egin";
    case PromptKey::proceed:
      return "[c]ontinue";
    case PromptKey::deny:
      return "[d]eny";
    case PromptKey::rerun:
      return "r[e]run";
    case PromptKey::from:
      return "[f]rom";
    case PromptKey::rewind:
      return "[g]o back";
    case PromptKey::mark_failed:
      return "fa[i]led";
    case PromptKey::skip:
      return "s[k]ip";
    case PromptKey::only_steps:
      return "on[l]y steps";
    case PromptKey::mark_done:
      return "[m]ark done";
    case PromptKey::no:
      return "[n]o";
    case PromptKey::output:
      return "[o]utput";
    case PromptKey::repeat:
      return "re[p]eat";
    case PromptKey::quit:
      return "[q]uit";
    case PromptKey::resume:
      return "[r]esume";
    case PromptKey::this_step:
      return "[t]his step";
    case PromptKey::reuse:
      return "re[u]se";
    case PromptKey::new_call:
      return "ne[w]";
    case PromptKey::leave:
      return "[x] leave";
    case PromptKey::yes:
      return "[y]es";
  }
  return {};
}

}  // namespace runbook
