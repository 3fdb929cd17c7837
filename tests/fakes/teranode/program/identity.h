#pragma once
// The keys and names of peers.

#include <string>

namespace teranode {

/// A new key of a peer: the 64 bytes of an Ed25519 key in hex, the secret half first.
std::string new_key();
/// "12D3KooW…", as libp2p names the peer that has this key. Throws if it is none.
std::string peer_id(const std::string& key);

}  // namespace teranode
