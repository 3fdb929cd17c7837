#pragma once
// How much a transaction offers for its gas: at first, and when it has to be replaced. Only
// arithmetic.

#include "modules/eth/chain/client.h"

namespace runbook::eth {

/// The fees that a transaction offers for each gas, in wei.
struct Fees {
  std::optional<Bigint> gas_price;  ///< of a legacy transaction, which does not use the others
  Bigint max_fee;
  Bigint max_priority_fee;

  /// Returns the most that a gas may cost.
  const Bigint& most() const { return gas_price ? *gas_price : max_fee; }
  bool operator==(const Fees&) const = default;
};

/// The limits that the option `fees` says. What is absent has no limit.
struct FeeLimits {
  std::optional<Bigint> max_fee;           ///< the most for each gas
  std::optional<Bigint> max_spend;         ///< the most for all gas of a transaction
  std::optional<Bigint> max_priority_fee;  ///< what is offered first
  std::optional<Bigint> gas_price;         ///< offered first; also the most, without the first two
};
/// Returns the option's limits, none if it is no table. Throws Error(Code::option_invalid) for an
/// unknown field and a negative number, Error(Code::bigint_invalid) for what is no number.
FeeLimits read_fee_limits(const Json& fees);
/// Returns `limits` with the max_fee, max_spend and gas_price of `other` where those are lower.
FeeLimits lower_limits(FeeLimits limits, const FeeLimits& other);
/// Returns the limits for an empty transfer. It must outbid a payment at its gas_price, so only
/// max_fee and max_spend apply.
FeeLimits empty_transfer_limits(FeeLimits limits);
/// Returns whether gas_price keeps a payment from outbidding `old`, which an empty transfer could.
bool is_outbid_only_by_voiding(const Fees& old, const FeeLimits& limits);
/// Returns the fees, lowered as far as the limits require for so much gas.
Fees limited_fees(Fees fees, std::uint64_t gas, const FeeLimits& limits);

/// Returns the first offer of a transaction with this gas limit. It is a legacy price if the chain
/// has no base fee, or if the limits have a gas_price and no tip. Otherwise it is twice the base
/// fee plus the tip, lowered to the limits. Throws Error(Code::fee_limit), effect none, if the
/// limits are below that legacy price or the base fee, or below the base fee plus the tip.
Fees first_fees(const FeeData& market, const Bigint& gas, const FeeLimits& limits);
/// Returns what the replacement of a transaction offers: an eighth more than `old`, or what the
/// node suggests if that is more. Returns nullopt if the limits allow less than a tenth more, which
/// is what nodes require of a replacement.
std::optional<Fees> bumped_fees(const Fees& old, const FeeData& market, const Bigint& gas,
                                const FeeLimits& limits);
/// The most gas of one transaction on chains that have such a limit (EIP-7825).
inline constexpr std::int64_t kMostGasAtOnce = 16'777'216;
/// Returns a gas limit of 1.2 times the estimate, but no more than a block (0: any) or transaction
/// may use, and never less than the estimate. REQUIRES: `estimate` is below 2^63, as the result is.
std::uint64_t gas_of(std::uint64_t estimate, const Bigint& block_gas_limit);

/// Returns "at most 2 gwei".
std::string fees_text(const Fees& fees);
/// Returns { gas_price } or { max_fee, max_priority_fee } with digits; read_fees() reads it.
Json fees_json(const Fees& fees);
/// Returns the fees again. REQUIRES: `json` is what fees_json() has returned.
Fees read_fees(const Json& json);

}  // namespace runbook::eth
