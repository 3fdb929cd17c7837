#include "modules/eth/transactions/fees.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

constexpr std::int64_t kEighths = 9;  ///< of a fee, in its replacement
constexpr std::int64_t kTenths = 11;  ///< what nodes take at least
constexpr unsigned kGweiDecimals = 9;

Bigint rounded_up(const Bigint& number, std::int64_t times, std::int64_t parts) {
  return (number * Bigint(times) + Bigint(parts - 1)) / Bigint(parts);
}

/// Of nothing an eighth more is nothing, and nodes want more.
Bigint bumped(const Bigint& fee) {
  return std::max(rounded_up(fee, kEighths, 8), fee + Bigint(1));
}

Bigint tip_of(const FeeData& market) {
  if (market.tip) {
    return *market.tip;
  }
  return std::max(market.gas_price - *market.base_fee, Bigint(0));
}

/// Nodes compute eth_gasPrice in the same way.
Bigint suggested_price(const FeeData& market) {
  return market.base_fee ? *market.base_fee + tip_of(market) : market.gas_price;
}

bool outbids(const Bigint& fee, const Bigint& before) {
  return fee >= rounded_up(before, kTenths, 10) && fee > before;
}

bool is_capped_by_gas_price(const FeeLimits& limits) {
  return limits.gas_price && !limits.max_fee && !limits.max_spend;
}

/// Returns the highest allowed price per gas, or nullopt if there is no limit.
std::optional<Bigint> most_per_gas(const Bigint& gas, const FeeLimits& limits) {
  if (is_capped_by_gas_price(limits)) {
    return limits.gas_price;
  }
  std::optional<Bigint> most = limits.max_fee;
  if (limits.max_spend && gas > Bigint(0)) {
    const Bigint share = *limits.max_spend / gas;
    most = most ? std::min(*most, share) : share;
  }
  return most;
}

[[noreturn]] void throw_limit(const Bigint& needed, const Bigint& most, const Bigint& gas) {
  refuse(
      Code::fee_limit,
      fmt::format(
          "the gas price is {} gwei, but the fees option allows only {} gwei at a gas limit of {}",
          needed.text_in(kGweiDecimals), most.text_in(kGweiDecimals), gas.text()),
      "raise the limit in the fees option, or wait for lower fees, then runbook resume");
}

}  // namespace

FeeLimits read_fee_limits(const Json& fees) {
  FeeLimits limits;
  if (!fees.is_object()) {
    return limits;
  }
  for (const auto& [name, value] : fees.items()) {
    std::optional<Bigint>* field = name == "max_fee"            ? &limits.max_fee
                                   : name == "max_spend"        ? &limits.max_spend
                                   : name == "max_priority_fee" ? &limits.max_priority_fee
                                   : name == "gas_price"        ? &limits.gas_price
                                                                : nullptr;
    if (field == nullptr) {
      refuse(Code::option_invalid, fmt::format("option \"fees\" has an unknown field {}; expected "
                                               "max_fee, max_spend, max_priority_fee or gas_price",
                                               name));
    }
    *field = quantity_option(fees, name);
  }
  return limits;
}

FeeLimits lower_limits(FeeLimits limits, const FeeLimits& other) {
  const auto lower = [](std::optional<Bigint>& limit, const std::optional<Bigint>& candidate) {
    if (candidate && (!limit || *candidate < *limit)) {
      limit = candidate;
    }
  };
  lower(limits.max_fee, other.max_fee);
  lower(limits.max_spend, other.max_spend);
  lower(limits.gas_price, other.gas_price);
  return limits;
}

FeeLimits empty_transfer_limits(FeeLimits limits) {
  limits.gas_price.reset();
  return limits;
}

bool is_outbid_only_by_voiding(const Fees& old, const FeeLimits& limits) {
  return is_capped_by_gas_price(limits) && !outbids(*limits.gas_price, old.most());
}

Fees limited_fees(Fees fees, std::uint64_t gas, const FeeLimits& limits) {
  const std::optional<Bigint> most = most_per_gas(Bigint(static_cast<std::int64_t>(gas)), limits);
  if (!most) {
    return fees;
  }
  if (fees.gas_price) {
    fees.gas_price = std::min(*fees.gas_price, *most);
  }
  fees.max_fee = std::min(fees.max_fee, *most);
  fees.max_priority_fee = std::min(fees.max_priority_fee, *most);
  return fees;
}

Fees first_fees(const FeeData& market, const Bigint& gas, const FeeLimits& limits) {
  const std::optional<Bigint> most = most_per_gas(gas, limits);
  Fees fees;
  Bigint needed;
  if ((limits.gas_price && !limits.max_priority_fee) || !market.base_fee) {
    fees.gas_price = limits.gas_price ? *limits.gas_price : market.gas_price;
    needed = std::max(*fees.gas_price, market.base_fee.value_or(Bigint()));
  } else {
    fees.max_priority_fee = limits.max_priority_fee ? *limits.max_priority_fee : tip_of(market);
    needed = *market.base_fee + fees.max_priority_fee;
    fees.max_fee = *market.base_fee * Bigint(2) + fees.max_priority_fee;
  }
  if (!most) {
    return fees;
  }
  if (needed > *most) {
    throw_limit(needed, *most, gas);
  }
  fees.max_fee = std::min(fees.max_fee, *most);
  return fees;
}

std::optional<Fees> bumped_fees(const Fees& old, const FeeData& market, const Bigint& gas,
                                const FeeLimits& limits) {
  const std::optional<Bigint> most = most_per_gas(gas, limits);
  const auto capped = [&](const Bigint& wanted) { return most ? std::min(wanted, *most) : wanted; };
  Fees fees;
  if (old.gas_price) {
    fees.gas_price = capped(std::max(bumped(*old.gas_price), suggested_price(market)));
    return outbids(*fees.gas_price, *old.gas_price) ? std::optional(fees) : std::nullopt;
  }
  const Bigint tip = std::max(bumped(old.max_priority_fee),
                              market.base_fee && market.tip ? *market.tip : Bigint(0));
  const Bigint base = market.base_fee ? *market.base_fee : Bigint(0);
  fees.max_fee = capped(std::max(bumped(old.max_fee), base * Bigint(2) + tip));
  fees.max_priority_fee = std::min(tip, fees.max_fee);
  const bool enough =
      outbids(fees.max_fee, old.max_fee) && outbids(fees.max_priority_fee, old.max_priority_fee);
  return enough ? std::optional(fees) : std::nullopt;
}

// An estimate above the limit of a transaction (EIP-7825) comes from a chain that has none.
std::uint64_t gas_of(std::uint64_t estimate, const Bigint& block_gas_limit) {
  const Bigint least(static_cast<std::int64_t>(estimate));
  const Bigint most(least <= Bigint(kMostGasAtOnce) ? kMostGasAtOnce
                                                    : std::numeric_limits<std::int64_t>::max());
  Bigint gas = std::min(rounded_up(least, 6, 5), most);
  if (block_gas_limit > Bigint(0)) {
    gas = std::max(least, std::min(gas, block_gas_limit));
  }
  return std::stoull(gas.text());
}

std::string fees_text(const Fees& fees) {
  return fmt::format("at most {} gwei", fees.most().text_in(kGweiDecimals));
}

Json fees_json(const Fees& fees) {
  if (fees.gas_price) {
    return {{"gas_price", fees.gas_price->text()}};
  }
  return {{"max_fee", fees.max_fee.text()}, {"max_priority_fee", fees.max_priority_fee.text()}};
}

Fees read_fees(const Json& json) {
  Fees fees;
  if (json.contains("gas_price")) {
    fees.gas_price = Bigint::parse(json.at("gas_price").get<std::string>());
    return fees;
  }
  fees.max_fee = Bigint::parse(json.at("max_fee").get<std::string>());
  fees.max_priority_fee = Bigint::parse(json.at("max_priority_fee").get<std::string>());
  return fees;
}

}  // namespace runbook::eth
