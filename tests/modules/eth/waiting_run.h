#pragma once
// A run whose transaction waits to be mined, so that a test can do something to it meanwhile.

#include <fmt/core.h>
#include <sys/wait.h>

#include "tests/modules/eth/chain_project.h"
#include "tests/support/catch.h"

namespace runbook::test {

/// Returns the step of a recipe that pays so many wei.
inline std::string pay(const std::string& to, int value = 7) {
  return fmt::format(
      "step('pay', function() return chain:transfer {{ to = '{}', value = {} }} end)\n", to, value);
}

inline constexpr const char* kNoMining = "--no-mining";

/// A run that has begun, is the only one with its key, and whose payment waits in the pool.
struct WaitingRun {
  explicit WaitingRun(const std::vector<std::string>& options = {kNoMining},
                      const std::string& fields = "")
      : node(anvil(options)), project(node.url(), sender.key, "") {
    project.use_fields(fields);
    project.write_recipe(pay(to));
    pid = project.start({"run", "r.lua"});
    REQUIRE(eventually([&] { return waiting_in_pool(node) > 0; }));
    REQUIRE(waitpid(pid, nullptr, WNOHANG) == 0);
    node.call("anvil_impersonateAccount", {sender.address});
  }

  /// Sends what another user of the wallet would, with the run's nonce, at a higher fee.
  void steal(Json transaction) {
    transaction.update({{"from", sender.address},
                        {"nonce", "0x0"},
                        {"maxFeePerGas", Bigint::parse("90 gwei").hex()},
                        {"maxPriorityFeePerGas", Bigint::parse("50 gwei").hex()}});
    node.call("eth_sendTransaction", Json::array({transaction}));
    mine(node);
  }

  Node node;
  const Account sender = funded_account(node);
  const std::string to = new_address();
  ChainProject project;
  int pid = 0;
};

/// Mines blocks until the run has ended, and returns its exit code.
inline int mine_until_end(Node& node, int pid) {
  int status = 0;
  REQUIRE(eventually([&] {
    mine(node);
    return waitpid(pid, &status, WNOHANG) == pid;
  }));
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

}  // namespace runbook::test
