#include "engine/base/fs/text_file.h"

#include "tests/engine/base/saved_forms.h"
#include "tests/support/expect_error.h"

using namespace runbook;
using namespace std::string_literals;

namespace {

const std::string kClean = "Zürich 🚀\nend\n";

std::string encoding_problem(const std::string& bytes) {
  return expect_error(Code::encoding_invalid, [&] { clean_text(bytes, "a.txt"); }).message;
}

}  // namespace

TEST_CASE("A text is the same whichever program saved it", "[text_file]") {
  for (const std::string& saved :
       {kClean, "\xEF\xBB\xBF" + kClean, "Zürich 🚀\r\nend\r\n"s, "Zürich 🚀\rend\r"s,
        in_utf16("Zürich 🚀\r\nend\r\n"), in_utf16(kClean, "UTF-16BE")}) {
    CHECK(clean_text(saved, "a.txt") == kClean);
  }
  CHECK(clean_text("", "a.txt").empty());
  CHECK(clean_text("\xEF\xBB\xBF", "a.txt").empty());
  CHECK(clean_text("50%\r100%\n", "a.txt") == "50%\r100%\n");
  CHECK(decoded_text("\xEF\xBB\xBF"
                     "a\r\n",
                     "a.txt") == "a\r\n");
}

TEST_CASE("What is in an old code page or no text is refused with the line and the way out",
          "[text_file]") {
  CHECK(encoding_problem("a\nZ\xFCrich\n") == "a.txt: line 2 is not UTF-8; save the file as UTF-8");
  CHECK_THAT(encoding_problem("a\0b\0"s), ContainsSubstring("UTF-16 without a byte-order mark"));
  CHECK_THAT(encoding_problem("\xFF\xFE"
                              "a"),
             ContainsSubstring("save the file as UTF-8"));
}

TEST_CASE("A value in a file of its own has no line end, but several lines keep theirs",
          "[text_file]") {
  for (const char* saved : {"0xabc", "0xabc\n", "0xabc\r\n", "0xabc\n\n",
                            "\xEF\xBB\xBF"
                            "0xabc\n"}) {
    CHECK(value_in_file(saved) == "0xabc");
  }
  CHECK(value_in_file(in_utf16("0xabc\r\n")) == "0xabc");
  CHECK(value_in_file("BEGIN\nkey\nEND\n") == "BEGIN\nkey\nEND\n");
  CHECK(value_in_file("\xFF\x01\xFE") == "\xFF\x01\xFE");
  CHECK(without_line_end("\n").empty());
}

TEST_CASE("Damaged UTF-16 is an error, also in the file of a value", "[text_file]") {
  const std::string whole = in_utf16("key 🚀");
  for (const std::size_t lost : {1U, 2U, 3U}) {
    const std::string cut = whole.substr(0, whole.size() - lost);
    CHECK_THAT(encoding_problem(cut), ContainsSubstring("is not valid UTF-16"));
    expect_error(Code::encoding_invalid, [&] { value_in_file(cut); });
  }
  CHECK(value_in_file(in_utf16("")).empty());
  CHECK(value_in_file(in_utf16("日本語")) == "日本語");
}
