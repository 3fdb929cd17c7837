#pragma once
// The folder in which hardhat-deploy remembers a network: deployments/<network>.

#include <filesystem>
#include <optional>

#include "engine/base/json.h"

namespace runbook::hardhat {

/// A deployment that hardhat-deploy remembers: NAME.json.
struct Deployment {
  std::string name;
  Json content;  ///< address, abi, args, receipt, deployedBytecode, …

  std::string address() const;  ///< 0x…
  bool was_deployed() const;    ///< else a script only registered the address
  /// Returns what the code at its address must be. Empty if the file does not say: the code of a
  /// proxy is that of another deployment.
  std::string code() const;
};

/// The folder of one network.
class DeploymentsFolder {
 public:
  explicit DeploymentsFolder(std::filesystem::path path) : path_(std::move(path)) {}

  const std::filesystem::path& path() const { return path_; }
  /// Returns all deployments by name; none if there is no folder. Throws Error(Code::json_invalid),
  /// or Error(Code::hardhat_deployment_missing) for a file without an address.
  std::vector<Deployment> read() const;
  /// Returns the chain's id in decimal digits; nullopt if no file says it. Throws
  /// Error(Code::json_invalid) for a file that holds none.
  std::optional<std::string> chain_id() const;
  /// Writes .chainId if the folder exists and lacks it. Throws as write_file_atomically().
  void ensure_chain_id(const std::string& id) const;
  /// Returns the transactions that hardhat-deploy has sent and not seen mined: hash → { name,
  /// deployment, rawTx | decoded }; empty if there are none. Throws Error(Code::json_invalid).
  Json pending() const;
  /// Writes the file of pending() anew, with those that are left, or removes it if there are
  /// none. Throws as write_file_atomically().
  void write_pending(const Json& pending) const;
  /// Writes the file that hardhat-deploy would have written once the transaction was mined, and the
  /// chain's id if no file says it. `deployment` is that of an entry of pending(), and `receipt` as
  /// Chain::receipt() returns it. Throws as save().
  void write(const std::string& name, const Json& deployment, const Json& receipt,
             const std::string& chain_id) const;
  /// Writes NAME.json, which counts one deployment more. Throws as read() and write_pending().
  void save(const std::string& name, Json content) const;
  /// Moves all files into a new hidden subdirectory, which hardhat-deploy ignores, and returns it.
  /// Throws std::filesystem::filesystem_error.
  std::filesystem::path move_aside() const;

 private:
  std::filesystem::path path_;
};

}  // namespace runbook::hardhat
