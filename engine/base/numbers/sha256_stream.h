#pragma once
// SHA-256 of data that arrives in pieces.

#include <memory>
#include <string>
#include <string_view>

struct SHA256state_st;

namespace runbook {

class Sha256Stream {
 public:
  Sha256Stream();
  ~Sha256Stream();

  void add(std::string_view bytes);
  /// Forgets the data that was added.
  void reset();
  /// Returns the digest of the data so far, in lowercase hexadecimal.
  std::string hex() const;

 private:
  std::unique_ptr<SHA256state_st> state_;
};

}  // namespace runbook
