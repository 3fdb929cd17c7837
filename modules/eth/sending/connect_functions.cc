// sender_of, connect, verify: what a handle is made of, declared and called.
#include <fmt/format.h>

#include "engine/io/http/http_url.h"
#include "engine/io/rpc/chain_resets.h"
#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/sending/final_check.h"
#include "modules/eth/sending/options.h"
#include "modules/eth/transactions/account.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

Json sender_of_function(Call& call) {
  return checksum_address(sender_of(call));
}

Task<Json> connect(Call& call) {
  note_handle(call);
  const KnownChain known = co_await chain_of(call);
  Json found = {{"chain_id", known.identity.chain_id}};
  if (!known.identity.genesis.empty()) {
    found["genesis"] = known.identity.genesis;
  }
  if (has_sender(call)) {
    found["sender"] = checksum_address(sender_of(call));
  }
  co_return found;
}

ChainIdentity recorded_chain(const Json& recorded) {
  return {.chain_id = count_option(recorded, "chain_id").value_or(0),
          .genesis = recorded.value("genesis", "")};
}

/// Empty if the run began with the same.
std::string difference(const Json& recorded, const ChainIdentity& chain, const Json& sender) {
  const ChainIdentity begun = recorded_chain(recorded);
  if (!may_be_same(begun, chain)) {
    return fmt::format("the run started on {}, but the node serves {}", chain_text(begun),
                       chain_text(chain));
  }
  const Json from = recorded.value("sender", Json());
  if (from != sender) {
    const auto named = [](const Json& who) {
      return who.is_string() ? who.get<std::string>() : "none";
    };
    return fmt::format("the run started with sender {}, but the sender is now {}", named(from),
                       named(sender));
  }
  return {};
}

std::string gone_text(const GoneCall& found) {
  const SettledCall& gone = found.call;
  const std::string what = gone.address.empty() ? fmt::format("transaction {}", gone.hash)
                                                : fmt::format("the contract at {}", gone.address);
  std::string where = fmt::format("it was in block {}", gone.block);
  if (found.has_reverted) {
    where = "it was mined again after a reorganization and reverted";
  } else if (!found.replaced.empty()) {
    where = fmt::format("another transaction has used its nonce ({})", *gone.nonce);
  } else if (found.head < gone.block) {
    where = fmt::format("the node's latest block is {}, and {}", found.head, where);
  }
  return fmt::format("{} of step \"{}\" is no longer on the chain: {}", what, gone.step, where);
}

Json gone_result(const GoneCall& gone) {
  Json result{{"message", gone_text(gone)}, {"step", gone.call.step}};
  if (!gone.replaced.empty()) {
    result["again"] = gone.replaced;
  }
  return result;
}

Task<Json> verify_finally(Call& call) {
  if (call.is_dry_run()) {
    abandon_step("the final check of eth.verify may resend transactions");
  }
  ChainIdentity recorded = recorded_chain(call.options().at("recorded"));
  const bool wait = call.text("final") == "wait";
  const FinalCheck found = co_await check_finally(call, std::move(recorded), wait);
  if (found.gone) {
    co_return gone_result(*found.gone);
  }
  if (!found.waiting.empty()) {
    co_return Json{{"message", found.waiting}, {"waiting", true}};
  }
  if (!found.warning.empty()) {
    const bool is_local = parse_origin(call.text("url")).is_loopback();
    Json unknown{{"unknown", "the run's transactions could not be checked: " + found.warning},
                 {"evidence", is_local ? "local" : "remote"}};
    co_return unknown;
  }
  co_return true;
}

Task<Json> verify(Call& call) {
  if (call.has("final")) {
    co_return co_await verify_finally(call);
  }
  note_resumed_handle(call);
  KnownChain known = co_await chain_of(call);
  const Json sender = has_sender(call) ? Json(checksum_address(sender_of(call))) : Json();
  const std::string changed = difference(call.options().at("recorded"), known.identity, sender);
  if (!changed.empty()) {
    co_return Json{{"message", changed}};
  }
  // The store files transactions under the genesis hash, which a node may not return every time.
  known.identity = recorded_chain(call.options().at("recorded"));
  known.client.assume_genesis(known.identity.genesis);
  const std::vector<SettledCall> calls =
      settled_calls(call.options().at("calls"), known.identity,
                    count_chain_resets(call.host().run_folder, call.text("url")));
  const std::optional<GoneCall> gone = co_await first_gone(call, known, calls);
  if (!gone) {
    co_return true;
  }
  co_return gone_result(*gone);
}

Function sender_of_declared() {
  return {.name = "sender_of",
          .summary = "Returns the sender address for a private key, a keystore file or an account.",
          .options = {{"key", Type::secret, Required::no, "private key"},
                      {"keystore", Type::path, Required::no,
                       "keystore file with an address field; an alternative to the key option"},
                      {"account", Type::string, Required::no,
                       "account address; an alternative to the key option"}},
          .returns = {"string", "checksummed address"},
          .errors = {Code::key_invalid, Code::address_invalid, Code::file_not_found,
                     Code::option_invalid},
          .reveals = true,
          .result_public = true,
          .compute = sender_of_function};
}

Function connect_declared() {
  return {.name = "connect",
          .effect = Effect::read,
          .summary =
              "Identifies the sender and the chain that a node serves. eth.chain records the "
              "result as a target of the run.",
          .options = sending_options(),
          .returns = table_with(
              {{"chain_id", "integer"},
               {"genesis", "string?", "hash of block 0; nil if the node does not have that block"},
               {"sender", "string?", "nil if no sender is configured"}}),
          .errors = chain_errors({Code::key_invalid, Code::option_invalid}),
          .tagged = true,
          .run = connect,
          .reverts_nothing = true};
}

Function verify_declared() {
  return {.name = "verify",
          .effect = Effect::read,
          .summary =
              "Internal: verifies the target of eth.chain. The chain and sender must match the "
              "result of eth.connect, the run's latest transaction must still be in its block, and "
              "its contracts must still have code. Transactions dropped by a reorg are resent.",
          .options = joined(
              sending_options(),
              {{"recorded", Type::table, Required::yes, "the result of eth.connect"},
               with_fallback({"calls", Type::list, Required::no,
                              "the run's transactions: a list of { step, chain_id, genesis, "
                              "hash, block, block_hash, address, sender, nonce, resets }"},
                             Json::array()),
               {"final",
                Type::string,
                Required::no,
                "mode of the final check at the end of a run. In \"check\" mode, the call returns "
                "{ waiting = true } if it resent a transaction, or { unknown } if the node is "
                "unreachable. In \"wait\" mode, the call waits for the resent transactions",
                {"check", "wait"}}}),
          .returns = {"any",
                      "true if the check passes, otherwise { message, step, again }. The step "
                      "field names the first step whose side effect was lost, and the again field "
                      "lists the steps that must be rerun"},
          .errors = chain_errors({Code::key_invalid, Code::option_invalid, Code::transaction_open}),
          .tagged = true,
          .run = verify};
}

}  // namespace

std::vector<Function> connect_functions() {
  return {sender_of_declared(), connect_declared(), verify_declared()};
}

}  // namespace runbook::eth
