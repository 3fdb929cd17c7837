// runbook new FILE: a recipe to start from, its test, and the settings for an editor.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "engine/advice/invocation.h"
#include "engine/base/advice_text.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/cli/reference/definition_files.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/lua/syntax_hints.h"
#include "engine/recipe/project.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kStarterRecipe =
    R"(-- Replace these steps with your own. `runbook tools` lists the functions that a step can call.
local fs, process = require 'fs', require 'process'

local p = recipe {
  summary = 'Write a report of the free disk space',
  params = { directory = param.string { default = '.', help = 'a directory on the disk to measure' } },
}

-- The result of a step is recorded. A resumed run reuses it and does not run the step again.
local usage = step('measure', function()
  return process.run { 'df', '-h', '--', p.directory, reads = true }.stdout
end)

step('write the report', function()
  fs.write('disk-report.txt', usage)
end)

output { report = 'disk-report.txt' }
)";

/// A format string. Its argument is the recipe's file name, escaped for Lua.
constexpr std::string_view kStarterTest = R"(local fs, test = require 'fs', require 'test'

test('the report contains the output of df', function()
  local run = test.run('{}', {{
    params = {{ directory = '/srv' }},
    calls = {{ ['process.run'] = {{ stdout = '/dev/sda1  80G  42% /srv\n' }} }},
  }})
  test.equal(run.status, 'ok')
  test.equal(fs.read(run.folder .. '/disk-report.txt'), '/dev/sda1  80G  42% /srv\n')
end)
)";

/// Relative to the project root. Git ignores it, and `runbook list` does not search it.
constexpr std::string_view kEditorDefinitions = ".runbook/meta";

/// A format string. Its argument is kEditorDefinitions.
constexpr std::string_view kEditorSettings = R"({{
  "runtime.version": "LuaJIT",
  "runtime.builtin": {{
    "io": "disable",
    "os": "disable",
    "debug": "disable",
    "ffi": "disable",
    "jit": "disable",
    "package": "disable"
  }},
  "diagnostics.globals": ["require"],
  "workspace.library": ["{}"],
  "workspace.checkThirdParty": false
}}
)";

struct StarterFile {
  fs::path path;
  std::string content;
  std::string_view purpose;
};

/// Returns the recipe's file, relative to the current directory unless `name` is absolute.
fs::path starter_path(const std::string& name) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
  if (std::ranges::any_of(name, is_control) || valid_text(name) != name) {
    refuse(Code::usage, "the name of a recipe must be UTF-8 text without control characters",
           "for example: runbook new deploy.lua");
  }
  fs::path path = name.ends_with(".lua") ? name : name + ".lua";
  if (path.filename().string().starts_with('.')) {
    refuse(Code::usage,
           fmt::format("\"{}\" does not end in a file name, or names a hidden file", name),
           "for example: runbook new recipes/deploy.lua");
  }
  if (path.filename().string().ends_with("_test.lua")) {
    refuse(Code::usage, fmt::format("{} is the name of a test, not of a recipe", path.string()),
           "choose a name that does not end in _test; the recipe's test is created with it");
  }
  return path;
}

std::string starter_test(const fs::path& recipe) {
  std::string escaped;
  for (const char c : recipe.filename().string()) {
    if (c == '\\' || c == '\'') {
      escaped += '\\';
    }
    escaped += c;
  }
  return fmt::format(kStarterTest, escaped);
}

/// A dangling link counts too.
bool is_path_taken(const fs::path& path) {
  std::error_code inaccessible;  // then writing the file reports the cause
  return fs::exists(fs::symlink_status(path, inaccessible));
}

[[noreturn]] void refuse_existing_file(const fs::path& path) {
  refuse(Code::file_exists, fmt::format("{} already exists; nothing was created", path.string()),
         "choose another name, or move the existing file");
}

/// Returns a note if the recipe's name already refers to another file, such as a shipped recipe.
std::string hidden_recipe_note(const Project& project, const fs::path& recipe) {
  try {
    const fs::path other = find_recipe(project, fs::current_path(), recipe.string());
    return fmt::format("note: the name {} now refers to the new recipe, and no longer to {}\n",
                       recipe.string(), other.string());
  } catch (const Error& error) {
    if (error.code != Code::recipe_not_found) {
      throw;
    }
    return {};
  }
}

/// Returns a note if the recipe is named after a shell script or a checklist, as with `new
/// deploy.sh`, or `new deploy` beside that file.
std::string conversion_note(fs::path recipe) {
  const std::string stem = recipe.replace_extension().string();
  std::string hint = lua::conversion_hint(stem);
  for (const char* extension : {".sh", ".md"}) {
    if (hint.empty() && is_path_taken(stem + extension)) {
      hint = lua::conversion_hint(extension);
    }
  }
  return hint.empty() ? "" : "note: nothing was converted: " + hint + "\n";
}

/// Returns the directory of `file`, canonical, and creates it if needed.
fs::path make_directory_for(const fs::path& file) {
  std::error_code failed;
  fs::path directory = fs::absolute(file).parent_path();
  fs::create_directories(directory, failed);
  if (!failed) {
    directory = fs::canonical(directory, failed);
  }
  if (failed) {
    refuse(Code::file_unwritable, fmt::format("cannot create the directory {}: {}",
                                              file.parent_path().string(), failed.message()));
  }
  return directory;
}

/// Creates all files or none.
void create_starter_files(const std::vector<StarterFile>& files) {
  constexpr int kReadableByAll = 0644;
  std::vector<fs::path> created;
  try {
    for (const StarterFile& file : files) {
      if (!write_new_file(fs::absolute(file.path), file.content, kReadableByAll)) {
        refuse_existing_file(file.path);
      }
      created.push_back(file.path);
    }
  } catch (Error& error) {
    for (const fs::path& path : created) {
      std::error_code failed;
      if (!fs::remove(path, failed) && failed) {
        error.message += fmt::format("; cannot remove {}: {}", path.string(), failed.message());
      }
    }
    throw;
  }
}

/// Returns the project's settings file for lua-language-server; empty if it has none.
fs::path find_editor_settings(const fs::path& root) {
  for (const char* name : {".luarc.json", ".luarc.jsonc"}) {
    if (is_path_taken(root / name)) {
      return (root / name).lexically_proximate(fs::current_path());
    }
  }
  return {};
}

/// Returns what to add to an existing settings file; empty if it already names the definitions.
std::string editor_settings_note(const fs::path& settings) {
  std::error_code inaccessible;  // then the note is shown
  if (fs::is_regular_file(settings, inaccessible) &&
      read_file(settings).find(kEditorDefinitions) != std::string::npos) {
    return {};
  }
  return fmt::format(
      "note: {} was not changed; for completion in your editor, add \"{}\" to its "
      "\"workspace.library\"\n",
      settings.string(), kEditorDefinitions);
}

int create_recipe(Context& context) {
  const fs::path recipe = starter_path(context.arguments.text("file"));
  const fs::path test_file = recipe.parent_path() / (recipe.stem().string() + "_test.lua");
  std::vector<StarterFile> files = {{recipe, std::string(kStarterRecipe), "the recipe"},
                                    {test_file, starter_test(recipe), "its test"}};
  for (const StarterFile& file : files) {
    if (is_path_taken(file.path)) {
      refuse_existing_file(file.path);
    }
  }
  Project project = project_of(context.arguments);
  std::string notes = hidden_recipe_note(project, recipe) + conversion_note(recipe);
  const fs::path directory = make_directory_for(recipe);
  if (project.root != project.root.root_path() && !lies_below(directory, project.root)) {
    project = find_project(directory, "", "");
  }
  if (const fs::path settings = find_editor_settings(project.root); settings.empty()) {
    files.push_back({(project.root / ".luarc.json").lexically_proximate(fs::current_path()),
                     fmt::format(kEditorSettings, kEditorDefinitions), "editor settings"});
  } else {
    notes += editor_settings_note(settings);
  }
  const fs::path definitions = project.root / kEditorDefinitions;
  create_store_folder(definitions.parent_path());
  write_definition_files(definitions, context.modules.all());
  create_starter_files(files);

  std::string text;
  for (const StarterFile& file : files) {
    text += fmt::format("created {} ({})\n", file.path.string(), file.purpose);
  }
  text += fmt::format("{}\nNext, edit the recipe and try it:\n  {}\n  {}\n  {}\n  {}\n", notes,
                      command_text("check", {recipe.string()}),
                      command_text("test", {test_file.string()}),
                      command_text("plan", {recipe.string()}),
                      line_text(start_command({.recipe = recipe.string()})));
  context.out.write(plain_text(text));
  return 0;
}

}  // namespace

Command new_command() {
  using enum CommandParameter::Count;
  return {"Everyday",
          "new",
          "create a recipe, its test and the editor settings",
          {{"file", "", "the recipe to create, such as deploy.lua or recipes/db/backup", required}},
          create_recipe};
}

}  // namespace runbook
