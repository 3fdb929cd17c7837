// Another run has an open transaction of the account, and the node does not take it any more
// (RB1014): what the screen advises is typed, and both runs come to their end.
#include <fmt/format.h>

#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "engine/base/fs/file.h"
#include "tests/modules/eth/chain_project.h"
#include "tests/support/advice.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// "runbook resume 4f57-grand-duck" without its first word.
std::vector<std::string> arguments_of(const std::string& command) {
  std::istringstream stream(command);
  std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
  words.erase(words.begin());
  return words;
}

/// What is done about it before the first line under Next is typed.
enum class Mend { money_comes, hint_is_typed, first_run_is_cancelled };

}  // namespace

TEST_CASE("the first line under Next helps where another run has an open transaction", "[chain]") {
  const Mend mend = GENERATE(from_range(
      test::sampled({Mend::money_comes, Mend::hint_is_typed, Mend::first_run_is_cancelled})));
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const std::string ada = new_address();
  const std::string bob = new_address();
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, "");
  const auto paying = [](const std::string& to, const std::string& amount) {
    return fmt::format(
        "step('note', function() require('process').run {{ 'sh', '-c', 'echo {0} >> ledger' }} "
        "end)\nstep('pay', function() return chain:transfer {{ to = '{0}', value = '{1}' }} end)\n",
        to, amount);
  };
  project.write_recipe(paying(ada, "5 ether"));
  project.write_recipe(paying(bob, "1 gwei"), "second.lua");
  const auto blocks = [&] { mine(node); };

  proxy.set(Fault::refuse, "eth_sendRawTransaction");
  project.die_at_send(proxy, 1);
  proxy.set(Fault::none, "eth_sendRawTransaction");
  node.call("anvil_setBalance", {sender.address, Bigint::parse("1 ether").hex()});
  const Ran busy = project.type({"run", "second.lua"}, blocks);
  INFO(busy.err);
  REQUIRE(busy.exit == 20);
  REQUIRE_THAT(busy.err, ContainsSubstring("\nRB1014 "));
  const std::vector<std::string> advice = advice_in(busy.err);
  REQUIRE_FALSE(advice.empty());

  const bool is_cancelled = mend == Mend::first_run_is_cancelled;
  if (is_cancelled) {
    const Ran cancelled = project.type({"cancel", "r.lua"}, blocks);
    INFO(cancelled.err);
    CHECK(cancelled.exit == 0);
  } else {
    node.call("anvil_setBalance", {sender.address, Bigint::parse("1000 ether").hex()});
  }
  if (mend == Mend::hint_is_typed) {
    const std::size_t hint = busy.err.find("runbook resume", busy.err.find("\n  hint "));
    const Ran typed =
        project.type(arguments_of(busy.err.substr(hint, busy.err.find('\n', hint) - hint)), blocks);
    INFO(typed.err);
    CHECK(typed.exit == 0);
    CHECK(balance_of(node, ada) == Bigint::parse("5 ether"));
  }
  const Ran typed = project.type(arguments_of(advice.front()), blocks);
  INFO(advice.front() << "\n" << typed.err);
  CHECK(typed.exit == 0);
  if (mend == Mend::money_comes) {
    const Ran first = project.type({"resume", "r.lua"}, blocks);
    INFO(first.err);
    CHECK(first.exit == 0);
  }
  CHECK(balance_of(node, ada) == (is_cancelled ? Bigint(0) : Bigint::parse("5 ether")));
  CHECK(balance_of(node, bob) == Bigint::parse("1 gwei"));
  CHECK(read_file(project.path() / "ledger") == ada + "\n" + bob + "\n");
}
