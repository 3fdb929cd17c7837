#include "modules/eth/nonces/take_nonce.h"

#include <fmt/format.h>

#include <algorithm>

#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/transactions/signer.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kSenderPatience{60'000};
constexpr std::chrono::milliseconds kShortestPlacePause{2};
constexpr std::chrono::milliseconds kLongestPlacePause{1'000};
constexpr std::chrono::milliseconds kLookAtStore{1'000};
constexpr std::chrono::milliseconds kSaysSo{200};  // what passes sooner is not worth a line

std::set<std::uint64_t> taken_nonces(const std::vector<OpenTransaction>& open) {
  std::set<std::uint64_t> taken;
  for (const OpenTransaction& one : open) {
    taken.insert(one.intent.nonce);
    for (const TransactionIntent& filler : one.intent.fillers) {
      taken.insert(filler.nonce);
    }
  }
  return taken;
}

Task<void> lease_sender(Call& call, ChainClient& client, std::string resource, std::string sender) {
  // The holder of the lease may be waiting for the same signer.
  const bool has_key = call.has("key") || call.has("keystore");
  const auto timeout = has_key ? kSenderPatience : kSenderPatience + signer_timeout(call, client);
  try {
    co_await lease_account(call, client, resource, timeout);
  } catch (const Error& error) {
    if (error.code != Code::lock_held) {
      throw;
    }
    refuse(
        Code::sender_busy,
        fmt::format("cannot reserve a nonce for {}: {}", checksum_address(sender), error.message),
        "wait until that run has sent its transaction, then runbook resume");
  }
}

/// Nonces for all that are ready, as far as there are places.
Task<void> lead(Call& call, KnownChain chain, std::shared_ptr<SenderQueue> queue,
                std::string sender) {
  const std::string resource = account_resource(chain.identity, sender);
  co_await lease_sender(call, chain.client, resource, sender);
  const Account account = co_await account_of(call);
  AccountNonces nonces(call, chain, sender, account);
  co_await nonces.read();
  std::optional<UnwantedNonce> unwanted = nonces.first_unwanted();
  if (unwanted && is_outbid_only_by_voiding(unwanted->offered, fee_limits_of(call))) {
    unwanted.reset();
    co_await nonces.void_unwanted(std::nullopt);
  } else if (unwanted) {
    co_await nonces.void_unwanted(unwanted->nonce);
  }
  co_await nonces.send_again(*queue, std::numeric_limits<std::uint64_t>::max());
  queue->used_up(nonces.latest());
  std::set<std::uint64_t> taken = nonces.taken();
  taken.merge(queue->given());
  std::erase_if(queue->active, [&](const auto& one) { return !taken.contains(one.first); });
  const std::size_t places = queue->places(call.integer_or("in_flight", kInFlight));
  std::uint64_t nonce = std::max(nonces.counted(), queue->floor);
  // A signer gets one nonce at a time, so that a refusal leaves no gap.
  const bool takes_many = account.key != nullptr && places > queue->active.size();
  const std::size_t free = takes_many ? places - queue->active.size() : 1;
  for (std::size_t left = std::min(free, queue->ready()); left > 0; --left) {
    if (unwanted && unwanted->nonce >= queue->floor) {
      queue->give(unwanted->nonce, unwanted->offered);
      unwanted.reset();
      continue;
    }
    nonce = next_nonce(nonce, taken);
    queue->give(nonce++);
  }
}

std::string place_text(const SenderQueue& queue, std::int64_t most) {
  return fmt::format(
      "{} transactions are queued until some of the {} pending transactions are mined (in_flight = "
      "{})",
      queue.waiting(), queue.active.size(), most);
}

/// Until the node can be given more. Looks often at first and then, as time goes by, as seldom as
/// blocks come. Calls that were cut off before they sent are found by the store.
Task<void> wait_for_place(Call& call, KnownChain chain, std::shared_ptr<SenderQueue> queue,
                          std::string sender) {
  Loop& loop = call.host().loop;
  const std::int64_t most = call.integer_or("in_flight", kInFlight);
  const std::string address = "0x" + to_hex(sender);
  const auto since = loop.clock().steady();
  auto looks_next = since + kLookAtStore;
  std::string said;
  while (queue->active.size() >= queue->places(most)) {
    const auto waited =
        std::chrono::duration_cast<std::chrono::milliseconds>(loop.clock().steady() - since);
    if (waited >= kSaysSo && said.empty()) {
      said = place_text(*queue, most);
      call.waits(said, 0);
    }
    co_await loop.sleep(std::clamp(waited / 8, kShortestPlacePause, kLongestPlacePause),
                        call.cancel());
    const std::uint64_t count = co_await chain.client.count(address, "latest", call.cancel());
    queue->used_up(count);
    if (loop.clock().steady() >= looks_next) {
      looks_next = loop.clock().steady() + kLookAtStore;
      const std::string resource = account_resource(chain.identity, sender);
      const std::vector<OpenTransaction> open = co_await open_transactions(call, resource);
      const std::set<std::uint64_t> taken = taken_nonces(open);
      std::erase_if(queue->active, [&](const auto& one) { return !taken.contains(one.first); });
    }
  }
  call.waits({}, 0);
}

}  // namespace

Task<std::vector<OpenTransaction>> open_transactions(Call& call, std::string resource) {
  std::vector<OpenTransaction> open;
  const std::vector<OpenIntent> found = co_await call.open_intents(resource);
  for (const OpenIntent& one : found) {
    const Json intent = parse_json(one.intent, "the intent of a transaction");
    if (intent.is_object() && intent.contains("alternatives")) {
      open.push_back({one.run, read_intent(intent)});
    }
  }
  co_return open;
}

std::uint64_t next_nonce(std::uint64_t counted, const std::set<std::uint64_t>& taken) {
  while (taken.contains(counted)) {
    ++counted;
  }
  return counted;
}

Task<std::uint64_t> take_nonce(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                               std::string sender) {
  const std::shared_ptr<SenderQueue> queue = ticket.queue();
  ticket.set_ready();
  while (!ticket.nonce()) {
    if (!ticket.may_lead()) {
      co_await ticket.wait(call.cancel());
      continue;
    }
    ticket.lead();
    co_await wait_for_place(call, chain, queue, sender);
    co_await lead(call, chain, queue, sender);
  }
  co_return *ticket.nonce();
}

// The ticket is not ready, so no other leader gives it a nonce.
Task<bool> retake_nonce(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                        std::string sender, std::uint64_t nonce) {
  const std::shared_ptr<SenderQueue> queue = ticket.queue();
  while (!ticket.may_lead()) {
    co_await ticket.wait(call.cancel());
  }
  ticket.lead();
  const std::string resource = account_resource(chain.identity, sender);
  co_await lease_sender(call, chain.client, resource, sender);
  const Account account = co_await account_of(call);
  AccountNonces nonces(call, chain, sender, account);
  co_await nonces.read();
  queue->used_up(nonces.latest());
  const std::optional<UnwantedNonce> unwanted = nonces.unwanted(nonce);
  if (!unwanted || nonce < queue->floor || queue->given().contains(nonce)) {
    call.give_back_leases();
    co_return false;
  }
  if (!queue->has_voided) {
    co_await nonces.void_unwanted(nonce);
    queue->has_voided = true;
  }
  co_await nonces.send_again(*queue, nonce);
  queue->give(nonce, unwanted->offered);
  co_return true;
}

Task<void> void_unwanted(Call& call, KnownChain chain, std::optional<std::uint64_t> awaited) {
  const Account account = co_await account_of(call);
  std::string lease = account_resource(chain.identity, account.address);
  co_await lease_account(call, chain.client, std::move(lease), kSenderPatience);
  AccountNonces nonces(call, chain, account.address, account);
  co_await nonces.read();
  co_await nonces.void_unwanted(std::nullopt);
  if (awaited) {
    co_await nonces.void_lost(*awaited);
  }
  const std::shared_ptr<SenderQueue> queue = queue_of(call, account.address);
  co_await nonces.send_again(*queue, std::numeric_limits<std::uint64_t>::max());
  co_await nonces.fill_old_gap(*queue);
  call.give_back_leases();
}

}  // namespace runbook::eth
