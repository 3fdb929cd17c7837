// Lua and commands that pages show in passing. Their calls meet the real declarations and the real
// Lua of the modules; what would act is a stand-in.

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <sstream>

#include "engine/base/error_pages.h"
#include "engine/lua/calls/arguments.h"
#include "engine/lua/calls/passing.h"
#include "engine/lua/loader.h"
#include "engine/recipe/header.h"
#include "engine/step/options.h"
#include "modules/modules.h"
#include "tests/engine/cli/markdown.h"
#include "tests/engine/lua/driver.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// What core/globals.lua stands on. Each result is a text whose fields and results are itself.
constexpr std::string_view kHost = R"lua(
local strings, check_step = ...
local any, null = 'any', require('data').null
strings.__index = function(text, name) return string[name] or text end
strings.__call = function(text) return text end
local function check(options)
  local plain = {}
  for name, value in pairs(options or {}) do
    plain[name] = type(value) == 'function' and null or value
  end
  check_step(plain)
end
local function run(_, options, fn)
  check(options)
  return fn and fn(any, any) or any
end
local host = { step = run, wait_until = run, check_items = check }
function host.question(_, _, _, options) return run(nil, options) end
function host.group(_, fn) return fn() end
function host.setup(fn) return fn() end
function host.target(_, read) return read() end
function host.fan_out(_, options, _, _, keys, items, fn)
  check(options)
  for index, item in ipairs(items) do (fn or item)(item, keys[index]) end
  return any
end
return setmetatable(host, { __index = function() return function() return any end end })
)lua";

/// What the sentence around a call has said already.
constexpr std::string_view kKnown = R"lua(
local chainlink, data, devspace, eth = require 'chainlink', require 'data', require 'devspace', require 'eth'
local fs, http, json, kubectl = require 'fs', require 'http', require 'json', require 'kubectl'
local process, service, state = require 'process', require 'service', require 'state'
local template, time, toml, yaml = require 'template', require 'time', require 'toml', require 'yaml'
local docker, helm = require 'docker', require 'helm'
local cluster = kubectl.cluster { context = 'admin', namespace = 'web' }
local releases = helm.cluster { context = 'admin', namespace = 'web' }
local project = devspace.project { cwd = 'web', context = 'admin', namespace = 'web' }
local node = chainlink.node { url = 'http://127.0.0.1:6688' }
local any, p, token, spec, text, value, file, v = 'any', 'any', 'any', 'any', 'any', 'any', 'any', 'any'
local x, t, values, list = bigint(1), {}, {}, { { id = 'a', name = 'b' } }
local function fn() end
)lua";

class Stage {
 public:
  Stage()
      : modules_(all_modules()), loader_(driver_.state, "/", "page.lua", modules_as_declared()) {
    lua_State* L = driver_.state.main();
    lua_State* thread = lua_newthread(L);
    driver_.state.compile(thread, kHost, "@host.lua");
    lua_pushliteral(thread, "");
    lua_getmetatable(thread, -1);
    lua_remove(thread, -2);
    lua_pushcfunction(thread, lua::guarded<check_step>);
    driver_.state.call(thread, 2, 1);
    lua_xmove(thread, L, 1);
    lua_pushboolean(L, 0);
    lua::run_stdlib(driver_.state, "core/globals", 2);
    for (lua_pushnil(L); lua_next(L, -2) != 0;) {
      driver_.state.set_global(std::string(lua_tostring(L, -2)).c_str());
    }
    lua::run_stdlib(driver_.state, "param", 0);
    driver_.state.set_global("param");
    lua_settop(L, 0);
  }

  /// What is wrong with this text; nullopt if nothing is.
  std::optional<Error> problem_of(const std::string& text) { return driver_.run(text).error; }

  /// Whether something takes `retry = 3`: a step, a recipe or a function.
  bool is_option(const std::string& text) {
    const Json table = driver_.run(std::string(kKnown) + "return { " + text + " }").value;
    const auto takes = [&](const std::function<void()>& read) {
      try {
        read();
        return table.is_object() && !table.empty();
      } catch (const Error&) {
        return false;
      }
    };
    return takes([&] { read_step_options(table, kOfSteps); }) ||
           takes([&] { parse_header(table); }) ||
           std::ranges::any_of(calls_, [&](const auto& call) {
             Function function;
             for (Option option : call->function.options) {
               option.required = Required::no;
               function.options.push_back(option);
             }
             return takes([&] { lua::check_arguments("", function, Json::array(), table, "/"); });
           });
  }

 private:
  struct Declared {
    const Function& function;
    std::string name;
  };
  inline static const std::vector<std::string_view> kOfSteps{
      "key", "jobs", "keep_going", "every", "why", "by", "expires", "show", "text"};

  static int check_step(lua_State* L) {
    read_step_options(lua::to_json(L, 1, "options"), kOfSteps);
    return 0;
  }
  static int check_call(lua_State* L) {
    const auto& call = *static_cast<const Declared*>(lua_touserdata(L, lua_upvalueindex(1)));
    const bool has_results = gives_result(L);
    try {
      lua::read_arguments(L, call.name, call.function, "/");
    } catch (const Error& error) {
      if (!has_results || !error.message.ends_with("not string")) {
        throw;
      }
    }
    if (call.function.in_lua) {
      lua_pushboolean(L, 1);
    }
    lua_pushliteral(L, "any");
    return call.function.in_lua ? 2 : 1;
  }
  /// Whether it is given what another call has returned: here that is text, whatever it is.
  static bool gives_result(lua_State* L) {
    const auto is_any = [L] {
      return lua_type(L, -1) == LUA_TSTRING && std::string_view(lua_tostring(L, -1)) == "any";
    };
    bool found = lua_gettop(L) > 0 && is_any();
    if (lua_gettop(L) > 0 && lua_istable(L, -1)) {
      for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) {
        found = found || is_any();
      }
    }
    return found;
  }

  lua::LoaderHost modules_as_declared() {
    lua::LoaderHost host;
    host.source = [](const std::string& path) {
      return path == "lib/name.lua" ? std::optional<std::string>("") : std::nullopt;
    };
    host.modules = modules_;
    host.push_primitive = [this](lua_State* L, const Module& module, const Function& function) {
      calls_.push_back(std::make_unique<Declared>(
          Declared{function, std::string(module.name) + "." + std::string(function.name)}));
      lua_pushlightuserdata(L, calls_.back().get());
      lua_pushcclosure(L, lua::guarded<check_call>, 1);
    };
    return host;
  }

  const std::vector<Module> modules_;
  std::vector<std::unique_ptr<Declared>> calls_;
  lua::ScriptDriver driver_;
  lua::Loader loader_;
};

/// With a value where a page leaves one out: "{ url =, id = … }".
std::string filled(std::string text) {
  const std::vector<std::pair<std::string, std::string>> gaps = {
      {" =,", " = any,"}, {" = }", " = any }"}, {"= …", "= any"}, {"…", ""}};
  for (const auto& [gap, value] : gaps) {
    for (auto at = text.find(gap); at != std::string::npos; at = text.find(gap, at)) {
      text.replace(at, gap.size(), value);
    }
  }
  return text;
}

std::string first_word(const std::string& text) {
  return text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-"));
}

/// The indented lines of the error pages, without what they say behind two blanks.
std::vector<std::string> lines_on_error_pages() {
  std::vector<std::string> found;
  for (const CodeInfo& row : all_codes()) {
    std::istringstream page{std::string(code_page(row.code))};
    for (std::string line; std::getline(page, line);) {
      if (line.starts_with("    ") && line[4] != ' ') {
        found.push_back(line.substr(4, line.find("  ", 4) - 4));
      }
    }
  }
  return found;
}

}  // namespace

TEST_CASE("The recipes of all READMEs call what there is, as it is declared", "[pages]") {
  std::size_t checked = 0;
  for (const Snippet& snippet : readme_snippets()) {
    if (snippet.language == "lua" && snippet.text.find("require 'test'") != std::string::npos) {
      const test::Folder folder;
      folder.write("shown_test.lua", snippet.text);
      const test::Ran checked_test = test::run_runbook({"check", "shown_test.lua"}, folder.path());
      INFO(snippet.place << "\n" << checked_test.out);
      CHECK(checked_test.exit == 0);
    } else if (snippet.language == "lua" && !snippet.place.starts_with("modules/terraform/")) {
      // The Lua of terraform looks into what a plan has returned.
      const std::optional<Error> problem = Stage().problem_of(snippet.text);
      INFO(snippet.place << "\n" << snippet.text << (problem ? problem->message : ""));
      CHECK(!problem);
      ++checked;
    }
  }
  CHECK(checked >= 7);
}

TEST_CASE("Calls that the pages of the language and the modules name are right", "[pages]") {
  const std::set<std::string> known = {"chainlink", "cluster", "data",     "devspace", "eth",
                                       "fs",        "http",    "json",     "kubectl",  "node",
                                       "process",   "project", "releases", "service",  "template",
                                       "time",      "toml",    "yaml"};
  Stage stage;
  std::size_t checked = 0;
  for (const Snippet& snippet : readme_snippets()) {
    const bool is_of_tests = snippet.place.starts_with("tests/");  // C++
    if (snippet.language == "call" && !is_of_tests && known.contains(first_word(snippet.text))) {
      const std::optional<Error> problem =
          stage.problem_of(std::string(kKnown) + "local result = " + filled(snippet.text));
      INFO(snippet.place << ": " << snippet.text << "\n" << (problem ? problem->message : ""));
      CHECK(!problem);
      ++checked;
    }
  }
  CHECK(checked > 0);
}

TEST_CASE("Lua on error pages is right", "[pages]") {
  Stage stage;
  std::size_t checked = 0;
  for (const std::string& line : lines_on_error_pages()) {
    const std::string code = filled(line);
    INFO(line);
    if (code.substr(first_word(code).size()).starts_with(" = ")) {
      CHECK(stage.is_option(code));
      ++checked;
      continue;
    }
    const std::optional<Error> problem = stage.problem_of(std::string(kKnown) + code);
    const bool is_lua = !problem || problem->code != Code::recipe_syntax;
    INFO((problem ? problem->message : ""));
    CHECK((!is_lua || !problem));
    checked += is_lua ? 1 : 0;
  }
  CHECK(checked >= 40);
}

// runbook's own are in test_pages.cc.
TEST_CASE("Commands of other programs on error pages are whole", "[pages]") {
  const std::set<std::string> programs = {
      "apt-get", "command", "curl",    "devspace", "df",  "dmesg", "file", "helm",
      "iconv",   "jq",      "kubectl", "ls",       "npm", "rm",    "type", "openssl"};
  std::string script;
  for (const std::string& program : programs) {
    script += program + "() { :; }\n";
  }
  std::size_t checked = 0;
  for (const std::string& line : lines_on_error_pages()) {
    if (programs.contains(first_word(line))) {
      script += line + "\n";
      ++checked;
    }
  }
  const Folder folder;
  folder.write("commands.sh", script);
  const Ran ran = run_program({"bash", "-eu", "commands.sh"}, folder.path());
  INFO(script << ran.err);
  CHECK(ran.exit == 0);
  CHECK(checked > 20);
}
