#pragma once
// The ID that a SHA-1 repository of Git gives to the content of a file.

#include <cstdint>
#include <istream>
#include <string>

namespace runbook {

/// Reads `content` to its end. `size` is its length in bytes.
std::string git_blob_id(std::istream& content, std::uint64_t size);

}  // namespace runbook
