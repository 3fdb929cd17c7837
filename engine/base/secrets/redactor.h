#pragma once
// The redactor masks secrets in whatever leaves the program: one of them guards every sink.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/session_masking.h"

namespace runbook {

/// Replaces the values that it knows by "[secret NAME]", in every form in which a tool may print
/// them (secret_forms.h). For one thread.
class Redactor final : public SecretMask {
 public:
  Redactor();
  ~Redactor() override;
  /// Masks a value from now on. Throws Error(secret_too_short) if it has fewer than 6 bytes.
  void add(std::string_view name, std::string_view value);
  /// Returns whether there is no secret to mask.
  bool empty() const;
  /// Calls `told`, in place of the one before, with each value that is added from now on.
  void tell(std::function<void(std::string_view value)> told) { told_ = std::move(told); }
  /// Returns the text with "[secret NAME]" in place of each secret.
  std::string redact(std::string_view text) const override;
  std::string redact(const std::string& text) const { return redact(std::string_view(text)); }
  std::string redact(const char* text) const { return redact(std::string_view(text)); }
  /// Returns the value with all its strings masked, keys included.
  Json redact(const Json& value) const;

  /// A secret in a text.
  struct Place {
    std::string name;
    std::size_t begin, end;
  };
  /// Returns where secrets stand in the text, in their order. Those that overlap are one place,
  /// with the name of the longest.
  std::vector<Place> places(std::string_view text) const;
  /// Returns how many bytes of a text whose end was cut off can go through redact(): what follows
  /// may be half a secret.
  std::size_t whole_length(std::string_view beginning) const;

  /// Masks a stream whose secrets may come in two pieces: what may be the beginning of one is held
  /// back.
  class Stream {
   public:
    /// Makes a stream that `redactor` must outlive.
    explicit Stream(const Redactor& redactor) : redactor_(redactor) {}
    /// Returns what can be shown now, masked.
    std::string write(std::string_view chunk);
    /// Returns what was held back, masked: nothing more will come.
    std::string finish();

   private:
    const Redactor& redactor_;
    std::string pending_;
    std::size_t written_ = 0;  ///< leading bytes of pending_ that were written: a secret may have
                               ///< begun in them
    std::size_t hidden_ = 0;   ///< leading bytes of pending_ whose mask is already written
  };

 private:
  struct Automaton;
  std::unique_ptr<Automaton> automaton_;
  std::function<void(std::string_view value)> told_;
  friend class Stream;
};

}  // namespace runbook
