#include "tests/fakes/teranode/program/block.h"

#include <openssl/sha.h>

#include <algorithm>
#include <stdexcept>

namespace teranode {

namespace {

constexpr std::uint32_t regtest_bits = 0x207fffff;

std::string little_endian(std::uint32_t number) {
  std::string bytes;
  for (int shift = 0; shift < 32; shift += 8) {
    bytes += static_cast<char>(number >> shift & 0xff);
  }
  return bytes;
}

std::string reversed(std::string bytes) {
  std::reverse(bytes.begin(), bytes.end());
  return bytes;
}

std::string sha256(const std::string& bytes) {
  std::string hash(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(hash.data()));
  return hash;
}

}  // namespace

std::string double_hash(const std::string& bytes) {
  return to_hex(reversed(sha256(sha256(bytes))));
}

std::string Block::previous() const {
  return to_hex(reversed(from_hex(header.substr(8, 64))));
}

std::uint32_t Block::field(std::size_t at) const {
  const std::string bytes = reversed(from_hex(header.substr(2 * at, 8)));
  return static_cast<std::uint32_t>(std::stoul(to_hex(bytes), nullptr, 16));
}

void to_json(nlohmann::json& json, const Block& block) {
  json = {{"height", block.height}, {"header", block.header}, {"miner", block.miner}};
}

void from_json(const nlohmann::json& json, Block& block) {
  block = {json.at("height"), json.at("header"), json.at("miner")};
}

std::string header_of(const std::string& previous, const HeaderFields& fields) {
  return to_hex(little_endian(fields.version) + reversed(from_hex(previous)) +
                reversed(from_hex(fields.merkle_root)) + little_endian(fields.time) +
                little_endian(fields.bits) + little_endian(fields.nonce));
}

bool has_work(const Block& block) {
  return block.field(72) != regtest_bits || block.hash()[0] < '8';
}

Block genesis_of(const std::string& network) {
  HeaderFields fields{1, "4a5e1e4baab89f3a32518a88c31bc87f618f76673e2cc77ab2127b7afdeda33b",
                      1296688602, 0x1d00ffff, 414098458};
  if (network == "mainnet") {
    fields.time = 1231006505;
    fields.nonce = 2083236893;
  } else if (network == "regtest") {
    fields.bits = regtest_bits;
    fields.nonce = 2;
  } else if (network != "testnet" && network != "teratestnet") {
    throw std::runtime_error("unknown network: " + network);
  }
  return {0, header_of(std::string(64, '0'), fields), "genesis"};
}

}  // namespace teranode
