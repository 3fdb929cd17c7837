// One name, one type. Where two types of a program have the same, the linker keeps the functions of
// one of them without a word, and the other is destroyed by them.
#include <fmt/format.h>

#include <map>

#include "tests/lint/statements.h"
#include "tests/lint/tree.h"
#include "tests/support/catch.h"

using namespace runbook::lint;

namespace {

/// The types that a file defines, with their namespaces. What is in a function or in a namespace
/// without a name is its own.
std::vector<std::string> types_in(std::string_view text) {
  std::vector<std::string> types;
  for (const Statement& statement : outer_statements(text)) {
    const std::string type = statement.opens ? opened_by(statement.head).type : "";
    if (!type.empty()) {
      types.push_back(statement.scope + type);
    }
  }
  return types;
}

}  // namespace

TEST_CASE("Types are found by their whole names", "[lint]") {
  CHECK(types_in("namespace a::b {\n// struct No {};\nstruct X : Y<int> { enum class Kind { one }; "
                 "};\nnamespace { struct Own {}; }\nvoid f() { struct Local {}; }\n"
                 "template <class T> class Z final {};\nstruct X::Inner { char c = '{'; };\n}") ==
        std::vector<std::string>{"a::b::X", "a::b::X::Kind", "a::b::Z", "a::b::X::Inner"});
}

TEST_CASE("No two types have one name", "[lint]") {
  std::map<std::string, std::string> files;
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    for (const std::string& type :
         is_cpp(file) ? types_in(file.text) : std::vector<std::string>()) {
      const auto [first, is_new] = files.emplace(type, file.path);
      if (!is_new) {
        complaints.push_back(fmt::format("{} is in {} and in {}", type, first->second, file.path));
      }
    }
  }
  CHECK(files.size() > 100);
  expect_none(complaints);
}
