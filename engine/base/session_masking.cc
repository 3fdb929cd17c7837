#include "engine/base/session_masking.h"

#include <algorithm>
#include <vector>

#include "engine/base/secrets/redactor.h"

namespace runbook {

namespace {

thread_local std::vector<const Redactor*> t_session_redactors;

}  // namespace

SessionMasking::SessionMasking(const Redactor& redactor) : redactor_(&redactor) {
  t_session_redactors.push_back(redactor_);
}

SessionMasking::~SessionMasking() {
  t_session_redactors.erase(std::ranges::find(t_session_redactors, redactor_));
}

std::string mask_session_secrets(std::string_view text) {
  if (t_session_redactors.empty()) {
    return std::string(text);
  }
  return t_session_redactors.back()->redact(text);
}

}  // namespace runbook
