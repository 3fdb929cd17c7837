// TLS is verified, always.
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/support/catch.h"
#include "tests/support/client.h"
#include "tests/support/http_server.h"
#include "tests/support/tls_server.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const std::string kAnswer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 4\r\n\r\nsafe";

/// Certificates or keys in a file, for as long as this lives.
class PemFile {
 public:
  explicit PemFile(const std::string& text) : path_(make_path()) { std::ofstream(path_) << text; }
  ~PemFile() { std::filesystem::remove(path_); }
  std::string path() const { return path_; }

 private:
  static std::string make_path() {
    std::string path = std::filesystem::temp_directory_path() / "runbook-ca-XXXXXX";
    ::close(::mkstemp(path.data()));
    return path;
  }
  std::string path_;
};

}  // namespace

TEST_CASE("A certificate that nobody vouches for is refused before anything is sent", "[http]") {
  TlsServer server("IP:127.0.0.1", kAnswer);
  Client client;
  const Error error = client.failure(post(server.url()));
  CHECK(error.code == Code::http_tls);
  CHECK(error.effect == EffectDone::none);
  CHECK_FALSE(error.transient);
  CHECK(server.requests() == 0);
}

TEST_CASE("ca_file names who vouches, for that request only", "[http]") {
  TlsServer server("IP:127.0.0.1", kAnswer);
  const PemFile file(server.certificate());
  Client client;
  HttpRequest request = get(server.url());
  request.ca_file = file.path();
  CHECK(client.send(request).body == "safe");
  CHECK(client.failure(get(server.url())).code == Code::http_tls);
  CHECK(server.requests() == 1);
}

TEST_CASE("A certificate for another host is refused", "[http]") {
  TlsServer server("DNS:node.example", kAnswer);
  const PemFile file(server.certificate());
  Client client;
  HttpRequest request = get(server.url());
  request.ca_file = file.path();
  const Error error = client.failure(request);
  CHECK(error.code == Code::http_tls);
  CHECK(error.effect == EffectDone::none);
  CHECK(server.requests() == 0);
}

TEST_CASE("A ca_file that is not there is an error of the certificate", "[http]") {
  TlsServer server("IP:127.0.0.1", kAnswer);
  Client client;
  HttpRequest request = get(server.url());
  request.ca_file = "/nowhere/ca.pem";
  CHECK(client.failure(request).code == Code::http_tls);
}

TEST_CASE("A redirect from https to http is not followed", "[http]") {
  HttpServer plain([](const SeenRequest&) { return reply(200, "plain"); });
  TlsServer server("IP:127.0.0.1",
                   "HTTP/1.1 302 Found\r\nConnection: close\r\nContent-Length: 0\r\n"
                   "Location: " +
                       plain.url() + "\r\n\r\n");
  const PemFile file(server.certificate());
  Client client;
  HttpRequest request = get(server.url());
  request.ca_file = file.path();
  request.follow_redirects = true;
  CHECK(client.send(request).status == 302);
  CHECK(plain.seen().empty());
}

TEST_CASE("One file may have both the client's certificate and its key", "[http]") {
  TlsServer server("IP:127.0.0.1", kAnswer);
  const PemFile file(server.certificate());
  const PemFile both(server.certificate() + server.key());
  Client client;
  HttpRequest request = get(server.url());
  request.ca_file = file.path();
  request.client_certificate = both.path();
  CHECK(client.send(request).body == "safe");
  CHECK(server.certified_requests() == 1);
}

TEST_CASE("A redirect to another origin does not show it the client's certificate", "[http]") {
  TlsServer other("IP:127.0.0.1", kAnswer);
  HttpServer server([&](const SeenRequest&) {
    return reply(302, "", {{"Location", other.url()}});
  });
  const PemFile file(other.certificate());
  const PemFile both(other.certificate() + other.key());
  Client client;
  HttpRequest request = get(server.url());
  request.follow_redirects = true;
  request.ca_file = file.path();
  request.client_certificate = both.path();
  CHECK(client.send(request).body == "safe");
  CHECK(other.requests() == 1);
  CHECK(other.certified_requests() == 0);
}
