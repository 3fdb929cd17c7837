#include "engine/lua/signatures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <vector>

#include <boost/algorithm/string/erase.hpp>

#include "engine/lua/comments.h"
#include "engine/lua/loader.h"
#include "engine/module/module.h"

namespace runbook::lua {
namespace {

/// Returns whether a lone table is the first argument, rather than a table of all arguments.
bool starts_with_table_argument(const Function& function) {
  const auto first = std::ranges::find(function.options, true, &Option::positional);
  const auto required = std::ranges::count_if(function.options, [](const Option& option) {
    return option.positional && option.required == Required::yes;
  });
  return first != function.options.end() && required < 2 &&
         (first->type == Type::data || first->type == Type::table || first->type == Type::list ||
          first->type == Type::strings);
}

/// Returns the quotation mark that is open after `c`, which is one or is inside a string.
char open_quote_after(char quote, char c) {
  if (quote == 0) {
    return c;
  }
  return c == quote ? '\0' : quote;
}

/// Returns ".name" if the code starts with that.
std::string_view leading_field(std::string_view code) {
  return code.starts_with('.') ? code.substr(0, code.find_first_of(" ,)\n")) : "";
}

/// Returns the string or the brackets that `code` starts with, on one line, without the bodies
/// of functions, and with the field that is read from the result.
std::string leading_arguments(std::string_view code) {
  std::string text;
  int depth = 0;
  int body_depth = 0;
  char quote = 0;
  for (std::size_t at = 0; at < code.size(); ++at) {
    const char c = code[at] == '\n' ? ' ' : code[at];
    if (quote != 0 || c == '\'' || c == '"') {
      quote = open_quote_after(quote, c);
    } else if (code.substr(at).starts_with("--")) {
      at = std::min(code.find('\n', at), code.size()) - 1;
      continue;
    } else if (body_depth == 0 && code.substr(at).starts_with("function(")) {
      text += fmt::format("{}) … end", code.substr(at, code.find(')', at) - at));
      body_depth = depth;
    } else if (c == '(' || c == '{') {
      ++depth;
    } else if ((c == ')' || c == '}') && --depth < body_depth) {
      body_depth = 0;
      text.append(c == '}' ? " " : "");
    }
    if (body_depth == 0 && (c != ' ' || !text.ends_with(' '))) {
      text += c;
    }
    if (c != ' ' && depth == 0 && quote == 0) {
      return text.append(leading_field(code.substr(at + 1)));
    }
  }
  return {};
}

/// Returns the arguments of the shortest call in `example` that starts with `callee`.
std::string example_arguments(std::string_view example, const std::string& callee) {
  constexpr std::size_t kLongest = 130;
  std::string shortest;
  for (std::size_t at = example.find(callee); at != std::string_view::npos;
       at = example.find(callee, at + 1)) {
    const std::string_view rest = example.substr(at + callee.size());
    if (rest.find_first_of("({'\"") != (rest.starts_with(' ') ? 1U : 0U)) {
      continue;
    }
    std::string arguments = leading_arguments(rest);
    // Copied to another command, these options would let a resume repeat its side effect.
    for (const char* claim : {", reads = true", ", idempotent = true"}) {
      boost::erase_all(arguments, claim);
    }
    if (arguments.size() < (shortest.empty() ? kLongest : shortest.size())) {
      shortest = arguments;
    }
  }
  return shortest;
}

/// Looks up "function M.name(", or a method such as "function Chain.name(".
std::optional<CallUsage> find_documented_usage(const Module& module, std::string_view name,
                                               bool is_method) {
  for (const LuaComment& comment : lua_comments(module.lua)) {
    const std::size_t dot = comment.code.find(fmt::format(".{}(", name));
    if (comment.code.starts_with("function ") && dot != std::string::npos &&
        dot == comment.code.find('.') && comment.code.starts_with("function M.") != is_method) {
      const Annotations function = read_annotations(comment.lines);
      const std::string callee = fmt::format("{}{}", is_method ? ':' : '.', name);
      return CallUsage{fmt::format("{}{}", module.name, is_method ? "" : callee),
                       call_form(function), example_arguments(function.example, callee), is_method};
    }
  }
  return std::nullopt;
}

}  // namespace

// Prefers the form with one table, which the methods of handles also accept.
std::string call_form(const Function& function) {
  std::vector<std::string> parts;
  bool has_list = false;
  bool has_named = false;
  for (const Option& option : function.options) {
    if (option.rest) {
      parts.push_back(fmt::format("{}...", option.name));
      has_list = true;
    } else if (option.positional) {
      parts.push_back(fmt::format("{}{}", option.name, option.required == Required::no ? "?" : ""));
    } else {
      has_named = true;
    }
  }
  const bool is_table = has_list || (has_named && !starts_with_table_argument(function));
  if (has_named) {
    parts.emplace_back(is_table ? "OPTION = VALUE" : "options?");
  }
  return is_table ? fmt::format(" {{ {} }}", fmt::join(parts, ", "))
                  : fmt::format("({})", fmt::join(parts, ", "));
}

std::string call_form(const Annotations& function) {
  std::vector<std::string> parts;
  parts.reserve(function.parameters.size());
  for (const Annotation& parameter : function.parameters) {
    parts.push_back(parameter.name + (parameter.is_optional ? "?" : ""));
  }
  return fmt::format("({})", fmt::join(parts, ", "));
}

std::string CallUsage::hint(std::string_view called) const {
  // A function needs the options that a handle supplies, so an example fits only one of them.
  std::string callee(is_method_example ? called : topic);
  if (is_method_example && callee.find(':') == std::string::npos) {
    callee = "HANDLE:" + callee.substr(callee.find('.') + 1);
  }
  return fmt::format("usage: {}{}\n{}details: runbook explain {}", called, form,
                     example.empty() ? "" : fmt::format("example: {}{}\n", callee, example), topic);
}

std::optional<CallUsage> find_usage(const Module& module, std::string_view name, bool is_method) {
  std::optional<CallUsage> documented = find_documented_usage(module, name, is_method);
  const auto primitive = std::ranges::find(module.functions, name, &Function::name);
  if (primitive == module.functions.end() || (documented && is_method)) {
    return documented;
  }
  const std::string topic = fmt::format("{}.{}", module.name, name);
  const std::string on_handle = example_arguments(primitive->example, fmt::format(":{}", name));
  return CallUsage{topic, call_form(*primitive),
                   on_handle.empty() ? example_arguments(primitive->example, topic) : on_handle,
                   !on_handle.empty()};
}

std::optional<CallUsage> find_global_usage(std::string_view name) {
  const std::string global(name);
  const std::string_view source = stdlib_source("core/globals").value_or("");
  if (global.empty() || source.find("G." + global) == std::string_view::npos) {
    return std::nullopt;  // error() and assert() are frequent, so they skip the parsing
  }
  for (const LuaComment& comment : lua_comments(source)) {
    if (comment.code.starts_with("function G." + global + "(") ||
        comment.code.starts_with("G." + global + " =")) {
      const Annotations function = read_annotations(comment.lines);
      return CallUsage{global, call_form(function), example_arguments(function.example, global)};
    }
  }
  return std::nullopt;
}

}  // namespace runbook::lua
