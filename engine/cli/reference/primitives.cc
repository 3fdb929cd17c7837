#include "engine/cli/reference/primitives.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/reference/function_page.h"

namespace runbook {

namespace {

/// Of a type as editors write it, "string[]?": "a list of strings or nil". `many`: "lists of …".
std::string type_text(std::string_view type, bool many = false) {
  constexpr std::string_view kByName = "table<string, ";
  static const std::map<std::string_view, std::pair<std::string_view, std::string_view>> kWords = {
      {"any", {"any value", "values"}},
      {"string", {type_name(Type::string), "strings"}},
      {"integer", {type_name(Type::integer), "integers"}},
      {"number", {type_name(Type::number), "numbers"}},
      {"boolean", {type_name(Type::boolean), "booleans"}},
      {"bigint", {"a bigint", "bigints"}},
      {"path", {type_name(Type::path), "paths"}},
      {"duration", {type_name(Type::duration), "durations"}},
      {"url", {type_name(Type::url), "URLs"}},
      {"secret", {type_name(Type::secret), "secrets"}},
      {"function", {"a function", "functions"}},
      {"table", {type_name(Type::table), "tables"}}};
  if (type.starts_with("fun(")) {
    return type_text("function", many);
  }
  if (const std::size_t bar = type.find('|'); bar < type.find_first_of("(<{")) {
    return type_text(type.substr(0, bar), many) + " or " + type_text(type.substr(bar + 1), many);
  }
  if (type.starts_with('(') && type.ends_with(')')) {
    return type_text(type.substr(1, type.size() - 2), many);
  }
  if (type.ends_with('?')) {
    return type_text(type.substr(0, type.size() - 1), many) + " or nil";
  }
  if (type.ends_with("[]")) {
    return (many ? "lists of " : "a list of ") + type_text(type.substr(0, type.size() - 2), true);
  }
  if (type.starts_with(kByName) && type.ends_with('>')) {
    type.remove_prefix(kByName.size());
    type.remove_suffix(1);
    return fmt::format("{} of {} keyed by name", many ? "tables" : "a table",
                       type_text(type, true));
  }
  if (!kWords.contains(type)) {
    return std::string(type);
  }
  const auto& [one, several] = kWords.at(type);
  return std::string(many ? several : one);
}

std::string typed(std::string_view type, std::string_view words) {
  if (type == "nil") {
    return "nothing";
  }
  return words.empty() ? type_text(type) : fmt::format("{}: {}", type_text(type), words);
}

}  // namespace

std::string opening_sentence(const std::string& text) {
  const std::size_t end = text.find(". ");
  return end == std::string::npos ? text : text.substr(0, end + 1);
}

std::string escaped_prose(std::string_view text) {
  std::string escaped;
  bool is_code = false;
  for (const char c : text) {
    is_code = is_code != (c == '`');
    if (!is_code && std::string_view("<*\\").find(c) != std::string_view::npos) {
      escaped += '\\';
    }
    escaped += c;
  }
  return escaped;
}

std::string table_cell(std::string_view text) {
  std::string cell;
  for (const char c : escaped_prose(one_line(text, 1000))) {
    cell += c == '|' ? "\\|" : std::string(1, c);
  }
  return cell;
}

std::string Primitive::name() const {
  return fmt::format("{}.{}", module->name, function->name);
}

std::vector<Primitive> primitives(const std::vector<Module>& modules, const std::string& prefix) {
  std::vector<Primitive> found;
  const bool is_module = std::any_of(modules.begin(), modules.end(),
                                     [&](const Module& module) { return module.name == prefix; });
  for (const Module& module : modules) {
    for (const Function& function : module.functions) {
      const Primitive primitive{&module, &function};
      if (primitive.name() == prefix) {
        return {primitive};
      }
      if (is_module ? module.name == prefix : primitive.name().starts_with(prefix)) {
        found.push_back(primitive);
      }
    }
  }
  if (found.empty()) {
    refuse(Code::usage,
           fmt::format("no primitive starts with \"{}\"{}", prefix,
                       did_you_mean(prefix, primitive_names(modules))),
           "to list all primitives, run: runbook tools");
  }
  return found;
}

std::vector<std::string> primitive_names(const std::vector<Module>& modules) {
  std::vector<std::string> names;
  for (const Module& module : modules) {
    names.emplace_back(module.name);
    for (const Function& function : module.functions) {
      names.push_back(Primitive{&module, &function}.name());
    }
  }
  return names;
}

std::string effect_text(const Function& function) {
  return fmt::format("{}{}", effect_name(function.effect),
                     function.effect_of == nullptr ? "" : ", depending on its options");
}

std::string_view settled_text(const Function& function) {
  if (function.effect == Effect::pure && function.effect_of == nullptr) {
    return "no recovery needed";
  }
  if (function.effect != Effect::once && function.effect_of == nullptr) {
    return "runs again";
  }
  if (function.probe == nullptr && !function.probed_in_lua) {
    return "the operator decides";
  }
  return function.evidence == Evidence::remote ? "checked by its probe (remote evidence)"
                                               : "checked by its probe (local evidence)";
}

std::string words_text(const Option& option) {
  return option.one_of.empty() ? "" : fmt::format("\"{}\"", fmt::join(option.one_of, "\"|\""));
}

std::string option_type_text(const Option& option) {
  return fmt::format(
      "{}{}{}", option.one_of.empty() ? std::string(type_name(option.type)) : words_text(option),
      option.required == Required::yes ? ", required" : "",
      option.fallback.is_null() ? "" : ", default: " + value_text(option.fallback));
}

std::string type_in_words(std::string_view type) {
  return typed(type, "");
}

std::string result_text(const Result& result) {
  return result.type == "any" && !result.words.empty() ? std::string(result.words)
                                                       : typed(result.type, result.words);
}

std::string result_type(const Primitive& primitive) {
  const Result& result = primitive.function->returns;
  std::string type(result.type);
  if (!result.fields.empty()) {
    constexpr std::string_view kTable = "table";  // the last one: of table<string, table> the value
    type.replace(type.rfind(kTable), kTable.size(), primitive.name() + ".Result");
  }
  return type;
}

std::string primitive_table(const std::vector<Module>& modules) {
  std::string table =
      "| primitive | class | after an interruption | description |\n|---|---|---|---|\n";
  for (const Primitive& primitive : primitives(modules, "")) {
    const Function& function = *primitive.function;
    if (is_internal_function(function.summary)) {
      continue;
    }
    table += fmt::format("| `{}` | {} | {} | {} |\n", primitive.name(), effect_text(function),
                         settled_text(function), table_cell(function.summary));
  }
  return table;
}

}  // namespace runbook
