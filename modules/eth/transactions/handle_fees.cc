#include "modules/eth/transactions/handle_fees.h"

#include <fmt/format.h>

#include <map>
#include <set>

namespace runbook::eth {

namespace {

struct HandleFees {
  std::map<std::string, Json> created;  ///< url_and_fees() by the name of the handle
  std::map<std::string, Json> resumed;  ///< the option `fees` by the name of the handle
  std::set<std::string> warnings;
};

Json fees_option(const Call& call) {
  return call.options().value("fees", Json());
}

Json url_and_fees(const Call& call) {
  return Json::array({call.text("url"), fees_option(call)});
}

std::string handle_name(const Call& call) {
  return call.text_or("chain", "");
}

/// Older intents do not say it, but a call without fees has none of its own.
FeeSource recorded_fee_source(const Call& call) {
  if (call.intents().empty()) {
    return FeeSource::call;
  }
  const FeeSource source = read_fee_source(call.intent());
  return source == FeeSource::unknown && fees_option(call).is_null() ? FeeSource::handle : source;
}

/// Returns the fields of the handle's `current` fees that the call has not overridden.
Json inherited_fees(const Call& call, const Json& current) {
  const Json own = fees_option(call);
  const Json earlier = call.intents().empty() ? Json() : call.intent().value("handle_fees", Json());
  Json inherited = Json::object();
  if (own.is_object() && earlier.is_object() && current.is_object()) {
    for (const auto& [name, value] : current.items()) {
      if (own.value(name, Json()) == earlier.value(name, Json())) {
        inherited[name] = value;
      }
    }
  }
  return inherited;
}

void warn_once(Call& call, const std::string& text) {
  if (call.host().of_session<HandleFees>().warnings.insert(text).second) {
    call.warn("fee limit", text);
  }
}

}  // namespace

// A recipe may also call eth.connect itself, so a later call does not replace the first.
void note_handle(Call& call) {
  call.host().of_session<HandleFees>().created.try_emplace(handle_name(call), url_and_fees(call));
}

void note_resumed_handle(Call& call) {
  call.host().of_session<HandleFees>().resumed[handle_name(call)] = fees_option(call);
}

void record_fee_source(Call& call, TransactionIntent& intent) {
  const auto& created = call.host().of_session<HandleFees>().created;
  const auto handle = created.find(handle_name(call));
  intent.fees_from = FeeSource::call;
  if (handle == created.end() || handle->second.front() != call.text("url")) {
    return;
  }
  const Json& fees = handle->second.back();
  if (fees == fees_option(call)) {
    intent.fees_from = FeeSource::handle;
  } else {
    intent.handle_fees = fees.is_object() ? fees : Json::object();
  }
}

std::string recorded_limit_note(Call& call) {
  const bool follows_handle =
      recorded_fee_source(call) == FeeSource::handle &&
      call.host().of_session<HandleFees>().created.contains(handle_name(call));
  if (follows_handle || call.intents().empty()) {
    return {};
  }
  return ". The limit is recorded with this call, so a higher one applies only after the call is "
         "marked not-done";
}

FeeLimits fee_limits_of(Call& call) {
  const FeeLimits own = read_fee_limits(fees_option(call));
  const auto& resumed = call.host().of_session<HandleFees>().resumed;
  const auto handle = resumed.find(handle_name(call));
  const FeeSource source = recorded_fee_source(call);
  if (handle == resumed.end()) {
    return own;
  }
  if (source == FeeSource::call) {  // never raised: the call may have set an equal limit itself
    return lower_limits(own, read_fee_limits(inherited_fees(call, handle->second)));
  }
  const FeeLimits current = read_fee_limits(handle->second);
  return source == FeeSource::handle ? current : lower_limits(own, current);
}

void warn_if_above_limits(Call& call, const TransactionIntent& intent) {
  const Fees& signed_fees = intent.newest().fees;
  const Fees allowed = limited_fees(signed_fees, intent.gas, fee_limits_of(call));
  if (allowed.most() < signed_fees.most()) {
    warn_once(call, fmt::format("the fees option now allows {}, but a lower limit cannot withdraw "
                                "a signed transaction, which can still be mined: {}",
                                fees_text(allowed), intent_text(intent)));
  }
}

void warn_of_limited_transfer(Call& call, const TransactionIntent& empty) {
  warn_once(call, fmt::format("the fees option prevents a higher fee for the "
                              "zero-value transfer with {}{}",
                              intent_text(empty), recorded_limit_note(call)));
}

}  // namespace runbook::eth
