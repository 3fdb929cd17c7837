#include "engine/lua/calls/arguments.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <string_view>
#include <utility>

#include "engine/base/fs/local_path.h"
#include "engine/base/text/suggestion.h"
#include "engine/step/dry_run.h"
#include "engine/step/unknown_option.h"

namespace runbook::lua {
namespace {

const Option* find_option(const Function& function, std::string_view name) {
  for (const Option& option : function.options) {
    if (option.name == name) {
      return &option;
    }
  }
  return nullptr;
}

/// process.run "ls -la": it takes a list.
void refuse_line(const std::string& name, const Function& function, const Json& positional,
                 const Json& given) {
  const auto list = std::ranges::find(function.options, true, &Option::rest);
  if (list == function.options.end()) {
    return;
  }
  if (positional.size() > 1 || !positional.front().is_string() || given.contains(list->name)) {
    refuse(Code::option_invalid, name + " takes one table with all its arguments and options",
           name == "ssh.run" ? "to select the host, write ssh.host('web1'):run { 'uptime' }" : "");
  }
  const std::string text = positional.front().get<std::string>();
  if (text.find_first_of("|&;<>$`*?~'\"\\\n") != std::string::npos) {
    refuse(Code::option_invalid,
           name + " takes a list of arguments, and uses no shell; for shell syntax, use " +
               (name == "ssh.run" ? "ssh.sh" : "process.sh"));
  }
  std::string words;
  std::istringstream line(text);
  for (std::string word; line >> word;) {
    words += (words.empty() ? "" : ", ") + dump_json(Json(word));
  }
  refuse(Code::option_invalid,
         fmt::format("{} takes a list: {{ {} }}: {}", name, words, list->help));
}

void refuse_unknown(const std::string& name, const Function& function, std::string_view given) {
  std::vector<std::string_view> known;
  for (const Option& option : function.options) {
    known.push_back(option.name);
  }
  throw unknown_option_error(name, given, known).with_effect(EffectDone::none);
}

bool all_strings(const Json& list) {
  for (const Json& entry : list) {
    if (!entry.is_string()) {
      return false;
    }
  }
  return true;
}

bool fits(const Json& value, Type type) {
  switch (type) {
    case Type::string:
    case Type::bytes:
    case Type::path:
    case Type::url:
    case Type::secret:
    case Type::duration:
      return value.is_string();
    case Type::integer:
      return value.is_number_integer();
    case Type::number:
      return value.is_number();
    case Type::boolean:
      return value.is_boolean();
    case Type::list:
      return value.is_array() || (value.is_object() && value.empty());
    case Type::strings:
      return (value.is_array() && all_strings(value)) || (value.is_object() && value.empty());
    case Type::table:
      return value.is_object();
    case Type::data:
      return true;
  }
  return false;
}

/// A whole number in a list of strings is what people write for ports and counts: taken as its
/// text.
void numbers_to_text(Json& list) {
  for (Json& entry : list) {
    if (entry.is_number_integer()) {
      entry = std::to_string(entry.get<std::int64_t>());
    }
  }
}

void check_list_items(const std::string& name, const Option& option, const Json& list) {
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (list[i].is_string()) {
      continue;
    }
    const bool is_table = list[i].is_structured();
    refuse(Code::option_invalid,
           fmt::format("{}: {} {} must be a string, not {}; {}", name,
                       option.rest ? "argument" : fmt::format("option \"{}\": item", option.name),
                       i + 1, is_table ? "a table" : dump_json(list[i]),
                       list[i].is_object()
                           ? "pass one of its fields, and put options in the outer table"
                       : list[i].is_number() ? "convert it with tostring"
                                             : "add optional or several items with table.insert"));
  }
}

void check_word(const std::string& name, const Option& option, std::string_view word) {
  if (std::ranges::find(option.one_of, word) == option.one_of.end()) {
    refuse(Code::option_invalid,
           fmt::format("{}: option \"{}\" cannot be \"{}\"{}", name, option.name, word,
                       did_you_mean_or_all(word, option.one_of)));
  }
}

/// Returns whether an option that is not a Type::path can hold local paths. Its relative paths stay
/// as they are, because they are recorded so, or the tool resolves them.
bool may_hold_local_paths(std::string_view function, const Option& option) {
  using Row = std::pair<std::string_view, std::string_view>;
  static constexpr auto kOptions = std::to_array<Row>({{"chainlink", "ca_file"},
                                                       {"compose", "files"},
                                                       {"devspace", "kubeconfig"},
                                                       {"git", "files"},
                                                       {"git", "url"},
                                                       {"hardhat", "files"},
                                                       {"hardhat", "module"},
                                                       {"hardhat", "script"},
                                                       {"helm", "kubeconfig"},
                                                       {"http", "ca_file"},
                                                       {"jsonrpc", "ca_file"},
                                                       {"kubectl", "kubeconfig"},
                                                       {"nix", "flake"}});
  const Row row{function.substr(0, function.find('.')), option.name};
  return option.is_input || std::ranges::find(kOptions, row) != kOptions.end();
}

void expand_home(const std::string& name, const Option& option, Json& value,
                 const std::filesystem::path& root) {
  const bool is_command = option.rest && (name == "process.run" || name == "service.start");
  for (Json& item : value) {  // a string is its own only item
    const auto* path = item.get_ptr<const std::string*>();
    if (path != nullptr && starts_at_home(*path) &&
        (is_command || may_hold_local_paths(name, option))) {
      item = local_path(*path, root, name).string();
    }
    if (is_command) {
      break;  // only the program: an argument may be a path on another machine
    }
  }
}

Json check_value(const std::string& name, const Option& option, Json value,
                 const std::filesystem::path& root) {
  if (option.type == Type::strings && value.is_array()) {
    numbers_to_text(value);
    check_list_items(name, option, value);
  }
  if (!fits(value, option.type)) {
    refuse(Code::option_invalid,
           fmt::format("{}: option \"{}\" must be {}, not {}", name, option.name,
                       option.type == Type::table && value.is_array()
                           ? "a table such as { name = 'value' }"
                           : type_name(option.type),
                       value.type_name()));
  }
  if (!option.one_of.empty()) {
    check_word(name, option, value.get<std::string>());
  }
  if ((option.type == Type::list || option.type == Type::strings) && value.is_object()) {
    value = Json::array();  // {} in Lua is an object until somebody says otherwise
  }
  if (option.type == Type::duration) {
    try {
      parse_duration(value.get<std::string>());
    } catch (Error& error) {
      refuse(Code::option_invalid,
             fmt::format("{}: option \"{}\": {}", name, option.name, error.message));
    }
  }
  if (option.type == Type::path) {
    value = local_path(value.get<std::string>(), root, name).lexically_normal().string();
  } else if (option.type == Type::string || option.type == Type::strings ||
             option.type == Type::url) {
    expand_home(name, option, value, root);
  }
  return value;
}

bool is_unknown_number(const Option& option, const Json& value) {
  const bool is_number =
      option.type == Type::integer || option.type == Type::number || option.type == Type::duration;
  return is_number && value.is_string() && has_unknown_text(value);
}

/// Abandons the step if the value is unknown, and the option does not take arbitrary text.
void require_usable_in_plan(const std::string& name, const Option& option, const Json& value) {
  if (value.is_string() && has_unknown_text(value) &&
      (!fits(value, option.type) || !option.one_of.empty())) {
    abandon_step(fmt::format("option \"{}\" of {} is known only after the run", option.name, name));
  }
}

void place_positional(const std::string& name, const Function& function, Json& positional,
                      Json& given) {
  std::size_t next = 0;
  for (const Option& option : function.options) {
    if (!option.positional || next == positional.size()) {
      continue;
    }
    if (!positional[next].is_null()) {
      given[std::string(option.name)] = std::move(positional[next]);
    }
    ++next;
  }
  if (next < positional.size()) {
    refuse_line(name, function, positional, given);
    refuse(Code::option_invalid,
           next == 0 ? name + " takes no positional arguments, only named options"
                     : fmt::format("{} takes {} positional argument{}, not {}", name, next,
                                   next == 1 ? "" : "s", positional.size()));
  }
}

}  // namespace

Json check_arguments(const std::string& qualified_name, const Function& function, Json positional,
                     Json table, const std::filesystem::path& root, bool is_dry_run) {
  Json given = table.is_object() ? std::move(table) : Json::object();
  place_positional(qualified_name, function, positional, given);
  Json checked = Json::object();
  for (auto& [key, value] : given.items()) {
    const Option* option = find_option(function, key);
    if (option == nullptr) {
      refuse_unknown(qualified_name, function, key);
    }
    if (is_dry_run && is_unknown_number(*option, value)) {
      checked[key] = std::move(value);
      continue;
    }
    if (is_dry_run) {
      require_usable_in_plan(qualified_name, *option, value);
    }
    if (!value.is_null()) {
      checked[key] = check_value(qualified_name, *option, std::move(value), root);
    }
  }
  for (const Option& option : function.options) {
    const std::string key(option.name);
    if (checked.contains(key)) {
      continue;
    }
    if (option.required == Required::yes) {
      refuse(Code::option_missing,
             fmt::format("{}: option \"{}\" is missing: {}", qualified_name, key, option.help));
    }
    if (!option.fallback.is_null()) {
      checked[key] = option.fallback;
    }
  }
  return checked;
}

void refuse_secret_paths(const std::string& qualified_name, const Function& function,
                         const Json& options, const std::filesystem::path& root,
                         const SecretVault& vault) {
  const std::string prefix = (root / "").string();
  for (const Option& option : function.options) {
    const std::string path =
        option.type == Type::path ? options.value(std::string(option.name), "") : "";
    if (!path.starts_with(prefix) || !vault.mentions(path)) {
      continue;
    }
    for (const auto& [secret, value] : vault.known()) {
      if (value.starts_with('/') && path.starts_with(prefix + vault.placeholder(secret))) {
        refuse(Code::option_invalid,
               fmt::format("{}: option \"{}\" is an absolute path, but comes from the secret {}",
                           qualified_name, option.name, secret),
               "read the path with env() or param.path instead, then cancel this run and start a "
               "new one");
      }
    }
  }
}

std::vector<std::string> unknown_numbers(const Function& function, const Json& options) {
  std::vector<std::string> names;
  for (const Option& option : function.options) {
    const auto value = options.find(option.name);
    if (value != options.end() && is_unknown_number(option, *value)) {
      names.emplace_back(option.name);
    }
  }
  return names;
}

}  // namespace runbook::lua
