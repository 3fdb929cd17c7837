#pragma once
// A stand-in of a Consul with ACLs, in memory. Its answers have the fields of a real 1.16 that the
// module reads.

#include <map>
#include <string>

#include "engine/base/json.h"
#include "tests/support/http_server.h"

namespace runbook::test {

class ConsulStandIn {
 public:
  /// With the token "root-token" everything is allowed, with "weak-token" nothing but to look the
  /// token up.
  Reply answer(const SeenRequest& request);

 private:
  struct Entry {
    std::string value;
    int index = 0;
  };
  Reply answer_key(const SeenRequest& request, const std::string& key, const std::string& query);

  std::map<std::string, Entry> entries_;
  int index_ = 10;
};

}  // namespace runbook::test
