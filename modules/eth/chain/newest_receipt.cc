#include "modules/eth/chain/newest_receipt.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <sstream>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/io/rpc/chain_resets.h"

namespace runbook::eth {

namespace {

struct ReceiptBound {
  ChainIdentity chain{};
  std::uint64_t resets = 0;  ///< count_chain_resets() when the receipt was seen
  ReceiptBlock block{};
};

struct ReceiptBounds {
  bool is_loaded = false;
  std::size_t file_size = 0;
  std::map<std::string, ReceiptBound> by_url;  ///< by hash, because a URL may contain an API key
};

constexpr const char* kNoGenesis = "-";

/// Shared stores transfer this directory even without a team key, as do released versions.
std::filesystem::path bounds_file(const Host& host) {
  return host.run_folder / "files" / "chain-resets" / "newest-receipts";
}

std::string url_key(const std::string& url) {
  return to_hex(sha256(url));
}

/// A power failure may leave the file empty. Replicas catch up faster than a machine restarts.
void load_bounds(const Host& host, ReceiptBounds& bounds) {
  if (host.run_folder.empty() || !std::filesystem::exists(bounds_file(host))) {
    return;
  }
  const std::string text = read_file(bounds_file(host));
  bounds.file_size = text.size();
  std::istringstream fields(text);
  std::string key;
  ReceiptBound bound;
  while (fields >> key >> bound.chain.chain_id >> bound.chain.genesis >> bound.resets >>
         bound.block.number >> bound.block.hash) {
    if (bound.chain.genesis == kNoGenesis) {
      bound.chain.genesis.clear();
    }
    bounds.by_url[key] = bound;
  }
}

/// Overwrites the file in place. A sync, a rename or a truncation would delay every transaction.
void save_bounds(const Host& host, ReceiptBounds& bounds) {
  if (host.run_folder.empty()) {
    return;
  }
  std::string text;
  for (const auto& [key, bound] : bounds.by_url) {
    const std::string genesis = bound.chain.genesis.empty() ? kNoGenesis : bound.chain.genesis;
    text += fmt::format("{} {} {} {} {} {}\n", key, bound.chain.chain_id, genesis, bound.resets,
                        bound.block.number, bound.block.hash);
  }
  text.resize(std::max(text.size(), bounds.file_size), '\n');
  const std::filesystem::path path = bounds_file(host);
  if (bounds.file_size == 0) {
    make_private_directory(path.parent_path());
  }
  const FileDescriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  errno = file.valid() ? ENOSPC : errno;  // a short write sets no error number
  if (!file.valid() ||
      write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot write {}: {}", path.string(), std::strerror(errno)));
  }
  bounds.file_size = text.size();
}

ReceiptBounds& bounds_of(Host& host) {
  auto& bounds = host.of_session<ReceiptBounds>();
  if (!bounds.is_loaded) {
    load_bounds(host, bounds);
    bounds.is_loaded = true;
  }
  return bounds;
}

}  // namespace

void record_receipt_block(Host& host, const std::string& url, const ChainIdentity& chain,
                          const ReceiptBlock& block) {
  if (block.number <= receipt_block(host, url, chain)) {
    return;
  }
  ReceiptBounds& bounds = bounds_of(host);
  bounds.by_url[url_key(url)] = {chain, count_chain_resets(host.run_folder, url), block};
  save_bounds(host, bounds);
}

Task<void> record_receipt(Call& call, ChainClient& client, Json receipt) {
  const ReceiptBlock block{node_number(node_text(receipt, "blockNumber")),
                           node_text(receipt, "blockHash")};
  const ChainIdentity chain = co_await client.identity(call.cancel());
  record_receipt_block(call.host(), client.endpoint().url, chain, block);
}

void forget_receipt_block(Host& host, const std::string& url) {
  ReceiptBounds& bounds = bounds_of(host);
  if (bounds.by_url.erase(url_key(url)) > 0) {
    save_bounds(host, bounds);
  }
}

bool has_receipt_blocks(Host& host) {
  return !bounds_of(host).by_url.empty();
}

std::uint64_t receipt_block(Host& host, const std::string& url, const ChainIdentity& chain) {
  const ReceiptBounds& bounds = bounds_of(host);
  const auto found = bounds.by_url.find(url_key(url));
  if (found == bounds.by_url.end() || !may_be_same(found->second.chain, chain) ||
      found->second.resets != count_chain_resets(host.run_folder, url)) {
    return 0;
  }
  return found->second.block.number;
}

std::vector<ReceiptBlock> newer_receipt_blocks(Host& host, const std::string& url,
                                               const ChainIdentity& chain) {
  const std::uint64_t own = receipt_block(host, url, chain);
  std::vector<ReceiptBlock> blocks;
  for (const auto& [key, bound] : bounds_of(host).by_url) {
    if (bound.block.number > own && may_be_same(bound.chain, chain) && key != url_key(url)) {
      blocks.push_back(bound.block);
    }
  }
  return blocks;
}

}  // namespace runbook::eth
