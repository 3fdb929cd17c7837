#pragma once
// Masks secrets before text is shortened or reformatted. The redactor on each output finds only
// whole secrets, so a secret that a cut has split would otherwise be shown.

#include <string>
#include <string_view>

namespace runbook {

class Redactor;

/// Makes a redactor available to mask_session_secrets() on this thread while the object exists.
class SessionMasking {
 public:
  /// `redactor` must outlive this object.
  explicit SessionMasking(const Redactor& redactor);
  ~SessionMasking();
  SessionMasking(const SessionMasking&) = delete;
  SessionMasking& operator=(const SessionMasking&) = delete;

 private:
  const Redactor* redactor_;
};

/// Returns the text with "[secret NAME]" in place of each secret of the current session. Outside a
/// session, returns the text unchanged. one_line() and body_excerpt() call this function; any other
/// code that cuts text for a message must call it first.
std::string mask_session_secrets(std::string_view text);

}  // namespace runbook
