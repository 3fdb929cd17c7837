// What the Lua of `runbook test` answers by itself, and beside the servers that stand-ins stand
// for.
#include "tests/engine/stdlib/stand_ins.h"

#include "examples/demo/chainlink/stand_in.h"
#include "tests/modules/eth/node.h"

using namespace runbook::test;

TEST_CASE("The stand-in for a cluster does what a cluster does", "[stand_ins]") {
  StandInProject().run("cluster.lua");
}

TEST_CASE("The stand-in for a chain does what a chain does", "[stand_ins]") {
  StandInProject().run("chain.lua");
}

TEST_CASE("The stand-in for Chainlink nodes does what nodes do", "[stand_ins]") {
  StandInProject().run("nodes.lua");
}

TEST_CASE("The call is named that a crash has repeated, also if a port is another in each run",
          "[stand_ins]") {
  StandInProject().run("suspects.lua");
}

TEST_CASE("The stand-in for a chain answers as the module does with a real node", "[stand_ins]") {
  const Node node = anvil();
  StandInProject().run("chain_compared.lua", {{"NODE_URL", node.url()}});
}

TEST_CASE("The stand-in for Chainlink nodes answers as the module does with a node",
          "[stand_ins]") {
  const ChainlinkNode node;
  StandInProject().run("nodes_compared.lua",
                       {{"NODE_URL", node.url()}, {"NODE_PASSWORD", "a long node password"}});
}
