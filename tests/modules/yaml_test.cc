#include "engine/module/module.h"
#include "modules/modules.h"
#include "tests/modules/primitive.h"
#include "tests/support/expect_error.h"

using namespace runbook;

TEST_CASE("yaml.decode reads one document, decode_all several", "[yaml]") {
  const PrimitiveTest test;
  CHECK(test.call(yaml_module(), "decode", {{"text", "on: 'no'\n"}}) == Json{{"on", "no"}});
  const std::string two = "a: 1\n---\nb: 2\n";
  CHECK(test.call(yaml_module(), "decode_all", {{"text", two}}) ==
        Json::array({{{"a", 1}}, {{"b", 2}}}));
  const Error error = expect_error(Code::yaml_invalid, [&] {
    test.call(yaml_module(), "decode", {{"text", two}, {"name", "app.yaml"}});
  });
  CHECK_THAT(error.message, ContainsSubstring("app.yaml: found 2 documents"));
  CHECK_THAT(error.hint, ContainsSubstring("decode_all"));
}

TEST_CASE("yaml.encode_all writes what decode_all reads", "[yaml]") {
  const PrimitiveTest test;
  const Json documents = Json::array({{{"a", "no"}}, Json::array({1}), "text"});
  const Json text = test.call(yaml_module(), "encode_all", {{"values", documents}});
  CHECK(text == "---\na: \"no\"\n---\n- 1\n---\ntext\n");
  CHECK(test.call(yaml_module(), "decode_all", {{"text", text}}) == documents);
  CHECK(test.call(yaml_module(), "encode", {{"value", documents[0]}}) == "a: \"no\"\n");
}

TEST_CASE("yaml.decode rejects a missing space after a colon, and accepts a ? in a flow list",
          "[yaml]") {
  const PrimitiveTest test;
  const auto decode = [&](const std::string& text) {
    return test.call(yaml_module(), "decode", {{"text", text}});
  };
  const auto message = [&](const std::string& text) {
    return expect_error(Code::yaml_invalid, [&] { decode(text); }).message;
  };
  for (const std::string text : {"name: é\nreplicas:3", "name: é\nreplicas:3\n"}) {
    CHECK(message(text) == "text:2:1: expected \"key: value\", with a space after the colon");
  }
  CHECK(decode("a : 1\nb:\n? c\n'd': {e, f}") ==
        Json{{"a", 1}, {"b", nullptr}, {"c", nullptr}, {"d", {{"e", nullptr}, {"f", nullptr}}}});
  CHECK(decode("[curl, http://x/health?ready=1, 'a?', b??]") ==
        Json::array({"curl", "http://x/health?ready=1", "a?", "b??"}));
}
