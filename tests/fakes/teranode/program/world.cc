#include "tests/fakes/teranode/program/world.h"

namespace teranode {

Block next_of(const Block& block, const std::string& network) {
  const std::string miner = "/" + network + "/" + std::to_string(block.height + 1);
  HeaderFields fields;
  fields.merkle_root = double_hash(miner);
  fields.time = block.field(68) + 600;
  fields.bits = block.field(72);
  return {block.height + 1, header_of(block.hash(), fields), miner};
}

}  // namespace teranode
