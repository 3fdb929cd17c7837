#pragma once
// The blocks of a public network, of which the stand-in has a small one of its own: every node
// finds the same.

#include "tests/fakes/teranode/program/block.h"

namespace teranode {

/// The block that follows.
Block next_of(const Block& block, const std::string& network);

}  // namespace teranode
