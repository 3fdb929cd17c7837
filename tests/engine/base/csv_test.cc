#include "engine/base/formats/csv.h"

#include "tests/support/expect_error.h"

using namespace runbook;

namespace {

const Json kNodes = {{{"url", "http://one"}, {"note", "first, and \"boot\""}},
                     {{"url", "http://two"}, {"note", ""}}};

std::string table_problem(std::string_view text) {
  return expect_error(Code::encoding_invalid, [&] { parse_csv(text, "a.csv"); }).message;
}

}  // namespace

TEST_CASE("A table is the same whichever spreadsheet saved it", "[csv]") {
  for (const char* saved : {
           "url,note\nhttp://one,\"first, and \"\"boot\"\"\"\nhttp://two,\n",
           "url;note\nhttp://one;\"first, and \"\"boot\"\"\"\nhttp://two;\n",
           "sep=;\nurl;note\nhttp://one;\"first, and \"\"boot\"\"\"\nhttp://two;",
           "url\tnote\nhttp://one\t\"first, and \"\"boot\"\"\"\nhttp://two\t\n",
           "\nurl,note,,\n,,,\n http://one , \"first, and \"\"boot\"\"\" ,,\n\nhttp://two,,,\n,\n",
       }) {
    CHECK(parse_csv(saved, "a.csv") == kNodes);
  }
  CHECK(parse_csv("a\n1\n", "a.csv") == Json{{{"a", "1"}}});
  CHECK(parse_csv("a,b\n\"x\ny\",2\n", "a.csv") == Json{{{"a", "x\ny"}, {"b", "2"}}});
  CHECK(parse_csv("a;b\n1,5;2\n", "a.csv", ';') == Json{{{"a", "1,5"}, {"b", "2"}}});
  CHECK(parse_csv("a,b\n", "a.csv") == Json::array());
}

TEST_CASE("A table that cannot be read is refused with its line", "[csv]") {
  CHECK(table_problem("a,a\n") == "a.csv:1: two columns are named a");
  CHECK(table_problem("a,b\n\"x\ny\",1\n1,2,3\n") ==
        "a.csv:4: the row has 3 cells, but the header has 2");
  CHECK(table_problem("sep=;\na;a\n") == "a.csv:2: two columns are named a");
  CHECK(table_problem("\n,b\n1,2\n") == "a.csv:3: column 1 has a value, but no name");
  CHECK(table_problem("a\n\"x\n") == "a.csv:2: a quote is not closed");
  CHECK(table_problem("a,b\n\"x\"y,1\n") == "a.csv:2: unexpected text after a closing quote");
}
