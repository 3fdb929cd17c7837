#include "modules/eth/sending/replaced_payments.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/command_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/module/payment_history.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/payment_fate.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

/// A payment of a run that this one replaces.
struct InheritedPayment {
  EarlierPayment payment;
  std::string step;     ///< that made it
  std::string owner{};  ///< the step of this run that makes an equal call
};

/// Those that this session has not yet found to be settled, by account.
struct InheritedPayments {
  std::map<std::string, std::vector<InheritedPayment>> by_account;
};

/// The claims of this session's steps on the run's own abandoned payments, by call.
struct PaymentClaims {
  std::map<std::uint64_t, std::string> claimed_by;  ///< the one step that replaces an orphan
  std::map<std::uint64_t, std::string> adopted_by;  ///< known before the journal has it
  std::set<std::uint64_t> settled;                  ///< orphans that can no longer be mined
};

bool is_same_call(const EarlierPayment& one, const EarlierPayment& other) {
  return one.run == other.run && one.call == other.call;
}

/// Returns the finished payments of the run and step of `row`.
std::vector<TransactionIntent> finished_beside(const std::vector<SignedNonce>& kept,
                                               const SignedNonce& row) {
  std::vector<TransactionIntent> finished;
  for (const SignedNonce& one : kept) {
    if (one.state == SignedNonce::State::paid && one.call != row.call && one.run == row.run &&
        one.step == row.step) {
      const Json intent = parse_json(one.intent, "a signed transaction");
      if (intent.contains("alternatives")) {
        finished.push_back(read_intent(intent));
      }
    }
  }
  return finished;
}

/// Assigns an inherited payment to the step that has signed an equal one with its nonce in an
/// earlier session, and removes it if that step has adopted it.
void assign_to_signer(std::vector<InheritedPayment>& inherited, const std::string& step,
                      const std::string& signed_text) {
  const Json json = parse_json(signed_text, "a signed transaction");
  if (!json.contains("alternatives")) {
    return;
  }
  const TransactionIntent own = read_intent(json);
  for (InheritedPayment& one : inherited) {
    if (one.payment.intent.nonce == own.nonce && does_the_same(one.payment.intent, own)) {
      one.owner = step;
    }
  }
  std::erase_if(inherited, [&own](const InheritedPayment& one) {
    return one.payment.intent.nonce == own.nonce && one.payment.intent.own == own.own &&
           does_the_same(one.payment.intent, own);
  });
}

Task<std::vector<InheritedPayment>> read_inherited(Call& call, const PaymentHistory& history,
                                                   std::string resource) {
  const std::string& run = call.host().run_id;
  const std::vector<OpenIntent> open = co_await call.open_intents(resource);
  const std::vector<SignedNonce> kept = co_await call.signed_nonces(resource, 0);
  std::vector<InheritedPayment> inherited;
  for (const SignedNonce& one : kept) {
    const bool is_recorded = history.has_replaced_call(one.run, one.call);
    if (one.run == run || (!is_recorded && one.state != SignedNonce::State::replaced)) {
      continue;
    }
    const Json intent = parse_json(one.intent, "a signed transaction");
    if (is_recorded ? intent.contains("alternatives") : intent.value("replaced_by", "") == run) {
      EarlierPayment payment{.run = one.run,
                             .call = one.call,
                             .intent = read_intent(intent),
                             .repeated = finished_beside(kept, one)};
      inherited.push_back({.payment = std::move(payment), .step = one.step});
    }
  }
  const auto assign = [&](const auto& rows) {
    for (const auto& row : rows) {
      if (row.run == run && !inherited.empty()) {
        assign_to_signer(inherited, row.step, row.intent);
      }
    }
  };
  assign(kept);
  assign(open);
  co_return inherited;
}

/// Makes the step the owner of one inherited payment that equals `wanted`, preferably of its own.
/// Any step may replace an equal payment, because the new run may have other names.
void claim_equal(std::vector<InheritedPayment>& inherited, const std::string& step,
                 const TransactionIntent& wanted) {
  InheritedPayment* chosen = nullptr;
  for (InheritedPayment& one : inherited) {
    if (!does_the_same(one.payment.intent, wanted)) {
      continue;
    }
    if (one.owner == step) {
      return;
    }
    if (one.owner.empty() && (chosen == nullptr || (one.step == step && chosen->step != step))) {
      chosen = &one;
    }
  }
  if (chosen != nullptr) {
    chosen->owner = step;
  }
}

bool is_equal(const TransactionIntent& one, const TransactionIntent& other) {
  return one.sender == other.sender && does_the_same(one, other);
}

/// A different call replaces a payment too, unless it has a purpose of its own.
bool replaces(const PaymentHistory& history, const TransactionIntent& wanted,
              const EarlierPayment& payment) {
  const TransactionIntent& old = payment.intent;
  if (account_resource(old.chain, "") != account_resource(wanted.chain, "")) {
    return false;
  }
  const auto is_wanted = [&wanted](const TransactionIntent& one) { return is_equal(one, wanted); };
  return is_wanted(old) ||
         (!history.is_declared_new() && (old.name.empty() || old.name == wanted.name) &&
          std::ranges::none_of(payment.repeated, is_wanted));
}

/// Returns whether `wanted` may proceed despite a mined payment: a top-up of the step counts it as
/// funds, or `wanted` tops up a recipient that the step had paid before it.
bool is_covered_by_top_up(const PaymentHistory& history, const EarlierPayment& payment,
                          const TransactionIntent& wanted, bool is_remainder) {
  const std::string& to = payment.intent.to;
  if (is_remainder && (to == wanted.to || std::ranges::count(payment.repeated, wanted.to,
                                                             &TransactionIntent::to) > 0)) {
    return true;
  }
  return !to.empty() &&
         std::ranges::any_of(history.finished_calls("eth.top_up"), [&to](const Json& intent) {
           return intent.contains("alternatives")
                      ? read_intent(intent).to == to
                      : string_field(intent, "to") == checksum_address(to);
         });
}

std::vector<EarlierPayment> own_payments(Call& call, const PaymentHistory& history) {
  std::vector<EarlierPayment> payments;
  for (const AbandonedPayment& one : history.abandoned_payments()) {
    payments.push_back({.run = call.host().run_id,
                        .call = one.call,
                        .intent = read_intent(one.intent),
                        .has_ended = one.has_ended});
    for (const Json& intent : one.repeated) {
      payments.back().repeated.push_back(read_intent(intent));
    }
  }
  return payments;
}

/// One call of take_replaced(), in whose frame it lives.
struct Replacer {
  Call& call;
  const PaymentHistory& history;
  const TransactionIntent& wanted;
  std::vector<InheritedPayment>& inherited;
  const std::string step = history.step_path();
  PaymentClaims& claims = call.host().of_session<PaymentClaims>();

  std::optional<EarlierPayment> claim_orphan() const;
  std::vector<EarlierPayment> candidates(bool with_orphan) const;
  bool is_adopted_elsewhere(const EarlierPayment& payment) const;
  bool forget(const EarlierPayment& payment) const;
  TransactionIntent adopt(const EarlierPayment& payment) const;
  [[noreturn]] void stop_for_mined(const EarlierPayment& payment, PaymentFate fate) const;
};

/// Returns one equal payment of a step that the recipe has not requested again. If the recipe
/// requests that step after an adoption, the step pays again, so the number of payments is right.
std::optional<EarlierPayment> Replacer::claim_orphan() const {
  std::optional<EarlierPayment> chosen;
  for (const AbandonedPayment& one : history.orphaned_payments()) {
    const auto claim = claims.claimed_by.find(one.call);
    const bool is_free = claim == claims.claimed_by.end();
    if (claims.settled.contains(one.call) ||
        (is_free ? chosen.has_value() : claim->second != step)) {
      continue;
    }
    EarlierPayment payment{
        .run = call.host().run_id, .call = one.call, .intent = read_intent(one.intent)};
    if (is_equal(payment.intent, wanted) && replaces(history, wanted, payment)) {
      chosen = std::move(payment);
    }
  }
  if (chosen) {
    claims.claimed_by[chosen->call] = step;
  }
  return chosen;
}

bool Replacer::is_adopted_elsewhere(const EarlierPayment& payment) const {
  const auto adopter = claims.adopted_by.find(payment.call);
  return payment.run == call.host().run_id && adopter != claims.adopted_by.end() &&
         adopter->second != step;
}

/// Releases a settled payment. Returns whether the step may now claim another one.
bool Replacer::forget(const EarlierPayment& payment) const {
  if (payment.run == call.host().run_id) {
    return claims.claimed_by.contains(payment.call) && claims.settled.insert(payment.call).second;
  }
  return std::erase_if(inherited, [&payment](const InheritedPayment& one) {
           return is_same_call(one.payment, payment);
         }) > 0;
}

std::vector<EarlierPayment> Replacer::candidates(bool with_orphan) const {
  std::vector<EarlierPayment> payments = own_payments(call, history);
  claim_equal(inherited, step, wanted);
  for (const InheritedPayment& one : inherited) {
    if (one.owner.empty() ? one.step == step && !is_equal(one.payment.intent, wanted)
                          : one.owner == step) {
      payments.push_back(one.payment);
    }
  }
  std::erase_if(payments,
                [this](const EarlierPayment& one) { return !replaces(history, wanted, one); });
  if (std::optional<EarlierPayment> orphan = with_orphan ? claim_orphan() : std::nullopt) {
    payments.push_back(std::move(*orphan));
  }
  return payments;
}

TransactionIntent Replacer::adopt(const EarlierPayment& payment) const {
  std::erase_if(inherited, [&payment](const InheritedPayment& one) {
    return one.payment.intent.nonce == payment.intent.nonce;
  });
  if (payment.run == call.host().run_id) {
    claims.adopted_by[payment.call] = step;
  }
  const std::string text =
      fmt::format("{} has already sent this transaction: {}",
                  payment.run == call.host().run_id ? "an earlier attempt" : "the superseded run",
                  intent_text(payment.intent));
  call.log(Stream::err, text);
  call.notice(fmt::format("{}: {}", step, text));
  return payment.intent;
}

void Replacer::stop_for_mined(const EarlierPayment& payment, PaymentFate fate) const {
  const std::string& run = call.host().run_id;
  history.stop_session(Error(
      Code::outcome_unknown,
      fmt::format("{} now sends a different transaction than {}, whose abandoned transaction {} "
                  "({}). An operator must decide whether to send the new one as well",
                  step, payment.run == run ? "an earlier attempt" : "run " + payment.run,
                  fate == PaymentFate::mined ? "was mined" : "may have been mined",
                  intent_text(payment.intent)),
      fmt::format("to keep only the earlier transaction, restore its arguments and resume\n"
                  "to send both: {}",
                  command_text("resume", {run}, "--new " + shell_word(step))),
      Json{{"replaces_payment", true}}));
}

}  // namespace

Task<ReplacedPayments> take_replaced(Call& call, KnownChain chain, TransactionIntent wanted,
                                     bool is_remainder) {
  ReplacedPayments found;
  const auto* history = dynamic_cast<const PaymentHistory*>(&call);
  if (history == nullptr) {
    co_return found;
  }
  const std::string resource = account_resource(wanted.chain, wanted.sender);
  auto& by_account = call.host().of_session<InheritedPayments>().by_account;
  if (!by_account.contains(resource)) {
    std::vector<InheritedPayment> read = co_await read_inherited(call, *history, resource);
    by_account.try_emplace(resource, std::move(read));  // another call may have been faster
  }
  const Replacer replacer{call, *history, wanted, by_account.at(resource)};
  std::optional<std::pair<EarlierPayment, PaymentFate>> different;
  bool with_orphan = false;  // only if the step has no equal payment of its own to replace
  for (bool is_complete = false; !is_complete;) {
    is_complete = true;
    found.pending.clear();
    const std::vector<EarlierPayment> payments = replacer.candidates(with_orphan);
    for (const EarlierPayment& payment : payments) {
      const PaymentFate fate = co_await fate_of(call, chain, payment);
      if (fate == PaymentFate::pending) {
        found.pending.push_back(payment.intent);
      } else if (fate == PaymentFate::settled || replacer.is_adopted_elsewhere(payment)) {
        is_complete &= !replacer.forget(payment);
      } else if (is_equal(payment.intent, wanted)) {
        found.adopted = replacer.adopt(payment);
        co_return found;
      } else if (!is_covered_by_top_up(*history, payment, wanted, is_remainder)) {
        different.emplace(payment, fate);
      }
    }
    const auto is_wanted = [&wanted](const TransactionIntent& one) {
      return is_equal(one, wanted);
    };
    if (is_complete && !with_orphan && std::ranges::none_of(found.pending, is_wanted)) {
      with_orphan = true;
      is_complete = history->orphaned_payments().empty();
    }
  }
  if (different) {
    replacer.stop_for_mined(different->first, different->second);
  }
  co_return found;
}

void stop_for_pending(Call& call, const TransactionIntent& pending) {
  const std::string text = fmt::format(
      "nothing was signed, because an abandoned transaction has not been cancelled yet. {}",
      may_happen_text(pending));
  Error error = open_error(pending, text);
  if (const auto* history = dynamic_cast<const PaymentHistory*>(&call)) {
    history->stop_session(std::move(error));
  }
  throw error.with_effect(EffectDone::none);
}

}  // namespace runbook::eth
