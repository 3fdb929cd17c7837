// What is shown of values and manifests, and of what changes in them.
#include "modules/helm/hiding.h"

#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/redactor.h"
#include "engine/base/session_masking.h"
#include "modules/helm/manifest_diff.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

const std::string kPassword = "hunter2-hunter2";

Json secret_object(const std::string& value) {
  return {{"kind", "Secret"},
          {"metadata", {{"name", "login"}}},
          {"data", {{"config", to_base64(value)}}}};
}

Json deployment(const std::string& image, const std::string& url) {
  const Json variables = {
      {{"name", "URL"}, {"value", url}},
      {{"name", "DB_PASSWORD"}, {"value", "short"}},
      {{"name", "TOKEN"},
       {"valueFrom", {{"secretKeyRef", {{"name", "login"}, {"key", "config"}}}}}}};
  const Json container{{"name", "web"}, {"image", image}, {"env", variables}};
  return {{"kind", "Deployment"},
          {"metadata", {{"name", "web"}}},
          {"spec", {{"containers", Json::array({container})}}}};
}

}  // namespace

TEST_CASE("Values are shown without what is named as a secret, and without the chart's secrets",
          "[helm]") {
  const HiddenSecrets hidden(std::vector<Json>{secret_object(kPassword)});
  const Json shown =
      hidden.in_values({{"image", "web:1"},
                        {"secrets", {{"db", "short"}, {"enabled", true}}},
                        {"url", "postgres://web:" + kPassword + "@db/" + to_base64(kPassword)},
                        {"env", {{{"name", "API_TOKEN"}, {"value", "short"}}}}});
  CHECK(shown == Json{{"image", "web:1"},
                      {"secrets", {{"db", "(redacted)"}, {"enabled", true}}},
                      {"url", "postgres://web:(redacted)@db/(redacted)"},
                      {"env", {{{"name", "API_TOKEN"}, {"value", "(redacted)"}}}}});
}

TEST_CASE("Objects are shown with the names of secrets, and without the secrets", "[helm]") {
  const HiddenSecrets hidden(std::vector<Json>{secret_object(kPassword)});
  const Json shown = hidden.in_object(deployment("web:1", "http://x?" + kPassword));
  const std::string text = shown.dump();
  CHECK(text.find("hunter2") == std::string::npos);
  CHECK(text.find("short") == std::string::npos);
  CHECK_THAT(text, ContainsSubstring(R"("secretKeyRef":{"key":"config","name":"login"})"));
  CHECK(hidden.in_object(secret_object("x")).at("data").at("config") == "(redacted)");
}

TEST_CASE("Secrets in a List of a manifest are secrets, too", "[helm]") {
  const Json list{{"kind", "List"},
                  {"items", {secret_object(kPassword), deployment("web:1", "x")}}};
  const std::vector<Json> objects = objects_of({{"manifest", "---\n" + list.dump() + "\n---\n"}});
  REQUIRE(objects.size() == 2);
  CHECK(objects.at(1).at("kind") == "Deployment");
  CHECK(HiddenSecrets(objects).in_text("it is " + kPassword) == "it is (redacted)");
}

TEST_CASE("A change is told field by field, and of a secret only that it changed", "[helm]") {
  const Json service{{"kind", "Service"}, {"metadata", {{"name", "api"}}}};
  const std::vector<std::string> lines = manifest_changes(
      {deployment("web:1", "http://a"), secret_object(kPassword), service},
      {deployment("web:2", "http://a"),
       secret_object("another-password"),
       {{"kind", "ConfigMap"}, {"metadata", {{"name", "files"}, {"namespace", "other"}}}}});
  CHECK(lines == std::vector<std::string>{
                     "+ ConfigMap/other/files",
                     "~ Deployment/web spec.containers[web].image: \"web:1\" → \"web:2\"",
                     "~ Secret/login data.config: \"(redacted)\", changed", "- Service/api"});
  CHECK(manifest_changes({service}, {service}).empty());
}

TEST_CASE("A change is told of each of those that have one name", "[helm]") {
  const auto objects = [](const char* url, const char* kind) {
    const Json variables = {{{"name", "URL"}, {"value", "http://a"}},
                            {{"name", "URL"}, {"value", url}}};
    return std::vector<Json>{{{"kind", "Service"}, {"metadata", {{"name", "web"}}}},
                             {{"kind", "Service"},  // of another group
                              {"metadata", {{"name", "web"}}},
                              {"spec", {{"env", variables}, {"type", kind}}}}};
  };
  CHECK(
      manifest_changes(objects("http://b", "x"), objects("http://c", "y")) ==
      std::vector<std::string>{"~ Service/web 2 spec.env[URL 2].value: \"http://b\" → \"http://c\"",
                               "~ Service/web 2 spec.type: \"x\" → \"y\""});
}

TEST_CASE("A multi-line value is compared line by line", "[helm]") {
  const auto files = [](const std::string& text) {
    return std::vector<Json>{
        {{"kind", "ConfigMap"}, {"metadata", {{"name", "files"}}}, {"data", {{"a.conf", text}}}}};
  };
  CHECK(manifest_changes(files("one\ntwo\nthree\n"), files("one\n2\nthree\n")) ==
        std::vector<std::string>{"~ ConfigMap/files data.a.conf: \"two\" → \"2\""});
  CHECK(manifest_changes(files("x"), files("y")) ==
        std::vector<std::string>{"~ ConfigMap/files data.a.conf: \"x\" → \"y\""});
}

TEST_CASE("An object without a namespace is in the namespace of the release", "[helm]") {
  const Json before{
      {"kind", "ConfigMap"}, {"metadata", {{"name", "c"}}}, {"data", {{"size", "1"}}}};
  Json after = before;
  after["metadata"]["namespace"] = "web";
  CHECK(manifest_changes({before}, {after}, "web").empty());
  after["data"]["size"] = "2";
  CHECK(manifest_changes({before}, {after}, "web") ==
        std::vector<std::string>{"~ ConfigMap/c data.size: \"1\" → \"2\""});
  CHECK(manifest_changes({before}, {after}, "other") ==
        std::vector<std::string>{"+ ConfigMap/web/c", "- ConfigMap/c"});
}

TEST_CASE("A diff masks a secret before it splits or shortens the value", "[helm]") {
  const std::string secret = "k3y\"\n" + std::string(150, 'x') + "%{end";
  Redactor redactor;
  redactor.add("token", secret);
  const SessionMasking masking(redactor);
  const auto objects = [](const std::string& text) {
    return std::vector<Json>{
        {{"kind", "ConfigMap"}, {"metadata", {{"name", "c"}}}, {"data", {{"motd", text}}}}};
  };
  CHECK(
      manifest_changes(objects("none"), objects("is " + secret)) ==
      std::vector<std::string>{"~ ConfigMap/c data.motd: \"(redacted)\" → \"is [secret token]\""});
}
