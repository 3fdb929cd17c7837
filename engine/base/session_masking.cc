#include "engine/base/session_masking.h"

#include <algorithm>
#include <vector>

namespace runbook {

namespace {

thread_local std::vector<const SecretMask*> t_session_redactors;

}  // namespace

SessionMasking::SessionMasking(const SecretMask& redactor) : redactor_(&redactor) {
  t_session_redactors.push_back(redactor_);
}

SessionMasking::~SessionMasking() {
  t_session_redactors.erase(std::ranges::find(t_session_redactors, redactor_));
}

bool is_masking_session_secrets() {
  return !t_session_redactors.empty();
}

std::string mask_session_secrets(std::string_view text) {
  if (!is_masking_session_secrets()) {
    return std::string(text);
  }
  return t_session_redactors.back()->redact(text);
}

}  // namespace runbook
