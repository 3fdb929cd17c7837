#pragma once
// The blocks that a node has, and which of them is the best.

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/fakes/teranode/program/block.h"

namespace teranode {

class Chain {
 public:
  explicit Chain(const Block& genesis);

  /// False if it was there. Throws if the block before it is not.
  bool add(const Block& block);
  /// The highest valid block, of several the first that came.
  const Block& best() const { return *best_; }
  /// By its hash, or by its height in the best chain; null if there is none.
  const Block* find(const std::string& hash) const;
  const Block* find(int height) const;
  /// Blocks that none follows.
  std::vector<const Block*> tips() const;
  /// `is_valid` false: this block and all after it do not count. Throws if it is not there.
  void judge(const std::string& hash, bool is_valid);

 private:
  bool is_valid(const Block* block) const;
  void choose();

  std::map<std::string, std::unique_ptr<Block>> blocks_;
  std::vector<const Block*> order_;  ///< as they came
  std::set<std::string> invalid_;
  const Block* best_ = nullptr;
};

}  // namespace teranode
