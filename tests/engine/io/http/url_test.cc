#include "engine/base/error.h"
#include "engine/base/secrets/redactor.h"
#include "engine/io/http/http_text.h"
#include "engine/io/http/http_url.h"
#include "tests/support/catch.h"

using runbook::Code;
using runbook::EffectDone;
using runbook::Error;
using runbook::HttpOrigin;
using runbook::parse_origin;

TEST_CASE("An origin is scheme, host and port", "[url]") {
  CHECK(parse_origin("https://Node.Example/key?x=1") == HttpOrigin{"https", "node.example", 443});
  CHECK(parse_origin("HTTP://a:b@node.example:8545/") == HttpOrigin{"http", "node.example", 8545});
  CHECK(parse_origin("http://[::1]:80") == HttpOrigin{"http", "::1", 80});
  CHECK(parse_origin("http://node.example?q=a/b@c") == HttpOrigin{"http", "node.example", 80});
}

TEST_CASE("An address is shown with its path, and without what may be secret in it", "[url]") {
  using runbook::shown_url;
  CHECK(shown_url("http://127.0.0.1:18701/v1/teams") == "http://127.0.0.1:18701/v1/teams");
  CHECK(shown_url("https://user:secret@Node.Example/v3/0123456789abcdef0123456789abcdef/x") ==
        "https://node.example/v3/…/x");
  CHECK(shown_url("https://node.example/?page=2&token=abc&flag#part") ==
        "https://node.example/?page=…&token=…&…");
  CHECK(shown_url("http://[::1]:8545") == "http://[::1]:8545");
  CHECK(shown_url("https://node.example?q=a/b") == "https://node.example?q=…");
}

TEST_CASE("A server's name on record holds no path, query or user-info", "[url]") {
  CHECK(parse_origin("https://user:secret@node.example/v2/apikey?token=x").shown() ==
        "https://node.example/…");
  CHECK(parse_origin("http://[::1]:8545/abc").shown() == "http://[::1]:8545/…");
}

TEST_CASE("A text that is no URL is refused without being repeated", "[url]") {
  const char* text = GENERATE(
      "", "node.example", "ftp://secretive/", "http://", "http:///secretive",
      "http://secretive host/", "http://x/\nsecretive", "http://x:99999/", "http://x:8a/",
      "http://secretive:0/", "http://a@b@secretive/", "http://[::1", "http://[::1]secretive",
      "http://x\\secretive/", "http://x<secretive>/", "file:///secretive", "http:/secretive");
  CAPTURE(text);
  try {
    parse_origin(text);
    FAIL("it was accepted");
  } catch (const Error& error) {
    CHECK(error.code == Code::url_invalid);
    CHECK(error.effect == EffectDone::none);
    CHECK_FALSE(error.transient);
    CHECK(error.message.find("secretive") == std::string::npos);
  }
}

TEST_CASE("Loopback addresses are recognised", "[url]") {
  CHECK(parse_origin("http://localhost:8545").is_loopback());
  CHECK(parse_origin("http://anvil.localhost").is_loopback());
  CHECK(parse_origin("http://127.1.2.3").is_loopback());
  CHECK(parse_origin("http://[::1]/").is_loopback());
  CHECK_FALSE(parse_origin("http://127.example.org").is_loopback());
  CHECK_FALSE(parse_origin("http://localhost.example.org").is_loopback());
}

TEST_CASE("Percent encoding leaves only unreserved characters", "[url]") {
  CHECK(runbook::percent_encode("aZ09-._~") == "aZ09-._~");
  CHECK(runbook::percent_encode("a b/&=ä") == "a%20b%2F%26%3D%C3%A4");
}

TEST_CASE("A shortened URL shows no part of a secret", "[url]") {
  using runbook::shown_url;
  runbook::Redactor redactor;
  redactor.add("rpc", "https://node.example/v3/pathKey?key=other");
  redactor.add("hook", "Hunter2+Zq/9=x");
  const runbook::SessionMasking masking(redactor);
  CHECK(shown_url("https://node.example/v3/pathKey?key=other") == "[secret rpc]");
  CHECK(shown_url("https://node.example/v3/pathKey?key=other&page=2") == "[secret rpc]/…");
  CHECK(shown_url("https://chat.example/hook/Hunter2+Zq/9=x/send") ==
        "https://chat.example/hook/…/…/send");
}
