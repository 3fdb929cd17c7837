#pragma once
// Payments whose outcome contradicts the skip or mark of their step.

#include <string>

#include "engine/base/json.h"
#include "engine/journal/records/record.h"

namespace runbook {

struct PaymentFinding {
  std::string text{};
  bool was_mined = false;
  bool is_accepted = false;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PaymentFinding, text, was_mined, is_accepted)

namespace records {

/// Of the call's step. The key is the event that began the call.
inline constexpr ScopedRecord<PaymentFinding> kPaymentFinding{"later sources", "payment "};

}  // namespace records
}  // namespace runbook
