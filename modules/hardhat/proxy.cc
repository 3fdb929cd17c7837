#include "modules/hardhat/proxy.h"

#include <fmt/core.h>

#include <algorithm>

#include "modules/hardhat/raw_transaction.h"

namespace runbook::hardhat {

namespace {

constexpr std::string_view kProxy = "_Proxy";
constexpr const char* kImplementation = "_Implementation";
/// Where a proxy keeps the address that it stands for (EIP-1967).
constexpr const char* kSlot = "0x360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc";
constexpr const char* kBeaconSlot =
    "0xa3f0ad74e5423aebfd80d3ef4346578335a9a72aeaee59ff6cb3582b35133d50";
constexpr std::size_t kDigits = 40;

/// Returns the address at the end of a word; empty if it is zero.
std::string address_in_word(const std::string& word) {
  if (word.size() < kDigits || word.find_first_not_of("0x") == std::string::npos) {
    return {};
  }
  return checksummed("0x" + word.substr(word.size() - kDigits));
}

/// Empty if the contract does not keep it there.
Task<std::string> implementation_of(Chain& chain, std::string proxy) {
  const std::string word = co_await chain.storage(std::move(proxy), kSlot);
  co_return address_in_word(word);
}

Error other_implementation(const Deployment& proxy, const std::string& on_chain,
                           const std::string& in_file) {
  const std::string name = proxy.name.substr(0, proxy.name.rfind(kProxy));
  return Error(Code::hardhat_deployment_missing,
               fmt::format("{} at {} is a proxy for {}, but its deployment file specifies {}", name,
                           proxy.address(), on_chain, in_file),
               fmt::format("upgrade the proxy to the implementation in the deployment file. "
                           "Alternatively, remove {}{}.json, so that the next deploy creates a new "
                           "implementation and upgrades the proxy to it",
                           name, kImplementation),
               {{"address", proxy.address()}, {"chain", on_chain}, {"file", in_file}})
      .with_effect(EffectDone::none);
}

Json types_of(const Json& parameters) {
  Json types = Json::array();
  for (const Json& parameter : parameters) {
    types.push_back({parameter.at("type"), types_of(parameter.value("components", Json::array()))});
  }
  return types;
}

/// What two entries of an ABI have in common if one hides the other.
Json signature_of(const Json& entry) {
  const std::string type = entry.value("type", std::string());
  const bool has_types = type == "function" || type == "event";
  return {type, entry.value("name", Json()),
          has_types ? types_of(entry.value("inputs", Json::array())) : Json()};
}

/// The proxy's entries first, its constructor last.
Json merged_abi(const Json& proxy, const Json& implementation) {
  Json merged = Json::array(), constructor = Json::array();
  for (const Json& entry : proxy) {
    (entry.value("type", "") == "constructor" ? constructor : merged).push_back(entry);
  }
  for (const Json& entry : implementation) {
    const auto hides = [&](const Json& other) {
      return signature_of(other) == signature_of(entry);
    };
    if (entry.value("type", "") != "constructor" && std::ranges::none_of(merged, hides)) {
      merged.push_back(entry);
    }
  }
  merged.insert(merged.end(), constructor.begin(), constructor.end());
  return merged;
}

const Deployment* deployment_of(const std::vector<Deployment>& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &Deployment::name);
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

Task<std::string> delegate_of(Chain& chain, std::string address, std::string code) {
  constexpr std::string_view kClone = "0x363d3d373d3d3d363d73";
  if (code.starts_with(kClone)) {
    co_return address_in_word(code.substr(kClone.size(), kDigits));
  }
  const std::string word = co_await chain.storage(address, kBeaconSlot);
  const std::string beacon = address_in_word(word);
  if (beacon.empty()) {
    co_return co_await implementation_of(chain, address);
  }
  const Json request{{"to", beacon}, {"data", "0x5c60da1b"}};  // implementation()
  Json params = Json::array({request});
  const Json result = co_await chain.read_state("eth_call", std::move(params));
  co_return address_in_word(result.is_string() ? result.get<std::string>() : std::string());
}

const Deployment* saved_implementation(const std::vector<Deployment>& all, const Deployment& proxy,
                                       const std::string& delegate) {
  const Deployment* bare = deployment_of(all, proxy.name + std::string(kProxy));
  if (bare == nullptr || checksummed(bare->address()) != checksummed(proxy.address())) {
    return nullptr;
  }
  const auto found = std::ranges::find_if(
      all, [&](const Deployment& one) { return checksummed(one.address()) == delegate; });
  return found == all.end() ? deployment_of(all, proxy.name + kImplementation) : &*found;
}

Task<void> complete_proxies(Chain& chain, const DeploymentsFolder& folder) {
  const std::vector<Deployment> all = folder.read();
  for (const Deployment& proxy : all) {
    const std::string name = proxy.name.substr(0, proxy.name.rfind(kProxy));
    if (!proxy.name.ends_with(kProxy) || deployment_of(all, name) != nullptr) {
      continue;
    }
    const std::string address = co_await implementation_of(chain, proxy.address());
    const auto stands = std::ranges::find_if(all, [&](const Deployment& one) {
      return !address.empty() && checksummed(one.address()) == address;
    });
    const Deployment* by_name = deployment_of(all, name + kImplementation);
    const Deployment* implementation = stands == all.end() ? by_name : &*stands;
    if (implementation == nullptr) {
      continue;
    }
    if (stands == all.end() && !address.empty()) {
      throw other_implementation(proxy, address, implementation->address());
    }
    Json content = proxy.content;
    content["implementation"] = implementation->address();
    content["abi"] = merged_abi(proxy.content.at("abi"), implementation->content.at("abi"));
    folder.save(name, content);
  }
}

Task<void> check_proxies(Chain& chain, std::vector<Deployment> deployments) {
  for (const Deployment& deployment : deployments) {
    const Json in_file = deployment.content.value("implementation", Json());
    if (!in_file.is_string()) {
      continue;
    }
    const std::string on_chain = co_await implementation_of(chain, deployment.address());
    if (!on_chain.empty() && on_chain != checksummed(in_file.get<std::string>())) {
      throw other_implementation(deployment, on_chain, in_file.get<std::string>());
    }
  }
}

}  // namespace runbook::hardhat
