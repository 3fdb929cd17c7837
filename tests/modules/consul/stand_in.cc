#include "tests/modules/consul/stand_in.h"

#include "engine/base/numbers/hash.h"

namespace runbook::test {

namespace {

Reply answered(const Json& value, const Headers& more = {}) {
  Headers headers = {{"Content-Type", "application/json"}};
  headers.insert(headers.end(), more.begin(), more.end());
  return reply(200, value.dump(), headers);
}

std::string decoded(const std::string& path) {
  std::string text;
  for (std::size_t at = 0; at < path.size(); ++at) {
    const bool is_escape = path[at] == '%';
    text +=
        is_escape ? static_cast<char>(std::stoi(path.substr(at + 1, 2), nullptr, 16)) : path[at];
    at += is_escape ? 2 : 0;
  }
  return text;
}

bool has(const std::string& query, const std::string& part) {
  return query.find(part) != std::string::npos;
}

}  // namespace

Reply ConsulStandIn::answer_key(const SeenRequest& request, const std::string& key,
                                const std::string& query) {
  const auto found = entries_.find(key);
  const int index = found == entries_.end() ? 0 : found->second.index;
  if (request.method == "PUT") {
    const std::size_t cas = query.find("cas=");
    const bool is_current = cas == std::string::npos || std::stoi(query.substr(cas + 4)) == index;
    if (is_current) {
      entries_[key] = {request.body, ++index_};
    }
    return answered(is_current);
  }
  if (request.method == "DELETE") {
    std::erase_if(entries_, [&](const auto& entry) {
      return entry.first == key || (has(query, "recurse") && entry.first.starts_with(key));
    });
    return answered(true);
  }
  if (has(query, "keys")) {
    Json keys = Json::array();
    for (const auto& [name, entry] : entries_) {
      if (name.starts_with(key)) {
        keys.push_back(name);
      }
    }
    return keys.empty() ? reply(404, "") : answered(keys);
  }
  if (index > 0 && has(query, "raw")) {
    return reply(200, found->second.value);
  }
  return index == 0 ? reply(404, "")
                    : answered(Json::array({{{"Key", key},
                                             {"Value", to_base64(found->second.value)},
                                             {"ModifyIndex", index}}}));
}

Reply ConsulStandIn::answer(const SeenRequest& request) {
  const std::size_t mark = std::min(request.target.find('?'), request.target.size());
  const std::string path = request.target.substr(4, mark - 4), query = request.target.substr(mark);
  const auto header = request.headers.find("x-consul-token");
  const std::string token = header == request.headers.end() ? "" : header->second;
  if (path == "status/leader") {
    return answered("127.0.0.1:8300");
  }
  if (path == "status/peers") {
    return answered(Json::array({"127.0.0.1:8300"}));
  }
  if (path == "catalog/datacenters") {
    return answered(Json::array({"dc1"}));
  }
  if (path == "connect/ca/roots") {
    return answered({{"TrustDomain", "11111111-2222-3333-4444-555555555555.consul"}});
  }
  const bool is_list = path == "health/service/consul" || path == "agent/members";
  if (is_list && token.empty()) {
    return answered(Json::array(), {{"X-Consul-Default-Acl-Policy", "deny"}});
  }
  if (token != "root-token" && token != "weak-token") {
    return reply(403, "ACL not found");
  }
  if (path == "acl/token/self") {
    return answered({{"AccessorID", token + "-accessor"},
                     {"SecretID", token},
                     {"Description", token == "root-token" ? "Initial Management Token" : "weak"},
                     {"Policies", Json::array({{{"Name", "global-management"}}})}});
  }
  if (is_list) {
    return token == "root-token"
               ? answered(Json::array({{{"Name", "node"}, {"Status", 1}}}))
               : answered(Json::array(), {{"X-Consul-Results-Filtered-By-Acls", "true"}});
  }
  if (token == "weak-token") {
    return reply(
        403,
        "Permission denied: token with AccessorID 'weak-accessor' lacks permission 'key:read'");
  }
  return path.starts_with("kv/") ? answer_key(request, decoded(path.substr(3)), query)
                                 : reply(404, "");
}

}  // namespace runbook::test
