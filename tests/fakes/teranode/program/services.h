#pragma once
// The services of a node: each opens its ports, and answers there from then on. They throw if they
// cannot.

#include "tests/fakes/teranode/program/node.h"

namespace teranode {

void open_blockchain(Node& node);
void open_assembly(Node& node);
void open_validation(Node& node);
void open_peer(Node& node);
void open_legacy(Node& node);
void open_asset(Node& node);
void open_persister(Node& node);
void open_rpc(Node& node);

/// Throws if the service `p2p` cannot be created with these settings.
void check_peer_settings(const Settings& settings);

}  // namespace teranode
