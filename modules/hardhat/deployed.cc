#include "modules/hardhat/deployed.h"

#include <fmt/core.h>

#include <algorithm>

#include "modules/hardhat/build_info.h"
#include "modules/hardhat/proxy.h"

namespace runbook::hardhat {

namespace {

Task<bool> matches_artifact(Call& call, const Deployment& deployment, const std::string& code,
                            const std::filesystem::path& artifacts) {
  const std::string expected = deployment.code();
  bool is_same = expected.empty() || expected == "0x" || is_same_code(expected, code, {});
  if (!is_same) {
    std::function<void()> look = [&] {  // a build-info may have hundreds of MiB
      is_same = is_same_code(expected, code, immutables_of(deployment, artifacts));
    };
    co_await call.host().loop.blocking(std::move(look));
  }
  co_return is_same;
}

Task<std::string> trouble_of(Call& call, Chain& chain, const Deployment& deployment,
                             const std::vector<Deployment>& all,
                             const std::filesystem::path& artifacts) {
  if (!deployment.was_deployed()) {
    co_return std::string();
  }
  const std::string code = co_await chain.code(deployment.address());
  if (code == "0x") {
    co_return fmt::format("{} has no code at {}", deployment.name, deployment.address());
  }
  bool is_same = co_await matches_artifact(call, deployment, code, artifacts);
  if (!is_same) {  // scripts save a proxy's address with the artifact of its implementation
    const std::string delegate = co_await delegate_of(chain, deployment.address(), code);
    if (!delegate.empty()) {
      const std::string delegated = co_await chain.code(delegate);
      is_same = co_await matches_artifact(call, deployment, delegated, artifacts);
      // After an upgrade by another signer, the record is outdated until the scripts run again.
      const Deployment* upgraded = saved_implementation(all, deployment, delegate);
      if (!is_same && upgraded != nullptr) {
        is_same = co_await matches_artifact(call, *upgraded, delegated, artifacts);
      }
    }
  }
  co_return is_same
      ? std::string()
      : fmt::format("{} has different code at {}", deployment.name, deployment.address());
}

}  // namespace

std::uint64_t newest_block(const std::vector<Deployment>& deployments) {
  std::uint64_t newest = 0;
  for (const Deployment& deployment : deployments) {
    const Json block = deployment_result(deployment).value("block", Json());
    if (block.is_number_unsigned()) {
      newest = std::max(newest, block.get<std::uint64_t>());
    }
  }
  return newest;
}

Task<std::vector<std::string>> troubles_of(Call& call, Chain& chain,
                                           std::vector<Deployment> deployments,
                                           std::filesystem::path artifacts) {
  co_await chain.catch_up(newest_block(deployments));
  std::vector<std::string> troubles;
  for (const Deployment& deployment : deployments) {
    std::string trouble = co_await trouble_of(call, chain, deployment, deployments, artifacts);
    if (!trouble.empty()) {
      troubles.push_back(std::move(trouble));
    }
  }
  co_return troubles;
}

Json deployment_result(const Deployment& deployment) {
  const Json& content = deployment.content;
  const Json receipt = content.value("receipt", Json());
  Json result{{"address", deployment.address()}};
  if (receipt.is_object()) {
    result["transaction_hash"] = receipt.value("transactionHash", Json());
    result["block"] = receipt.value("blockNumber", Json());
  }
  for (const char* key : {"args", "libraries"}) {
    if (content.contains(key)) {
      result[key] = content.at(key);
    }
  }
  return result;
}

}  // namespace runbook::hardhat
