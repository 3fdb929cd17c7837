// What people and other programs write into files of parameters and variables.

#include <unistd.h>

#include <array>
#include <iostream>
#include <map>
#include <sstream>

#include "tests/engine/base/saved_forms.h"
#include "tests/engine/recipe/declared_parameters.h"
#include "tests/engine/recipe/folder.h"
#include "tests/support/catch.h"

using namespace runbook;

TEST_CASE("Env files are read as docker compose reads them", "[recipe]") {
  const Folder folder;
  const auto region = [&](const std::string& line) {
    const auto file = folder.write("prod.env", line + "\n");
    return check({{"region", typed("string")}}, {.files = {file}}).values["region"];
  };
  CHECK(region("region=eu-west-1") == "eu-west-1");
  CHECK(region("region=\"eu-west-1\"  # production") == "eu-west-1");
  CHECK(region("  export region = 'eu' # \"quoted\" comment\r") == "eu");
  CHECK(region("region=eu # production") == "eu");
  CHECK(region("region=\xC2\xA0\"eu\" ") == "eu");
  CHECK(region("region=eu#1") == "eu#1");
  CHECK(region("region=#1") == "#1");
  CHECK(region("region= # none") == "");
  CHECK(region("region=\"eu # 1\"") == "eu # 1");
  CHECK(region(R"(region='a\"b # c$d\n')") == R"(a\"b # c$d\n)");
  CHECK(region(R"(region='C:\keys\' # a folder)") == R"(C:\keys\)");
  CHECK(region("region=\"BEGIN\nkey=\nEND\n\" # a key\n") == "BEGIN\nkey=\nEND\n");
  CHECK(region("\xEF\xBB\xBFregion=eu") == "eu");
}

TEST_CASE("A file of parameters says the same whichever program saved it", "[recipe]") {
  const Folder folder;
  const Json params = {{"region", typed("string")}, {"count", typed("integer")}};
  for (const auto& [name, text] : std::map<std::string, std::string>{
           {"prod.json", "{\n  \"region\": \"Zürich\",\n  \"count\": 3\n}\n"},
           {"prod.yaml", "region: Zürich\ncount: 3\n"},
           {"prod.toml", "region = \"Zürich\"\ncount = 3\n"},
           {"prod.env", "region=Zürich\ncount=3\n"}}) {
    for (const auto& [form, bytes] : saved_forms(text)) {
      INFO(name << ": " << form);
      const auto file = folder.write(name, bytes);
      CHECK(check(params, {.files = {file}}).values == Json{{"region", "Zürich"}, {"count", 3}});
    }
  }
}

TEST_CASE("A .toml file is read as TOML", "[recipe]") {
  const Folder folder;
  const Json params = {{"region", typed("string")},
                       {"count", typed("integer")},
                       {"limit", {{"type", "list"}}},
                       {"version", typed("string")}};
  const Json expected = {
      {"region", "eu-west-1"}, {"count", 3}, {"limit", {"a", "b"}}, {"version", "3.10"}};
  for (const char* text :
       {"region = \"eu-west-1\"  # production\ncount = 3\nlimit = ['a', 'b',]\nversion = 3.10\n",
        "region = \"eu-west-1\"\ncount = \"3\"\nlimit = ['a', 'b']\nversion = '3.10'"}) {
    const auto file = folder.write("prod.toml", text);
    CHECK(check(params, {.files = {file}}).values == expected);
  }
  const auto wrong = folder.write("wrong.toml", "[a]\nregion = hunter22\n");
  CHECK(error_of(params, {.files = {wrong}}).message ==
        wrong.string() + " is not valid TOML at line 2");
}

TEST_CASE("The ending of a file is known in any case, and relatives of JSON are refused",
          "[recipe]") {
  const Folder folder;
  const Json params = {{"region", typed("string")}};
  for (const auto& file :
       {folder.write("prod.YAML", "region: eu"), folder.write("prod.Json", R"({"region":"eu"})"),
        folder.write("prod.conf", "region=eu"), folder.write("prod", "region=eu")}) {
    CHECK(check(params, {.files = {file}}).values["region"] == "eu");
  }
  const auto commented = folder.write("prod.jsonc", "{}");
  CHECK_THAT(
      error_of(params, {.files = {commented}}).message,
      ContainsSubstring("prod.jsonc has the unsupported extension .jsonc: use .json, .yaml, .yml"));
}

TEST_CASE("A file that cannot be read is named once, with the line and the reason", "[recipe]") {
  const Folder folder;
  const Json params = {{"region", typed("string")}, {"size", typed("integer")}};
  const auto problem = [&](const std::string& name, const std::string& text) {
    const std::string path = folder.write(name, text).string();
    const std::string message = error_of(params, {.files = {std::filesystem::path(path)}}).message;
    REQUIRE(message.starts_with(path + " "));
    return message.substr(path.size() + 1);
  };
  CHECK(problem("latin1.yaml", "region: eu\nowner: Z\xFCrich\n") ==
        "cannot be read: line 2 is not UTF-8; save the file as UTF-8");
  CHECK(problem("merge.yaml", "base: &b eu\n<<: *b\n") ==
        "is not valid YAML at line 2: a merge key (<<) needs a map or a list of maps");
  CHECK(problem("tab.yaml", "region: eu\n\tsize: 3\n") ==
        "is not valid YAML at line 2: this line is indented with a tab; YAML allows only spaces");
  CHECK(problem("blank.yaml", "region:\n  eu: 1\n\xC2\xA0\xC2\xA0size: 3\n") ==
        "is not valid YAML at line 3: this line is indented with a non-breaking space; YAML allows "
        "only regular spaces");
  CHECK(problem("comma.json", "{ \"region\": \"eu\", }\n") ==
        "is not valid JSON at line 1: JSON does not allow a comma before }");
  CHECK(problem("comment.json", "{\n// where\n\"region\": \"eu\" }\n") ==
        "is not valid JSON at line 2: JSON does not allow comments");
  CHECK(problem("empty.json", "").starts_with("is empty: "));
  CHECK(problem("python.json", "{ \"region\": None }") ==
        "is not valid JSON at line 1: strings must be in double quotes; only true, false and null "
        "are unquoted");
  CHECK(problem("curly.json", "{\n“region”: \"eu\" }") ==
        "is not valid JSON at line 2: found a curly quote; use a straight quote");
  CHECK(problem("closing.json", "{ \"region\": ”eu” }") ==
        "is not valid JSON at line 1: found a curly quote; use a straight quote");
  for (const char* ending : {"json", "yaml", "toml"}) {
    CHECK_THAT(problem(std::string("fence.") + ending, "```\nregion\n```\n"),
               ContainsSubstring("at line 1: ``` is a Markdown code fence, not part of the data"));
  }
  const std::string blank = ": found a non-breaking space; use a regular space";
  CHECK(problem("page.json", "{\n\xC2\xA0\"region\": \"eu\" }") ==
        "is not valid JSON at line 2" + blank);
  CHECK(problem("page.yaml",
                "size:\xC2\xA0"
                "3\nregion: eu\n") == "is not valid YAML at line 1" + blank);
  CHECK(problem("last.yaml",
                "region: eu\nsize:\xC2\xA0"
                "3\n") ==
        "is not valid YAML at line 2: found a non-breaking space after the colon; use a regular "
        "space");
  CHECK(problem("page.toml",
                "[a]\nsize =\xC2\xA0"
                "3\n") == "is not valid TOML at line 2" + blank);
  CHECK_THAT(problem("hidden.yaml", "region: [hunter22\n"), !ContainsSubstring("hunter"));
}

TEST_CASE("An env file may have names of other programs, but none that is nearly a parameter's",
          "[recipe]") {
  const Folder folder;
  const Json params = {{"region", {{"type", "string"}, {"default", "eu"}, {"env", "AWS_REGION"}}}};
  const auto shared = folder.write(".env", "region=us\nCOMPOSE_PROJECT_NAME=web\nPAGER=less\n");
  const CheckedParameters checked = check(params, {.files = {shared}});
  CHECK(checked.values["region"] == "us");
  CHECK(
      checked.notices ==
      std::vector<std::string>{
          shared.string() +
          ": ignoring names that are not parameters of this recipe: COMPOSE_PROJECT_NAME, PAGER"});
  const auto mistyped = folder.write("mistyped.env", "AWS_REGOIN=us\n");
  CHECK_THAT(error_of(params, {.files = {mistyped}}).message,
             ContainsSubstring("AWS_REGOIN is not a parameter of this recipe (file " +
                               mistyped.string() + "); did you mean AWS_REGION?"));
  CHECK(check(params, {.arguments = {"region=ap"}, .files = {mistyped}}).values["region"] == "ap");
  const auto strict = folder.write("strict.toml", "pager = \"less\"\n");
  CHECK_THAT(error_of(params, {.files = {strict}}).message,
             ContainsSubstring("pager is not a parameter"));
}

TEST_CASE("What a later value of the same source replaces is said", "[recipe]") {
  const Json params = {{"limit", {{"type", "list"}}},
                       {"region", typed("string")},
                       {"key", typed("secret")},
                       {"node", typed("url")},
                       {"site", typed("url")}};
  const CheckedParameters checked = check(
      params, {.arguments = {"limit=web1", "region=eu", "region=eu", "key=hunter22", "key=hunter33",
                             "limit=web2", "node=https://ada:hunter22@a.test", "node=http://b.test",
                             "site=http://a.test", "site=http://b.test"}});
  CHECK(checked.values["limit"] == Json::array({"web2"}));
  CHECK(checked.notices ==
        std::vector<std::string>{"key: -p sets this parameter 2 times; the last value is used",
                                 "limit: web2 overrides web1; to pass both, write limit=web1,web2",
                                 "node: -p sets this parameter 2 times; the last value is used",
                                 "site: http://b.test overrides http://a.test"});
}

TEST_CASE("A line end behind a value is no part of it, and quotes are named", "[recipe]") {
  const Json params = {{"key", {{"type", "secret"}, {"env", "KEY"}}},
                       {"rpc", {{"type", "url"}, {"env", "RPC"}}}};
  const auto with = [](const std::string& key, const std::string& rpc) {
    return GivenParameters{.environment = [=](const std::string& name) {
      return std::optional<std::string>(name == "KEY" ? key : rpc);
    }};
  };
  CHECK(check(params, with("hunter22\n", "http://host\r\n")).values ==
        Json{{"key", "hunter22"}, {"rpc", "http://host"}});
  CHECK(check(params, with("BEGIN\nEND\n", "http://host")).values["key"] == "BEGIN\nEND\n");
  CHECK_THAT(error_of(params, with("hunter22", "\"http://host\"")).message,
             ContainsSubstring("must be a URL such as https://host/path; the value is in quotes"));
}

TEST_CASE("A file of parameters is read once, since it may be a pipe", "[recipe]") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  REQUIRE(::write(ends[1], "region=eu\n", 10) == 10);
  ::close(ends[1]);
  const GivenParameters given{
      .files = {std::filesystem::path("/dev/fd") / std::to_string(ends[0])}};
  for (int i = 0; i < 2; ++i) {
    CHECK(check({{"region", typed("string")}}, given).values["region"] == "eu");
  }
  ::close(ends[0]);
  std::istringstream typed_text("region=us\n");
  std::streambuf* const input = std::cin.rdbuf(typed_text.rdbuf());
  CHECK(check({{"region", typed("string")}}, {.files = {std::filesystem::path("-")}})
            .values["region"] == "us");
  std::cin.rdbuf(input);
}
