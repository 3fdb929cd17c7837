// runbook explain RBnnnn | WORD | TERM | MODULE | MODULE.FUNCTION: the offline manual.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/error.h"
#include "engine/base/error_pages.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/reference/function_page.h"
#include "engine/cli/reference/glossary.h"
#include "engine/cli/reference/language.h"
#include "engine/cli/reference/primitives.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/command_help.h"
#include "engine/cli/shared/commands.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/recipe/libraries.h"
#include "engine/testing/test_module.h"

namespace runbook {

namespace {

constexpr std::string_view kLuaPage =
    R"(lua  Recipes are written in Lua 5.1, as implemented by LuaJIT, and run in a sandbox.

Available
  syntax      Lua 5.1, and goto
  functions   assert error getmetatable ipairs load next pairs pcall print rawequal rawget rawset
              require select setmetatable tonumber tostring type unpack xpcall
  libraries   string, table, math, bit, coroutine

pairs and next visit keys in sorted order, so that a resumed run repeats the same steps.

Not available, and what to use instead
  a // b                   math.floor(a / b)
  & | ~ << >>              bit.band, bit.bor, bit.bxor, bit.bnot, bit.lshift, bit.rshift
  integers, math.type      numbers are doubles, exact up to 2^53; bigint for larger amounts
  <const>, <close>         plain local variables; finally for cleanup
  table.pack, table.move   { n = select('#', ...), ... }; a for loop
  string.pack, utf8        string.byte, string.char and string patterns
  io, os                   require 'fs', require 'process', now(), env()
  math.random              random(), whose value is recorded
  global variables         local variables
  dofile, package          require 'NAME' loads lib/NAME.lua
  debug, ffi, jit          no replacement

Manual: docs/writing-recipes.md#lua-51-and-luajit

Example
local half = math.floor(7 / 2)
log(('half is %d'):format(half))
)";

std::string answers_text(const StopRow& row) {
  constexpr std::array<std::string_view, 7> kNames{"",
                                                   "`--reuse`",
                                                   "`--repeat`",
                                                   "`--new`",
                                                   "`--rerun` or `--from`",
                                                   "`--rerun` or `--reuse` for each step",
                                                   "`cancel`"};
  std::string text;
  for (const auto& [type, command] : row.answers) {
    const std::string_view name =
        type == StopRemedy::Type::other ? command : kNames.at(static_cast<std::size_t>(type));
    text += fmt::format("{}{}", text.empty() || name.empty() ? "" : ", ", name);
  }
  return text;
}

std::string stop_text(const StopRow& row) {
  constexpr std::array<std::string_view, 3> kPolicy{"Ignored", "'reuse' accepts untracked files",
                                                    "Decides"};
  return fmt::format(
      "\n{}: {}, exit code {}\n  Condition: {}\n  Answers: {}\n  Unattended: {}\n  on_replay: {}\n",
      row.name, row.code ? code_text(*row.code) : "no error",
      row.code ? code_info(*row.code).exit : kNotConfirmed, row.condition, answers_text(row),
      row.only_at_terminal ? "Continues" : "Stops",
      kPolicy.at(static_cast<std::size_t>(row.on_replay)));
}

std::string stops_page() {
  std::string text =
      "Each of these checks asks at a terminal, or stops the run and prints its answers.\n"
      "Manual: docs/steps.md\n";
  for (const StopRow& row : stop_table()) {
    text += stop_text(row);
  }
  return text;
}

std::string code_line(const CodeInfo& info) {
  return fmt::format("  {}  {}\n", code_text(info.code), info.sentence);
}

std::string code_page_text(Code code) {
  const int exit = code_info(code).exit;
  return fmt::format("{}\nExit code: {}{}\n", code_page(code), exit,
                     exit == code_info(Code::usage).exit ? ", or 1 if it fails a step" : "");
}

std::string module_text(const Module& module) {
  std::string text = fmt::format("{}  {}\n", module.name, module.summary);
  for (const FunctionPage& page : function_pages(module)) {
    if (!is_internal_function(page.description)) {
      text += fmt::format("  {:<24} {}\n", page.name, opening_sentence(page.description));
    }
  }
  return text;
}

/// Lists the terms, separated by commas, in lines of at most 80 columns.
std::string glossary_term_lines() {
  constexpr std::size_t kColumns = 80;
  std::string text;
  std::string line = " ";
  for (const GlossaryEntry& entry : glossary()) {
    if (line.size() + entry.term.size() + 2 > kColumns) {
      text += line + "\n";
      line = " ";
    }
    line += " " + entry.term + ",";
  }
  line.back() = '\n';
  return text + line;
}

std::string everything(const std::vector<Module>& modules) {
  std::string text = "The recipe language (runbook explain NAME)\n";
  text += fmt::format("  {:<12} {}\n", "lua", "The Lua version, and what the sandbox provides.");
  text += fmt::format("  {:<12} {}\n", "stops", "The checks that stop a resume for a decision.");
  for (const LanguageWord& word : language_words()) {
    text += fmt::format("  {:<12} {}\n", word.name, word.summary);
  }
  text += "\nModules (runbook explain NAME)\n";
  for (const Module& module : modules) {
    text += fmt::format("  {:<12} {}\n", module.name, module.summary);
  }
  text += "\nGlossary (runbook explain TERM)\n" + glossary_term_lines();
  text += "\nErrors (runbook explain RBnnnn)\n";
  for (const CodeInfo& info : all_codes()) {
    text += code_line(info);
  }
  return text;
}

/// The modules to look in: those of the project's libraries too, unless a built-in one is meant.
std::vector<Module> asked_modules(Context& context, const std::string& topic) {
  std::vector<Module> modules = context.modules.all();
  const std::string_view name = std::string_view(topic).substr(0, topic.find('.'));
  const bool is_builtin = std::ranges::find(modules, name, &Module::name) != modules.end();
  return is_builtin || language_page(topic)
             ? modules
             : modules_of_project(project_of(context.arguments), modules);
}

std::string explanation(const std::string& topic, const std::vector<Module>& modules) {
  if (const std::optional<std::string> page = language_page(topic)) {
    return *page;
  }
  std::vector<std::string> names = {"lua", "stops"};
  for (const LanguageWord& word : language_words()) {
    names.push_back(word.name);
  }
  for (const Module& module : modules) {
    names.emplace_back(module.name);
    if (topic == module.name) {
      return module_text(module);
    }
    for (const FunctionPage& page : function_pages(module)) {
      if (topic == page.name) {
        return function_page_text(page);
      }
      names.push_back(page.name);
    }
  }
  if (const std::optional<std::string> page = glossary_page(topic)) {
    return *page;
  }
  for (const GlossaryEntry& entry : glossary()) {
    names.push_back(entry.term);
  }
  for (const CodeInfo& info : all_codes()) {
    names.push_back(code_text(info.code));
  }
  for (const Command& command : all_commands()) {
    if (topic == command.name) {
      return command_help(command);
    }
    if (!command.is_hidden()) {
      names.emplace_back(command.name);
    }
  }
  throw Error(Code::usage, fmt::format("unknown topic \"{}\"{}", topic, did_you_mean(topic, names)),
              "to list all topics, run: runbook explain");
}

int explain(Context& context) {
  const Arguments& arguments = context.arguments;
  const std::string topic = arguments.has("topic") ? arguments.text("topic") : "";
  if (const std::optional<Code> code = parse_code(topic)) {
    context.out.write(code_page_text(*code));
    return 0;
  }
  if (topic == "stops") {
    context.out.write(stops_page());
    return 0;
  }
  if (topic == "lua") {
    context.out.write(kLuaPage);
    return 0;
  }
  std::vector<Module> modules = asked_modules(context, topic);
  modules.push_back(test_reference());
  context.out.write(topic.empty() ? everything(modules) : explanation(topic, modules));
  return 0;
}

}  // namespace

Command explain_command() {
  using enum CommandParameter::Count;
  return {"Everyday",
          "explain",
          "show offline help for an error number, a function, a module or a term",
          {{"topic", "",
            "an error number (RB1207), a function (step, fs.read), a module or a term such as "
            "timeout (default: list all topics)",
            optional}},
          explain};
}

}  // namespace runbook
