#pragma once
// Serves one packed chart as a repository and as a registry do; the registry wants a login.

#include <string>

#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "tests/support/http_server.h"

namespace runbook::test {

class ChartServer {
 public:
  /// `archive` and the `index` that `helm repo index` made of it; `login`: "user:password".
  ChartServer(std::string archive, std::string index, const std::string& login)
      : archive_(std::move(archive)),
        index_(std::move(index)),
        authorization_("Basic " + to_base64(login)),
        server_([this](const SeenRequest& request) { return answer(request); }) {}

  std::string repository() const { return server_.url(); }
  std::string registry() const { return "oci://127.0.0.1:" + std::to_string(server_.port()); }

 private:
  static std::string digest_of(const std::string& bytes) {
    return "sha256:" + to_hex(sha256(bytes));
  }
  static Json blob(const char* type, const std::string& bytes) {
    return {{"mediaType", type}, {"digest", digest_of(bytes)}, {"size", bytes.size()}};
  }

  std::string manifest() const {
    return Json{
        {"schemaVersion", 2},
        {"config", blob("application/vnd.cncf.helm.config.v1+json", config_)},
        {"layers",
         Json::array({blob("application/vnd.cncf.helm.chart.content.v1.tar+gzip", archive_)})}}
        .dump();
  }

  Reply answer(const SeenRequest& request) const {
    const std::string& path = request.target;
    if (path == "/index.yaml") {
      return reply(200, index_);
    }
    if (path.ends_with(".tgz")) {
      return reply(200, archive_);
    }
    const auto sent = request.headers.find("authorization");
    if (sent == request.headers.end() || sent->second != authorization_) {
      return reply(401, "", {{"WWW-Authenticate", "Basic realm=\"charts\""}});
    }
    if (path.ends_with(digest_of(config_))) {
      return reply(200, config_);
    }
    if (path.ends_with(digest_of(archive_))) {
      return reply(200, archive_);
    }
    Reply whole = reply(200, manifest(),
                        {{"Content-Type", "application/vnd.oci.image.manifest.v1+json"},
                         {"Docker-Content-Digest", digest_of(manifest())}});
    if (request.method == "HEAD") {
      whole.raw.resize(whole.raw.find("\r\n\r\n") + 4);
    }
    return whole;
  }

  const std::string config_ = R"({"name": "web", "version": "1.2.0", "apiVersion": "v2"})";
  const std::string archive_, index_, authorization_;
  HttpServer server_;
};

}  // namespace runbook::test
