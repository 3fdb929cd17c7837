#pragma once
// A network of hardhat.config: its node, its files and its accounts.

#include "engine/module/module.h"

namespace runbook::hardhat {

/// A network, as far as a deploy needs to know it.
struct HardhatNetwork {
  std::string name;
  std::string url;
  std::filesystem::path deployments;  ///< of this network
  std::filesystem::path artifacts;
  std::vector<std::string> accounts;  ///< that may deploy, in lower case
  std::filesystem::path ignition{}, cache{};
  std::optional<std::vector<std::string>> tags{};  ///< of the deploy scripts, if they were read
  /// Names of parameters by Ignition module: { read, file }. Null if the module was not loaded.
  Json parameters = nullptr;

  /// Returns the account that deploys; empty if nobody says which of several it is.
  std::string sender() const { return accounts.size() == 1 ? accounts.front() : std::string(); }
};

/// Loads hardhat.config in a process of its own, and returns its network's URL, accounts and paths.
/// `wanted` is "ignition" to add the parameters of the call's module, "deploy" for hardhat-deploy,
/// or "tags" to add its scripts' tags. For "nonces" it returns { nonces = { ACCOUNT = { mined, sent
/// } } } or { problem }, and neither for an in-process network. Throws as run_program(), with no
/// effect.
Task<Json> read_network(Call& call, std::string wanted);

/// Returns the network that the option `network` names. Asks Hardhat for its configuration, which
/// takes a second, until forget_network(). Only if the hardhat package is not found does a deploy
/// with `url` and `sender` use the default directories instead. Throws as read_network(),
/// Error(Code::hardhat_network_unknown) for an in-process network, and Error(Code::address_invalid)
/// for an invalid `sender`.
Task<HardhatNetwork> network_of(Call& call);

/// Makes the next network_of() read the configuration again, which a step may have changed.
void forget_network(Call& call);

/// Returns deployments/<network> of the project, without asking anybody.
std::filesystem::path deployments_of(Call& call);

extern const Option kUrlOption, kSenderOption;

}  // namespace runbook::hardhat
