#include "engine/step/fingerprint.h"

#include "engine/base/numbers/hash.h"

namespace runbook {

std::string fingerprint(const Json& arguments) {
  std::string digits = to_hex(sha256(dump_json(arguments)));
  digits.resize(32);
  return digits;
}

}  // namespace runbook
