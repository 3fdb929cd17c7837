#define OPENSSL_SUPPRESS_DEPRECATED  // as in hash.cc
#include "engine/base/numbers/git_blob.h"

#include <openssl/sha.h>

#include <array>
#include <cstddef>

#include "engine/base/numbers/hash.h"

namespace runbook {

std::string git_blob_id(std::istream& content, std::uint64_t size) {
  SHA_CTX context;
  SHA1_Init(&context);
  const std::string header = "blob " + std::to_string(size) + '\0';
  SHA1_Update(&context, header.data(), header.size());
  std::array<char, 16384> buffer{};
  while (content.read(buffer.data(), buffer.size()).gcount() > 0) {
    SHA1_Update(&context, buffer.data(), static_cast<std::size_t>(content.gcount()));
  }
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1_Final(digest.data(), &context);
  return to_hex(std::string(digest.begin(), digest.end()));
}

}  // namespace runbook
