#pragma once
// Takes care of hardhat-deploy's proxies. NAME is three files: NAME_Implementation, NAME_Proxy, and
// NAME, which has the address of the proxy and the ABI of both.

#include "modules/hardhat/chain.h"
#include "modules/hardhat/deployments.h"

namespace runbook::hardhat {

/// Returns the implementation of an EIP-1967 proxy or beacon proxy, or of an EIP-1167 clone. Empty
/// for other contracts. `code` is that at `address`.
Task<std::string> delegate_of(Chain& chain, std::string address, std::string code);

/// Returns the record whose code the implementation of NAME must have: the one at `delegate`, or
/// else NAME_Implementation. Null if there is none, or if hardhat-deploy did not create the proxy.
const Deployment* saved_implementation(const std::vector<Deployment>& all, const Deployment& proxy,
                                       const std::string& delegate);

/// Writes NAME if a deploy was cut off after NAME_Proxy, because hardhat-deploy does not go on
/// without it. If no file has the implementation that the chain names, throws as check_proxies(),
/// or does nothing without NAME_Implementation. Also throws as DeploymentsFolder::save().
Task<void> complete_proxies(Chain& chain, const DeploymentsFolder& folder);

/// Throws Error(Code::hardhat_deployment_missing), which names both, if a proxy has another
/// implementation on the chain than in its file. Also throws as Chain::storage().
Task<void> check_proxies(Chain& chain, std::vector<Deployment> deployments);

}  // namespace runbook::hardhat
