#pragma once
// Masks secrets before text is shortened or reformatted. The redactor on each output finds only
// whole secrets, so a secret that a cut has split would otherwise be shown.

#include <string>
#include <string_view>

namespace runbook {

/// The part of a Redactor that code outside secrets/ may depend on.
class SecretMask {
 public:
  virtual ~SecretMask() = default;
  virtual std::string redact(std::string_view text) const = 0;
};

/// Makes a redactor available to mask_session_secrets() on this thread while the object exists.
class SessionMasking {
 public:
  /// `redactor` must outlive this object.
  explicit SessionMasking(const SecretMask& redactor);
  ~SessionMasking();
  SessionMasking(const SessionMasking&) = delete;
  SessionMasking& operator=(const SessionMasking&) = delete;

 private:
  const SecretMask* redactor_;
};

/// Returns whether a session is masking its secrets on this thread.
bool is_masking_session_secrets();
/// Returns the text with "[secret NAME]" in place of each secret of the current session. Outside a
/// session, returns the text unchanged. one_line() and body_excerpt() call this function; any other
/// code that cuts text for a message must call it first.
std::string mask_session_secrets(std::string_view text);

}  // namespace runbook
