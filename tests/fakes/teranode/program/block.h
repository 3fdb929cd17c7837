#pragma once
// Blocks without transactions: real headers, and who made them.

#include <cstdint>
#include <string>

#include <nlohmann/json.hpp>

#include "tests/fakes/teranode/program/text.h"

namespace teranode {

/// Twice SHA-256, in the order of bytes that people read.
std::string double_hash(const std::string& bytes);

struct Block {
  int height = 0;
  std::string header;  ///< 80 bytes in hex
  std::string miner;   ///< what its coinbase says

  std::string hash() const { return double_hash(from_hex(header)); }
  std::string previous() const;
  std::uint32_t field(std::size_t at) const;  ///< four bytes of the header: time at 68, bits at 72
};
void to_json(nlohmann::json& json, const Block& block);
void from_json(const nlohmann::json& json, Block& block);

/// What a header has beside the block before it.
struct HeaderFields {
  std::uint32_t version = 0x20000000;
  std::string merkle_root;  ///< as people read it
  std::uint32_t time = 0;
  std::uint32_t bits = 0;
  std::uint32_t nonce = 0;
};
/// The header in hex.
std::string header_of(const std::string& previous, const HeaderFields& fields);

/// Whether the hash is as low as its header demands. Asked only of chains for tests: others would
/// need a miner.
bool has_work(const Block& block);

/// Block 0 of mainnet, testnet, teratestnet or regtest.
Block genesis_of(const std::string& network);

}  // namespace teranode
