#include "tests/fakes/teranode/program/chain.h"

#include <algorithm>
#include <stdexcept>

namespace teranode {

Chain::Chain(const Block& genesis) {
  const auto& its = blocks_[genesis.hash()] = std::make_unique<Block>(genesis);
  best_ = its.get();
  order_.push_back(best_);
}

bool Chain::add(const Block& block) {
  const std::string hash = block.hash();
  if (blocks_.contains(hash)) {
    return false;
  }
  const Block* before = find(block.previous());
  if (before == nullptr || before->height + 1 != block.height) {
    throw std::runtime_error("block " + hash + " has no parent " + block.previous());
  }
  const auto& its = blocks_[hash] = std::make_unique<Block>(block);
  order_.push_back(its.get());
  if (block.height > best_->height && is_valid(its.get())) {
    best_ = its.get();
  }
  return true;
}

const Block* Chain::find(const std::string& hash) const {
  const auto found = blocks_.find(hash);
  return found == blocks_.end() ? nullptr : found->second.get();
}

const Block* Chain::find(int height) const {
  if (height < 0 || height > best_->height) {
    return nullptr;
  }
  const Block* block = best_;
  while (block->height > height) {
    block = find(block->previous());
  }
  return block;
}

std::vector<const Block*> Chain::tips() const {
  std::set<std::string> followed;
  for (const Block* block : order_) {
    followed.insert(block->previous());
  }
  std::vector<const Block*> tips;
  std::copy_if(order_.begin(), order_.end(), std::back_inserter(tips),
               [&](const Block* block) { return !followed.contains(block->hash()); });
  return tips;
}

void Chain::judge(const std::string& hash, bool is_valid) {
  if (find(hash) == nullptr) {
    throw std::runtime_error("block not found: " + hash);
  }
  if (is_valid) {
    invalid_.erase(hash);
  } else {
    invalid_.insert(hash);
  }
  choose();
}

bool Chain::is_valid(const Block* block) const {
  while (!invalid_.empty() && block != nullptr) {
    if (invalid_.contains(block->hash())) {
      return false;
    }
    block = find(block->previous());
  }
  return true;
}

void Chain::choose() {
  best_ = order_.front();
  for (const Block* block : order_) {
    if (block->height > best_->height && is_valid(block)) {
      best_ = block;
    }
  }
}

}  // namespace teranode
