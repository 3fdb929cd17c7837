#pragma once
// A stand-in of a Vault, in memory: the engine secret/ of version 2, tokens, the login userpass of
// ada, and the seal. Its answers have the fields of a real 1.14 that the module reads.

#include <map>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "tests/support/http_server.h"

namespace runbook::test {

class VaultStandIn {
 public:
  /// With the token "root-token" everything is allowed, with "weak-token" only to look the token
  /// up. "writer-token" lacks the default policy, and may only write below secret/.
  Reply answer(const SeenRequest& request);

 private:
  struct Secret {
    std::vector<Json> versions;
    bool is_deleted = false;
  };
  Reply answer_secret(const SeenRequest& request, const std::string& name);
  Reply answer_token(const std::string& token) const;

  std::map<std::string, Secret> secrets_;
  bool is_sealed_ = false;
};

}  // namespace runbook::test
