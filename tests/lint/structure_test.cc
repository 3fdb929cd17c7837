// What keeps the code easy to find and to read, in figures: each may fall, and none may rise.
// `test_lint "[structure]"` checks them, `test_lint "[.left]"` lists what is left to do.
#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <map>

#include "tests/lint/statements.h"
#include "tests/lint/tree.h"
#include "tests/support/catch.h"

using namespace runbook::lint;

namespace {

/// Of 100 functions that headers declare and sources define, how many may stand in a source of
/// another name.
constexpr double kPercentElsewhere = 3;

bool is_product(const File& file) {
  return file.path.starts_with("engine/") || file.path.starts_with("modules/") ||
         file.path.starts_with("stdlib/");
}

std::string without_extension(const std::string& path) {
  return path.substr(0, path.rfind('.'));
}

struct Placement {
  std::size_t defined = 0;             ///< functions that a header declares and a source defines
  std::vector<std::string> elsewhere;  ///< those whose source has another name, a line for each
};

/// Looks up each function that a source defines in the headers.
Placement placement_of(const std::vector<File>& files) {
  std::multimap<std::string, std::string> headers;
  for (const File& file : files) {
    for (const Statement& statement :
         file.path.ends_with(".h") ? outer_statements(file.text) : std::vector<Statement>()) {
      const std::string name = statement.opens ? "" : function_named_by(statement.head);
      if (!name.empty()) {
        headers.emplace(statement.scope + name, file.path);
      }
    }
  }
  Placement placement;
  for (const File& file : files) {
    for (const Statement& statement :
         file.path.ends_with(".cc") ? outer_statements(file.text) : std::vector<Statement>()) {
      const std::string name = statement.opens ? function_named_by(statement.head) : "";
      const auto [first, end] = headers.equal_range(statement.scope + name);
      if (name.empty() || first == end) {
        continue;
      }
      ++placement.defined;
      const bool is_here = std::any_of(first, end, [&](const auto& declared) {
        return without_extension(declared.second) == without_extension(file.path);
      });
      if (!is_here) {
        placement.elsewhere.push_back(
            fmt::format("{} declares {}, {} defines it", first->second, name, file.path));
      }
    }
  }
  std::ranges::sort(placement.elsewhere);
  return placement;
}

double percent_elsewhere(const Placement& placement) {
  return 100.0 * static_cast<double>(placement.elsewhere.size()) /
         static_cast<double>(std::max<std::size_t>(placement.defined, 1));
}

/// Counts the lines that are neither empty nor a comment.
std::size_t lines_of_code(const std::vector<File>& files) {
  std::size_t count = 0;
  for (const File& file : files) {
    if (!is_source(file)) {
      continue;
    }
    const std::string_view comment = is_cpp(file) ? "//" : file.path.ends_with(".lua") ? "--" : "#";
    for (const std::string& line : split(file.text, '\n')) {
      const std::size_t begin = line.find_first_not_of(" \t");
      count += begin != std::string::npos && line.compare(begin, comment.size(), comment) != 0;
    }
  }
  return count;
}

std::vector<File> product() {
  std::vector<File> files;
  std::ranges::copy_if(all_files(), std::back_inserter(files), is_product);
  return files;
}

}  // namespace

TEST_CASE("A function stands in the source that is named as its header", "[lint][structure]") {
  const Placement placement = placement_of(product());
  CHECK(placement.defined > 1000);
  INFO(fmt::format("{}", fmt::join(placement.elsewhere, "\n")));
  CHECK(percent_elsewhere(placement) <= kPercentElsewhere);
}

TEST_CASE("Functions that stand elsewhere are found", "[lint][structure]") {
  const std::string declared =
      "namespace a {\nint f(int x);\ninline int g() { return 1; }\nclass B {\n public:\n"
      "  explicit B(std::function<void()> h);\n  ~B();\n  int operator()(int) const;\n"
      "  int inner() { return f(1); }\n  virtual void none() = 0;\n};\n}\n";
  const std::string defined =
      "namespace a {\nnamespace {\nint f() { return 2; }\n}\nint f(int x) { return x; }\n"
      "B::B(std::function<void()> h) : x_{1}, h_(h) {}\nB::~B() = default;\n"
      "int B::operator()(int) const { return f(3); }\n}\n";
  const Placement good = placement_of({{"engine/b.h", declared}, {"engine/b.cc", defined}});
  CHECK(good.defined == 3);
  CHECK(good.elsewhere.empty());
  const Placement bad = placement_of({{"engine/b.h", declared}, {"engine/c.cc", defined}});
  CHECK(bad.elsewhere ==
        std::vector<std::string>{"engine/b.h declares B::B, engine/c.cc defines it",
                                 "engine/b.h declares B::operator(), engine/c.cc defines it",
                                 "engine/b.h declares f, engine/c.cc defines it"});
  CHECK(percent_elsewhere(bad) == 100);
}

TEST_CASE("Only code is counted", "[lint][structure]") {
  std::string text;
  for (int line = 0; line < 401; ++line) {
    text += line % 2 == 0 ? "int x;\n" : "  // a comment\n";
  }
  CHECK(lines_of_code({{"engine/a.cc", text + "\n"}, {"engine/a.lua", "-- no\nlocal a = 1\n"}}) ==
        202);
}

TEST_CASE("What is left to do for a tree that is easy to read", "[.left]") {
  const Placement placement = placement_of(product());
  std::cout << fmt::format("{}\n", fmt::join(placement.elsewhere, "\n"));
  std::cout << fmt::format("{} of {} functions stand elsewhere: {:.1f} %\n{} lines of code\n",
                           placement.elsewhere.size(), placement.defined,
                           percent_elsewhere(placement), lines_of_code(product()));
}
