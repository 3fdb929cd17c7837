#include "engine/io/rpc/chain_resets.h"

#include <fmt/core.h>

#include <string>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/io/http/http_url.h"

namespace runbook {

namespace {

/// The file has one byte for each reset. All names of the loopback interface are one host.
std::filesystem::path resets_file(const std::filesystem::path& run_folder, std::string_view url) {
  const HttpOrigin origin = parse_origin(url);
  const std::string host = origin.is_loopback() ? "localhost" : origin.host;
  return run_folder / "files" / "chain-resets" /
         to_hex(sha256(fmt::format("{}:{}", host, origin.port)));
}

}  // namespace

bool is_chain_reset(std::string_view method) {
  return method == "evm_revert" || method == "anvil_revert" || method == "anvil_reset" ||
         method == "hardhat_reset";
}

void record_chain_reset(const std::filesystem::path& run_folder, std::string_view url) {
  if (run_folder.empty()) {
    return;
  }
  const std::filesystem::path file = resets_file(run_folder, url);
  make_private_directory(file.parent_path());
  write_file_atomically(file, std::string(count_chain_resets(run_folder, url) + 1, '\n'));
}

std::uint64_t count_chain_resets(const std::filesystem::path& run_folder, std::string_view url) {
  if (run_folder.empty()) {
    return 0;
  }
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(resets_file(run_folder, url), missing);
  return missing ? 0 : size;
}

}  // namespace runbook
