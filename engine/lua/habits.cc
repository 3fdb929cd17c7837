#include "engine/lua/habits.h"

#include <array>

#include "engine/base/text/synonyms.h"

namespace runbook::lua {
namespace {

struct HabitRow {
  Habit kind;
  std::string_view names;
  std::string_view hint;
};

constexpr auto kHabitRows = std::to_array<HabitRow>({
    {Habit::global, "sh shell bash run exec execute system cmd command subprocess",
     "to run a command, write local process = require 'process', and in a step: process.sh 'ls -l' "
     "or process.run { 'ls', '-l' }"},
    {Habit::global, "params parameters args argv vars var inputs",
     "declare parameters with local p = recipe { params = { version = param.string {} } }, and "
     "read p.version"},
    {Habit::global, "task stage job", "use step('name', function() … end)"},
    {Habit::global, "retry", "use step('name', { retry = 3 }, function() … end)"},
    {Habit::global, "timeout", "use step('name', { timeout = '5m' }, function() … end)"},
    {Habit::global, "rollback undo on_failure on_error rescue",
     "use step('name', { undo = function() … end }, function() … end), or on_fail(function() … "
     "end)"},
    {Habit::global, "defer cleanup trap always", "use finally(function() … end)"},
    {Habit::global, "try catch", "use local ok, problem = pcall(function() … end)"},
    {Habit::global, "foreach for_each loop map batch batches rolling",
     "use each('name', list, { batches = 2 }, function(item) … end); the options may be omitted"},
    {Habit::global, "confirm approve approval pause", "use gate 'name' to wait for an approval"},
    {Habit::global, "input prompt", "use ask('name', { answer = param.string {} }).answer"},
    {Habit::global, "wait wait_for poll",
     "use wait_until('name', function() … end), or sleep('name', '30s')"},
    {Habit::global, "exit die abort raise throw", "use fail 'message', or return to end early"},
    {Habit::global, "echo printf puts info warn console", "use log 'text'"},
    {Habit::global, "getenv environ ENV", "use env('NAME') or env('NAME', 'default')"},
    {Habit::global, "secrets", "use secret('name', { env = 'VARIABLE' })"},
    {Habit::global, "cd chdir export setenv",
     "pass options to each command: process.run { 'make', cwd = 'app', env = { NAME = 'x' } }"},
    {Habit::global, "import include source call",
     "use require 'NAME' for a module or lib/NAME.lua, and run_recipe('NAME') for a recipe"},
    {Habit::global, "open file read_file write_file exists mkdir",
     "write local fs = require 'fs', then use fs.read, fs.write, fs.exists or fs.make_directory"},
    {Habit::global, "date datetime", "use require('time').format(now(), '%Y-%m-%d')"},
    {Habit::global, "notify slack",
     "configure notifications in runbook.yaml, or call http.post in a step"},
    {Habit::global, "len", "use #value for the length of a list or string"},
    {Habit::global, "str int float", "use tostring(value) or tonumber(text)"},
    {Habit::global, "range enumerate", "use for i = 1, 10 do, or for i, item in ipairs(list) do"},
    {Habit::global, "True False None", "Lua has true, false and nil"},
    {Habit::global, "f format", "to format a string, use ('%s is up'):format(host)"},

    {Habit::member, "json",
     "parsed JSON is in the field .value of a response, or of a command with decode = 'json'"},
    {Habit::member, "ok success failed raise_for_status",
     "a failed call raises an error; to test .code or .status instead, pass check = false to a "
     "command, or expect to a request"},
    {Habit::member, "strip trim rstrip",
     "use text:match '^%s*(.-)%s*$'; a command's .text is its stdout without the final newline"},
    {Habit::member, "split splitlines lines stdout_lines",
     "use for word in text:gmatch '%S+' do; with decode = 'lines', a command's .value is a list"},
    {Habit::member, "startswith starts_with endswith ends_with contains includes",
     "to search a string, use text:find '^start', text:find 'end$' or text:find('part', 1, true)"},
    {Habit::member, "replace", "use text:gsub('old', 'new')"},
    {Habit::member, "append push insert", "to add to a list, use table.insert(list, value)"},
    {Habit::member, "join concat", "use table.concat(list, ', ')"},
    {Habit::member, "length", "use #value for the length of a list or string"},

    {Habit::function, "sleep", "use sleep('name', '30s')"},
    {Habit::function, "now time", "now() returns the current time"},
    {Habit::function, "env getenv", "env('NAME') returns an environment variable"},

    {Habit::suggested, "workspace",
     "write local infra = require('terraform').workspace { cwd = 'infra' }, which runs init, and "
     "then call infra:plan() in a step"},

    {Habit::option, "when condition only_if skip_if unless",
     "for a condition, use Lua: if condition then step(…) end"},
    {Habit::option, "depends_on depends deps needs after",
     "steps run in the order in which the recipe calls them"},
    {Habit::option, "register", "a step returns its function's result: local result = step(…)"},
    {Habit::option, "loop with_items", "use each('name', list, function(item) … end)"},
    {Habit::option, "ignore_errors continue_on_error allow_failure",
     "to continue after a failure, use pcall(step, 'name', function() … end)"},
    {Habit::option, "retry retries",
     "retries belong to the step: step('name', { retry = 3 }, function() … end)"},
    {Habit::option, "delay backoff retry_delay",
     "the step sets the delay: retry = { attempts = 3, initial = '5s' }"},
    {Habit::option, "shell cmd", "to run a line of shell, use process.sh 'SCRIPT'"},
    {Habit::option, "capture capture_output",
     "remove the option: a command's result has .text, .stdout and .stderr"},
    {Habit::option, "cwd chdir env environment",
     "commands take cwd and env: process.run { 'make', cwd = 'app', env = { NAME = 'x' } }"},
});

}  // namespace

std::string_view habit_hint(Habit kind, std::string_view name) {
  for (const HabitRow& row : kHabitRows) {
    if (row.kind == kind && is_listed_word(name, row.names)) {
      return row.hint;
    }
  }
  return {};
}

}  // namespace runbook::lua
