#include "tests/modules/vault/stand_in.h"

#include <algorithm>

namespace runbook::test {

namespace {

Reply answered(int status, const Json& value) {
  return reply(status, value.dump(), {{"Content-Type", "application/json"}});
}
Reply refused(int status, const std::string& why) {
  return answered(status, {{"errors", Json::array({why})}});
}
Reply data(const Json& value) {
  return answered(200, {{"request_id", "ee1f"}, {"data", value}, {"auth", nullptr}});
}

bool is_allowed(const std::string& token, const std::string& method, const std::string& path) {
  if (token == "writer-token" && (path.starts_with("sys/internal/ui/mounts/secret/") ||
                                  (method == "PUT" && path.starts_with("secret/data/")))) {
    return true;
  }
  const bool is_valid = token == "weak-token" || token == "writer-token";
  return token == "root-token" || (is_valid && path == "sys/internal/ui/mounts");
}

}  // namespace

Reply VaultStandIn::answer_token(const std::string& token) const {
  if (token != "root-token" && token != "weak-token") {
    return refused(403, "permission denied");
  }
  return data({{"id", token},
               {"accessor", token + "-accessor"},
               {"display_name", "token"},
               {"policies", Json::array({token == "root-token" ? "root" : "default"})},
               {"expire_time", token == "root-token" ? Json() : Json("2026-12-22T03:47:11Z")},
               {"renewable", token != "root-token"}});
}

Reply VaultStandIn::answer_secret(const SeenRequest& request, const std::string& name) {
  Secret& secret = secrets_[name];
  const std::size_t version = secret.versions.size();
  const Json metadata = {{"version", version}, {"destroyed", false}};
  if (request.method == "DELETE") {
    secret.is_deleted = true;
    return reply(204, "");
  }
  if (request.method == "PUT") {
    const Json body = Json::parse(request.body);
    if (body.at("options").value("cas", version) != version) {
      return refused(400, "check-and-set parameter did not match the current version");
    }
    secret.versions.push_back(body.at("data"));
    secret.is_deleted = false;
    return data({{"version", version + 1}, {"destroyed", false}});
  }
  if (version == 0) {
    return answered(404, {{"errors", Json::array()}});
  }
  const Json found = {{"data", secret.is_deleted ? Json() : secret.versions.back()},
                      {"metadata", metadata}};
  return secret.is_deleted ? answered(404, {{"data", found}}) : data(found);
}

Reply VaultStandIn::answer(const SeenRequest& request) {
  const std::string path = request.target.substr(4, request.target.find('?') - 4);
  const auto header = request.headers.find("x-vault-token");
  const std::string token = header == request.headers.end() ? "" : header->second;
  if (path == "sys/health") {
    Json health = {{"initialized", true},
                   {"sealed", is_sealed_},
                   {"standby", is_sealed_},
                   {"version", "1.14.1"}};
    if (!is_sealed_) {
      health.update({{"cluster_id", "4b5e"}, {"cluster_name", "vault-cluster-4b5e"}});
    }
    return answered(is_sealed_ ? 503 : 200, health);
  }
  if (is_sealed_) {
    return refused(503, "Vault is sealed");
  }
  if (path == "sys/leader") {
    return answered(200, {{"ha_enabled", false}, {"leader_address", ""}});
  }
  if (path == "auth/userpass/login/ada") {
    const bool is_known = Json::parse(request.body).at("password") == "hunter2-hunter2";
    return is_known ? answered(200, {{"auth", {{"client_token", "root-token"}}}})
                    : refused(400, "invalid username or password");
  }
  if (path == "auth/token/lookup-self") {
    return answer_token(token);
  }
  if (!is_allowed(token, request.method, path)) {
    return refused(403, "permission denied");
  }
  if (path == "sys/internal/ui/mounts") {
    return data({{"auth", Json::object()}, {"secret", Json::object()}});
  }
  if (path == "sys/seal") {
    is_sealed_ = true;
    return reply(204, "");
  }
  if (path.starts_with("sys/internal/ui/mounts/secret/")) {
    return data({{"path", "secret/"}, {"type", "kv"}, {"options", {{"version", "2"}}}});
  }
  if (path == "sys/mounts/old" || (path == "old/web" && request.method == "PUT")) {
    return reply(204, "");
  }
  if (path == "sys/internal/ui/mounts/old/web") {  // an engine of version 1
    return data({{"path", "old/"}, {"type", "kv"}, {"options", nullptr}});
  }
  if (path.starts_with("sys/internal/ui/mounts/")) {  // even for root
    return refused(403, "preflight capability check returned 403");
  }
  if (path == "old/web") {
    return data({{"a", "b"}});
  }
  if (path == "auth/token/create") {
    return answered(200, {{"auth", {{"client_token", "hvs.made-by-nobody"}}}});
  }
  if (path.starts_with("secret/data/")) {
    return answer_secret(request, path.substr(12));
  }
  if (path == "secret/metadata/") {
    Json names = Json::array();
    for (const auto& [name, secret] : secrets_) {
      names.push_back(name);
    }
    return names.empty() ? answered(404, {{"errors", Json::array()}}) : data({{"keys", names}});
  }
  return refused(404, "no handler for route \"" + path + "\". route entry not found.");
}

}  // namespace runbook::test
