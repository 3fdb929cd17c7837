#pragma once
// Gives a call that signs a transaction access to the earlier payments of its step.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/error.h"

namespace runbook {

/// A payment that was abandoned before it had finished.
struct AbandonedPayment {
  std::uint64_t call = 0;  ///< SignedNonce::call
  Json intent;
  bool has_ended = false;  ///< its call is recorded as not done
  /// The intents of the finished payments that were discarded with it, and are repeated on request.
  std::vector<Json> repeated{};
};

/// Implemented by the Call of a real session. REQUIRES: in prepare or run.
class PaymentHistory {
 public:
  PaymentHistory() = default;
  virtual ~PaymentHistory() = default;
  PaymentHistory(const PaymentHistory&) = delete;
  PaymentHistory& operator=(const PaymentHistory&) = delete;

  virtual std::string step_path() const = 0;
  /// Returns the step's abandoned payments that no later call has taken over. Throws
  /// Error(secret_missing).
  virtual std::vector<AbandonedPayment> abandoned_payments() const = 0;
  /// Returns the discarded payments of steps that the recipe has not requested again, and that an
  /// equal call of this step replaces. Throws Error(secret_missing).
  virtual std::vector<AbandonedPayment> orphaned_payments() const = 0;
  /// Returns the intents of the step's finished calls of a primitive, except discarded ones.
  virtual std::vector<Json> finished_calls(const std::string& primitive) const = 0;
  /// Returns whether --fresh has assigned this call of another run to the present run.
  virtual bool has_replaced_call(const std::string& run, std::uint64_t call) const = 0;
  /// Returns whether the operator has declared that the step's changed calls replace nothing.
  virtual bool is_declared_new() const = 0;
  /// Ends the session with an unknown outcome, which the recipe cannot catch.
  [[noreturn]] virtual void stop_session(Error error) const = 0;
};

}  // namespace runbook
