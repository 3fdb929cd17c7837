#include "engine/lua/syntax_hints.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace runbook::lua {
namespace {

constexpr std::string_view kNoAttributes =
    "recipes are Lua 5.1, which has no attributes such as <const>: remove the attribute (runbook "
    "explain lua)";
constexpr std::string_view kNoBitOperators =
    "recipes are Lua 5.1, which has no bitwise operators: use bit.band, bit.bor or bit.lshift "
    "(runbook explain lua)";
constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kNewerSyntax = {{
    {"//", "recipes are Lua 5.1, which has no //: use math.floor(a / b) (runbook explain lua)"},
    {"<const>", kNoAttributes},
    {"<close>", kNoAttributes},
    {"<<", kNoBitOperators},
    {">>", kNoBitOperators},
    {" & ", kNoBitOperators},
    {" | ", kNoBitOperators},
}};

/// Returns the line without its quoted strings and its comment.
std::string code_of_line(std::string_view line) {
  std::string code;
  char quote = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (quote != 0) {
      at += c == '\\' ? std::size_t{1} : 0;
      quote = c == quote ? '\0' : quote;
    } else if (c == '"' || c == '\'') {
      quote = c;
      code += c;
    } else {
      code += c;
    }
  }
  return code.substr(0, code.find("--"));
}

}  // namespace

std::string_view newer_syntax_hint(std::string_view source, int line) {
  for (int number = 1; number < line && !source.empty(); ++number) {
    source.remove_prefix(std::min(source.find('\n'), source.size() - 1) + 1);
  }
  const std::string code = code_of_line(source.substr(0, source.find('\n')));
  if (const std::size_t first = code.find_first_not_of(" \t");
      first != std::string::npos && code.substr(first).starts_with("//")) {
    return "a comment starts with -- in Lua";
  }
  for (const auto& [syntax, hint] : kNewerSyntax) {
    if (code.find(syntax) != std::string::npos) {
      return hint;
    }
  }
  return {};
}

std::string conversion_hint(std::string_view name, std::string_view source) {
  const std::string first_line = std::string(source.substr(0, source.find_first_of("\r\n"))) + ' ';
  const bool is_shell =
      name.ends_with(".sh") || name.ends_with(".bash") ||
      (first_line.starts_with("#!") && first_line.find("sh ") != std::string::npos);
  if (!is_shell && !name.ends_with(".md") && !name.ends_with(".markdown")) {
    return {};
  }
  return std::string(
             is_shell
                 ? "a shell script is not a recipe, but a recipe can run its functions as steps"
                 : "a Markdown file is not a recipe, but its items can become manual steps") +
         ". See docs/from-shell.md, or run: runbook explain shell";
}

}  // namespace runbook::lua
