// The reader: toml++, whose values become JSON here.
#include "engine/base/formats/toml.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <sstream>
#include <string>
#include <vector>

#include <toml++/toml.h>

#include "engine/base/error.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/input_size.h"
#include "engine/base/parse_budget.h"

namespace runbook {

namespace {

constexpr std::size_t kDeepestToml = 500;  // the most that a Lua value can receive

[[noreturn]] void refuse_toml_nesting(std::string_view what, std::size_t line) {
  const std::string reason = fmt::format("nested deeper than {} levels", kDeepestToml);
  refuse(Code::toml_invalid, fmt::format("{}:{}: {}", what, line, reason), {},
         {{"line", line}, {"reason", reason}});
}

Error invalid(std::string_view name, const toml::source_region& where, std::string_view reason) {
  return Error(Code::toml_invalid,
               fmt::format("{}:{}:{}: {}", name, where.begin.line, where.begin.column, reason), {},
               {{"line", where.begin.line}, {"column", where.begin.column}})
      .with_effect(EffectDone::none);
}

template <typename Date>
Json text_of(const Date& date) {
  std::ostringstream text;
  text << date;
  return text.str();
}

// These functions empty the tables and arrays that they convert. The result is smaller, and reuses
// that memory.

Json to_json(std::string_view name, toml::node& node, std::size_t depth);

Json table_to_json(std::string_view name, toml::table& table, std::size_t depth) {
  Json value = Json::object();
  for (auto entry = table.begin(); entry != table.end(); entry = table.erase(entry)) {
    value[std::string(entry->first.str())] = to_json(name, entry->second, depth + 1);
  }
  return value;
}

Json array_to_json(std::string_view name, toml::array& array, std::size_t depth) {
  Json value = Json::array();
  value.get_ref<Json::array_t&>().resize(array.size());
  for (; !array.empty(); array.pop_back()) {
    value[array.size() - 1] = to_json(name, array.back(), depth + 1);
  }
  return value;
}

/// `depth` is the number of tables and arrays around the node.
Json to_json(std::string_view name, toml::node& node, std::size_t depth) {
  if (depth == kDeepestToml && !node.is_value()) {
    refuse_toml_nesting(name, node.source().begin.line);
  }
  switch (node.type()) {
    case toml::node_type::table:
      return table_to_json(name, *node.as_table(), depth);
    case toml::node_type::array:
      return array_to_json(name, *node.as_array(), depth);
    case toml::node_type::string:
      return node.as_string()->get();
    case toml::node_type::integer:
      return node.as_integer()->get();
    case toml::node_type::boolean:
      return node.as_boolean()->get();
    case toml::node_type::date:
      return text_of(node.as_date()->get());
    case toml::node_type::time:
      return text_of(node.as_time()->get());
    case toml::node_type::date_time:
      return text_of(node.as_date_time()->get());
    case toml::node_type::floating_point: {
      const double number = node.as_floating_point()->get();
      if (!std::isfinite(number)) {
        throw invalid(name, node.source(), "infinity and NaN cannot be recorded");
      }
      return number;
    }
    case toml::node_type::none:
      break;
  }
  return nullptr;
}

/// Returns the length of the string or comment at the start of the text.
std::size_t opaque_length(std::string_view text) {
  if (text.front() == '#') {
    return std::min(text.find('\n'), text.size());
  }
  const std::string triple(3, text.front());
  const std::string_view quote = text.substr(0, text.starts_with(triple) ? 3 : 1);
  std::size_t at = quote.size();
  while (at < text.size() && !text.substr(at).starts_with(quote)) {
    at += text[at] == '\\' && text.front() == '"' ? 2U : 1U;
  }
  at += quote.size();
  while (quote.size() == 3 && at < text.size() && text[at] == text.front()) {
    ++at;  // a multi-line string may end with quotes of its own
  }
  return std::min(at, text.size());
}

/// Charges the node that this character starts in the tree of toml++.
void charge_toml_node(char c) {
  constexpr std::size_t kItemBytes = 112;
  constexpr std::size_t kEntryBytes = 208;
  if (c == ',' || c == '.') {
    ParseBudget::charge(kItemBytes);
  } else if (c == '=' || c == '[' || c == '{') {
    ParseBudget::charge(kEntryBytes);
  }
}

/// toml++ limits nested values but not dotted keys, and overflows the stack on a long one.
void check_nesting(std::string_view text, std::string_view what) {
  std::vector<std::size_t> open{0};  // the depth inside each bracket that is open
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    charge_toml_node(c);
    if (c == '"' || c == '\'' || c == '#') {
      at += opaque_length(text.substr(at)) - 1;
    } else if (c == '.') {
      ++depth;
    } else if (c == '[' || c == '{') {
      open.push_back(++depth);
    } else if ((c == ']' || c == '}') && open.size() > 1) {
      open.pop_back();
    } else if (c == ',' || c == '\n') {
      depth = open.back();
    }
    if (depth > kDeepestToml) {
      const auto line = std::ranges::count(text.substr(0, at), '\n') + 1;
      refuse_toml_nesting(what, static_cast<std::size_t>(line));
    }
  }
}

}  // namespace

Json parse_toml(std::string_view text, std::string_view what) {
  check_input_size(text, what, Code::toml_invalid);
  check_nesting(text, what);
  try {
    toml::table table = toml::parse(text);
    return table_to_json(what, table, 0);
  } catch (const toml::parse_error& error) {
    const std::string_view reason = left_from_page(text, error.source().begin.line);
    Error wrong = invalid(what, error.source(), reason.empty() ? error.description() : reason);
    if (!reason.empty()) {
      wrong.detail["reason"] = reason;  // it quotes nothing
    }
    throw wrong;
  }
}

}  // namespace runbook
