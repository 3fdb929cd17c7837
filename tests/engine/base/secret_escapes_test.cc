// A secret is masked in each form in which runbook itself writes it.

#include "engine/base/formats/hcl_text.h"
#include "engine/base/formats/yaml_writer.h"
#include "engine/base/secrets/redactor.h"
#include "engine/base/text/shown_text.h"
#include "tests/support/catch.h"

using namespace runbook;

TEST_CASE("A secret is masked as runbook escapes it for HCL, YAML, JSON and shells", "[redactor]") {
  // %41 and &lt; keep the redactor from finding a value simply by removing all escapes.
  const std::string value = GENERATE("hunter%{Zq81x", "hunter'\\éZq81x", "hunter${Zq81x",
                                     "hunter%41\"%{\b\\'\nZq81x", "hunter&lt;\x01\x7f'$${\\Zq81x");
  Redactor redactor;
  redactor.add("pw", value);
  const std::string hcl = hcl_from_json(Json(value).dump());
  for (const std::string& written :
       {hcl, Json("pw = " + hcl).dump(), dump_yaml(Json(value)), Json(value).dump(),
        shell_word(value), shell_word(shell_word(value)), shell_word("\n" + value),
        shell_word("é\u009B" + value), shell_word("\n" + shell_word(value))}) {
    INFO(written);
    CHECK_THAT(redactor.redact(written),
               !ContainsSubstring("hunter") && !ContainsSubstring("Zq81x"));
  }
}

TEST_CASE("A secret is masked as unit files and commands for a remote shell spell it",
          "[redactor]") {
  Redactor redactor;
  redactor.add("pw", R"(a%b$c\d'e"f)");
  for (const char* written : {R"(a%%b$c\d'e"f)", R"(a%%b$$c\\d'e\"f)", R"(a%%b$c\\d'e\"f)",
                              R"(a%b$$c\d'e"f)", R"(a%b$c'\\'d'\''e"f)"}) {
    CHECK(redactor.redact(written) == "[secret pw]");
  }
}
