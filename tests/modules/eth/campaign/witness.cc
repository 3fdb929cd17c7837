#include "tests/modules/eth/campaign/witness.h"

namespace runbook::campaign {

void Witness::saw_bytes(const SignedBytes& bytes) {
  const std::lock_guard lock(mutex_);
  bytes_[bytes.hash] = bytes;
  signed_[bytes.to].insert(bytes.hash);
}

void Witness::saw_block(std::uint64_t number, const Json& block) {
  const std::lock_guard lock(mutex_);
  chain_.erase(number);
  for (const Json& transaction : block.at("transactions")) {
    const auto receiver = transaction.at("to").get<std::string>();
    const auto hash = transaction.at("hash").get<std::string>();
    chain_.emplace(number, std::pair(receiver, hash));
    mined_[receiver].insert(hash);
  }
}

std::vector<SignedBytes> Witness::lost_blocks_above(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  ++reorganisations_;
  std::vector<SignedBytes> lost;
  const auto first = chain_.upper_bound(number);
  for (auto entry = first; entry != chain_.end(); ++entry) {
    if (const auto found = bytes_.find(entry->second.second); found != bytes_.end()) {
      lost.push_back(found->second);
    }
  }
  chain_.erase(first, chain_.end());
  return lost;
}

std::set<std::string> Witness::signed_for(const std::string& receiver) const {
  const std::lock_guard lock(mutex_);
  const auto found = signed_.find(receiver);
  return found == signed_.end() ? std::set<std::string>{} : found->second;
}

std::set<std::string> Witness::mined_for(const std::string& receiver) const {
  const std::lock_guard lock(mutex_);
  const auto found = mined_.find(receiver);
  return found == mined_.end() ? std::set<std::string>{} : found->second;
}

int Witness::count_now(const std::string& receiver) const {
  const std::lock_guard lock(mutex_);
  int count = 0;
  for (const auto& [block, transaction] : chain_) {
    count += transaction.first == receiver ? 1 : 0;
  }
  return count;
}

std::uint64_t Witness::newest_transaction() const {
  const std::lock_guard lock(mutex_);
  return chain_.empty() ? 0 : chain_.rbegin()->first;
}

int Witness::reorganisations() const {
  const std::lock_guard lock(mutex_);
  return reorganisations_;
}

}  // namespace runbook::campaign
