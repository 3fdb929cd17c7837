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
constexpr std::string_view kLogicalOperators = "Lua's logical operators are and, or and not";
constexpr std::string_view kFunctionSyntax = "write a function as function(argument) … end";
constexpr std::string_view kTableSyntax =
    "write a list as { 'a', 'b' }, and a map as { name = 'a', ['other-name'] = 'b' }";
constexpr std::string_view kBlockSyntax =
    "write if … then … elseif … then … else … end, or for _, item in ipairs(list) do … end";
constexpr std::string_view kNoIncrement = "Lua has no += or ++: write n = n + 1";
constexpr std::string_view kLocalSyntax = "declare a variable with local name = value";
// The first match wins. The line is compared without its indentation, between two newlines, and
// with ' for each string.
constexpr auto kForeignSyntax = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"\n//", "a comment starts with -- in Lua"},
    {"# ", "a comment starts with -- in Lua"},
    {"//", "recipes are Lua 5.1, which has no //: use math.floor(a / b) (runbook explain lua)"},
    {"<const>", kNoAttributes},
    {"<close>", kNoAttributes},
    {"<<", kNoBitOperators},
    {">>", kNoBitOperators},
    {" & ", kNoBitOperators},
    {" | ", kNoBitOperators},
    {"!=", "write ~= for \"not equal\""},
    {"&&", kLogicalOperators},
    {"||", kLogicalOperators},
    {"!", kLogicalOperators},
    {"+=", kNoIncrement},
    {"++", kNoIncrement},
    {"=>", kFunctionSyntax},
    {"lambda", kFunctionSyntax},
    {"\ndef ", kFunctionSyntax},
    {"\nimport ", "load a module with local http = require 'http'"},
    {"\nlet ", kLocalSyntax},
    {"\nconst ", kLocalSyntax},
    {"\ntry", "catch an error with local ok, problem = pcall(function() … end)"},
    {"$", "read an environment variable with env('NAME'), and run shell with process.sh 'SCRIPT'"},
    {"continue", "Lua has no continue: put the rest of the loop's body in if … then … end"},
    {"\nelif ", kBlockSyntax},
    {":\n", kBlockSyntax},
    {"= [", kTableSyntax},
    {"([", kTableSyntax},
    {"[',", kTableSyntax},
    {": ", kTableSyntax},
    {"' function", "several arguments need parentheses: step('name', function() … end)"},
    {"\nif ", kBlockSyntax},
    {"\nfor ", kBlockSyntax},
    {"step ',", "several arguments need parentheses: step('name', function() … end)"},
});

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
      code += '\'';
    } else {
      code += c;
    }
  }
  return code.substr(0, std::min({code.find("--"), code.find("[["), code.find("[=")}));
}

/// Returns whether a [[ string contains [[, so that the inner ]] ends it.
bool has_nested_long_string(std::string_view source) {
  for (std::size_t at = source.find("[["); at != std::string_view::npos;) {
    const std::size_t next = source.find("[[", at + 2);
    if (next < source.find("]]", at)) {
      return true;
    }
    at = next;
  }
  return false;
}

/// Returns whether the code has `name = value` directly inside parentheses.
bool has_keyword_argument(std::string_view code) {
  std::string open;
  for (std::size_t at = 1; at + 1 < code.size(); ++at) {
    if (code[at] == '(' || code[at] == '{') {
      open += code[at];
    } else if (code.substr(at).starts_with("function")) {
      open += '{';
    } else if ((code[at] == ')' || code[at] == '}') && !open.empty()) {
      open.pop_back();
    } else if (code[at] == '=' && open.ends_with('(') && code[at + 1] != '=' &&
               std::string_view("=~<>").find(code[at - 1]) == std::string_view::npos) {
      return true;
    }
  }
  return false;
}

}  // namespace

std::string_view foreign_syntax_hint(std::string_view source, int line) {
  const std::string_view whole = source;
  for (int number = 1; number < line && !source.empty(); ++number) {
    source.remove_prefix(std::min(source.find('\n'), source.size() - 1) + 1);
  }
  const std::string_view text = source.substr(0, source.find('\n'));
  if (has_nested_long_string(whole.substr(0, whole.size() - source.size() + text.size()))) {
    return "the first ]] ends a [[ string: enclose a script that contains ]] in [==[ and ]==]";
  }
  std::string code = code_of_line(text);
  code = "\n" + code.erase(0, code.find_first_not_of(" \t")) + "\n";
  for (const auto& [syntax, hint] : kForeignSyntax) {
    if (code.find(syntax) != std::string::npos) {
      return hint;
    }
  }
  return has_keyword_argument(code) ? "named arguments go in a table: process.run { 'make', cwd = "
                                      "'app' }, or step('name', { retry = 3 }, function() … end)"
                                    : "";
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
