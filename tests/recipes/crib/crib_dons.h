#pragma once
// A cluster of two DONs, five nodes each, and what its recipes are told of contracts.

#include <string>
#include <vector>

#include "tests/recipes/crib/crib_cluster.h"

namespace runbook::test {

/// Transactions of provision's first run: five contracts and the proxy's, four transmitters, five
/// of the registry, the configuration, the forwarder's, three feeds.
inline constexpr int kTransactionsOfTwoDons = 20;

/// Settings of ten stand-in nodes: five that run workflows, five that watch prices, the bootstrap
/// node first in each.
std::vector<Json> two_dons();

/// What provision takes beside what all recipes take; `more` follows.
std::vector<std::string> to_provision(const std::vector<std::string>& more = {});

}  // namespace runbook::test
