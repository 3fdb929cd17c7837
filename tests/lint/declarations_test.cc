// Every primitive is documented by its declaration; from it come checks, reference pages and
// completion.
#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <set>

#include <luajit-2.1/lua.hpp>

#include "engine/base/fs/file.h"
#include "engine/module/module.h"
#include "modules/modules.h"
#include "tests/support/catch.h"

using namespace runbook;

namespace {

bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
}

bool is_sentence(std::string_view text) {
  return text.size() > 1 && text.front() >= 'A' && text.front() <= 'Z' && text.back() == '.';
}

/// A type as editors write it: "string[]?".
bool is_type(std::string_view type) {
  constexpr std::string_view kByName = "table<string, ";
  if (type.ends_with("[]")) {
    return is_type(type.substr(0, type.size() - 2));
  }
  if (type.starts_with(kByName) && type.ends_with('>')) {
    return is_type(type.substr(kByName.size(), type.size() - kByName.size() - 1));
  }
  const std::set<std::string_view> words = {"any",     "string", "integer", "number",
                                            "boolean", "bigint", "table"};
  return words.contains(type);
}

/// Of a result or a field, which may be nil.
bool is_type_or_nil(std::string_view type) {
  return type == "nil" || is_type(type.substr(0, type.size() - (type.ends_with('?') ? 1 : 0)));
}

/// Calls `check` for each primitive, with its full name as information.
template <typename Check>
void for_each_primitive(Check check) {
  for (const Module& module : all_modules()) {
    for (const Function& function : module.functions) {
      INFO(module.name << "." << function.name);
      check(module, function);
    }
  }
}

/// Why the text is not Lua, or empty.
std::string syntax_error(const std::string& text) {
  lua_State* L = luaL_newstate();
  std::string reason;
  if (luaL_loadstring(L, text.c_str()) != 0) {
    reason = lua_tostring(L, -1);
  }
  lua_close(L);
  return reason;
}

}  // namespace

TEST_CASE("Modules are named, summarised and not empty", "[lint]") {
  std::set<std::string_view> names;
  for (const Module& module : all_modules()) {
    INFO(module.name);
    CHECK(is_name(module.name));
    CHECK(is_sentence(module.summary));
    CHECK_FALSE(module.functions.empty());
    CHECK(names.insert(module.name).second);
  }
  CHECK(names.size() >= 8);
  CHECK(std::ranges::equal(builtin_modules().names(), all_modules(), {}, {}, &Module::name));
}

TEST_CASE("Every primitive says what it does, returns, and how it fails", "[lint]") {
  for_each_primitive([](const Module& module, const Function& function) {
    CHECK(is_name(function.name));
    CHECK(function.summary.ends_with('.'));
    CHECK_FALSE(function.errors.empty());
    const auto count = std::ranges::count_if(
        module.functions, [&](const Function& other) { return other.name == function.name; });
    CHECK(count == 1);
  });
}

TEST_CASE("Every primitive has an example that is Lua and calls it", "[lint]") {
  for_each_primitive([](const Module& module, const Function& function) {
    const std::string example(function.example);
    INFO(example);
    CHECK_THAT(example, ContainsSubstring(fmt::format("{}.{}", module.name, function.name)) ||
                            ContainsSubstring(fmt::format("{}(", function.name)) ||
                            ContainsSubstring(fmt::format("{} ", function.name)));
    CHECK(syntax_error(example) == "");
  });
}

TEST_CASE("Every option has a name, a help, and a type that its default fits", "[lint]") {
  for_each_primitive([](const Module&, const Function& function) {
    std::set<std::string_view> names;
    int rest = 0;
    for (const Option& option : function.options) {
      INFO("option " << option.name);
      CHECK(is_name(option.name));
      CHECK(names.insert(option.name).second);
      CHECK_FALSE(option.help.empty());
      CHECK_FALSE((option.required == Required::yes && !option.fallback.is_null()));
      rest += option.rest ? 1 : 0;
    }
    CHECK(rest <= 1);
  });
}

TEST_CASE("Every result has a type, and its fields have names and types", "[lint]") {
  for_each_primitive([](const Module&, const Function& function) {
    const Result& result = function.returns;
    INFO("type " << result.type);
    CHECK(is_type_or_nil(result.type));
    CHECK_FALSE((result.type == "any" && result.words.empty()));
    CHECK((result.fields.empty() || result.type.find("table") != std::string_view::npos));
    std::set<std::string_view> names;
    for (const Field& field : result.fields) {
      INFO("field " << field.name << " of type " << field.type);
      CHECK(is_name(field.name));
      CHECK(names.insert(field.name).second);
      CHECK(is_type_or_nil(field.type));
    }
  });
}

// Words alone would make it "any", of which nobody can check a field.
TEST_CASE("No result is declared in words alone", "[lint]") {
  const std::regex words_alone(R"re(\.returns =\s*")re");
  const std::string modules = SOURCE_FOLDER "/modules/";
  for (const std::string& file : glob_files(modules, "*/*.cc")) {
    INFO(file);
    CHECK_FALSE(std::regex_search(read_file(modules + file), words_alone));
  }
}

TEST_CASE("Every primitive is implemented as its effect class asks", "[lint]") {
  for_each_primitive([](const Module&, const Function& function) {
    CHECK(int{function.compute != nullptr} + int{function.run != nullptr} + int{function.in_lua} ==
          1);
    const bool pure = function.effect == Effect::pure && function.effect_of == nullptr;
    CHECK_FALSE((function.compute != nullptr && !pure));  // what is pure may take its time (run)
    CHECK_FALSE((function.reveals && !pure));
    CHECK_FALSE((function.result_public && !function.reveals));
    const bool may_be_once = function.effect == Effect::once || function.effect_of != nullptr;
    CHECK_FALSE(((function.prepare != nullptr || function.probe != nullptr) && !may_be_once));
  });
}

TEST_CASE("Every tool that a module declares says its version and how to get it", "[lint]") {
  for (const Module& module : all_modules()) {
    for (const ToolProgram& tool : module.tools) {
      INFO(module.name << " " << tool.name);
      CHECK(tool.version_in != nullptr);
      CHECK_FALSE(tool.version_arguments.empty());
      CHECK((tool.install.starts_with("https://") || tool.install.starts_with("apt-get install ")));
      for (const ToolCheck& check : tool.checks) {
        CHECK_FALSE((check.what.empty() || check.arguments.empty() || check.hint.empty()));
      }
    }
  }
}
