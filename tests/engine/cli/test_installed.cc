// Recipes that came with runbook: they are found by name from every folder, and a project lies over
// them, file by file.

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;
namespace fs = std::filesystem;

namespace {

constexpr const char* kGreet = R"(
recipe { name = 'web/greet', summary = 'Greet' }
local words = require 'words'
local fs = require 'fs'
local text = step('read', function() return fs.read(recipe_file 'templates/page') end)
step('wait for go', function() if not fs.exists 'go' then fail 'there is no go' end end)
output { said = words.hello .. ' ' .. text }
)";

/// The program with recipes of its own, as a package has it, and an empty folder to work in.
class Package {
 public:
  Package() {
    fs::create_directories(folder_.path() / "usr/bin");
    fs::copy_file(RUNBOOK_BINARY, folder_.path() / "usr/bin/runbook");
    install("greet.lua", kGreet);
    install("lib/words.lua", "return { hello = 'installed' }\n");
    install("templates/page", "page");
    fs::create_directory(here());
  }

  fs::path here() const { return folder_.path() / "here"; }
  fs::path web() const { return folder_.path() / usr_ / "share/runbook/recipes/web"; }
  void write(const std::string& name, const std::string& text) const {
    folder_.write("here/" + name, text);
  }
  void install(const std::string& name, const std::string& text) const {
    folder_.write(usr_ + "/share/runbook/recipes/web/" + name, text);
  }
  Ran type(std::vector<std::string> arguments, const std::string& folder = "") const {
    arguments.insert(arguments.begin(), (folder_.path() / usr_ / "bin/runbook").string());
    return run_program(arguments, here() / folder);
  }
  void move() {
    fs::rename(folder_.path() / usr_, folder_.path() / "opt");
    usr_ = "opt";
  }

 private:
  Folder folder_;
  std::string usr_ = "usr";
};

std::size_t files_in(const fs::path& folder) {
  const fs::recursive_directory_iterator files(folder);
  return static_cast<std::size_t>(std::distance(begin(files), end(files)));
}

}  // namespace

TEST_CASE("An installed recipe is found by its name, with the files beside it",
          "[cli][installed]") {
  const Package package;
  package.write("go", "");
  const std::size_t installed = files_in(package.web());
  for (const char* name : {"web/greet", "recipes/web/greet.lua"}) {
    const Ran ran = package.type({"run", name});
    INFO(ran.err);
    CHECK(ran.out == "said: installed page\n");
  }
  CHECK(files_in(package.web()) == installed);  // it may be a folder that nobody can write to
  CHECK_THAT(package.type({"runs"}).out, ContainsSubstring("recipes/web/greet.lua"));
  CHECK_THAT(
      package.type({"show", "web/greet"}).out,
      ContainsSubstring("Installed with runbook: " + (package.web() / "greet.lua").string()));
  const Ran unknown = package.type({"run", "web/gret"});
  CHECK(unknown.exit == 3);
  CHECK_THAT(unknown.err, ContainsSubstring("did you mean web/greet"));
}

TEST_CASE("list shows installed recipes apart, by the name that one types", "[cli][installed]") {
  const Package package;
  CHECK(package.type({"list"}).out == "Installed with runbook\n  web/greet  Greet\n");
  CHECK(package.type({"list", "web"}).out == "web/greet  Greet\n");
  CHECK_THAT(package.type({}).err,
             ContainsSubstring("the recipes that are installed with runbook, run: runbook list"));
  CHECK_THAT(package.type({"__complete", "zsh", "run", "we"}).out, ContainsSubstring("web/greet"));
  package.write("own.lua", "recipe { summary = 'Own' }\n");
  CHECK(package.type({"list"}).out ==
        "own.lua  Own\n\nInstalled with runbook\n   1 in web/: runbook list web\n");
  package.write("recipes/web/greet.lua", "recipe { summary = 'Mine' }\n");
  CHECK_THAT(package.type({"list"}).out, !ContainsSubstring("Installed"));
}

TEST_CASE(
    "list as JSON has the recipes of the project, and installed ones where they are asked for",
    "[cli][installed]") {
  const Package package;
  const auto list = [&](std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"list", "--output", "json"});
    return parse_json(package.type(arguments).out, "list");
  };
  CHECK(list({}) == Json::array());
  package.write("own.lua", "recipe { summary = 'Own' }\n");
  REQUIRE(list({}).size() == 1);
  CHECK(list({}).at(0).at("recipe") == "own.lua");
  REQUIRE(list({"web"}).size() == 1);
  CHECK(list({"web"}).at(0) == Json{{"v", 1},
                                    {"recipe", "recipes/web/greet.lua"},
                                    {"name", "web/greet"},
                                    {"summary", "Greet"},
                                    {"error", nullptr}});
}

TEST_CASE("An installed recipe has the project's files of the same place", "[cli][installed]") {
  const Package package;
  package.write("go", "");
  const auto said = [&] { return package.type({"run", "web/greet"}).out; };
  package.write("lib/words.lua", "return { hello = 'of another recipe' }\n");
  CHECK(said() == "said: installed page\n");
  package.write("recipes/web/templates/page", "own page");
  CHECK(said() == "said: installed own page\n");
  package.write("recipes/web/lib/words.lua", "return { hello = 'own' }\n");
  CHECK(said() == "said: own own page\n");
}

TEST_CASE("A recipe of the project has installed files only where it has none",
          "[cli][installed]") {
  const Package package;
  package.write("recipes/web/greet.lua",
                "output { said = 'mine, ' .. require('words').hello .. recipe_file 'templates' }");
  const std::string templates = (package.web() / "templates").string();
  CHECK(package.type({"run", "web/greet"}).out == "said: mine, installed" + templates + "\n");
  const Ran checked = package.type({"check"});
  INFO(checked.out);
  CHECK(checked.exit == 0);
  package.write("lib/words.lua", "return { hello = 'own' }\n");  // farther away, and yet its own
  CHECK(package.type({"run", "web/greet"}).out == "said: mine, own" + templates + "\n");
}

TEST_CASE("A run of an installed recipe goes on after the package was moved", "[cli][installed]") {
  Package package;
  const Ran failed = package.type({"run", "web/greet"});
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err, ContainsSubstring((package.web() / "greet.lua").string() + ":6"));
  package.write("go", "");
  package.move();
  const Ran resumed = package.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.out == "said: installed page\n");
}

TEST_CASE(
    "A run of an installed recipe goes on after an upgrade or with a copy of it, from any folder",
    "[cli][installed]") {
  const Package package;
  const bool is_copied = GENERATE(false, true);
  CHECK(package.type({"run", "web/greet"}).exit == 1);
  const std::string newer = std::string(kGreet) + "output { version = 2 }\n";
  if (is_copied) {
    package.write("recipes/web/greet.lua", newer);
  } else {
    package.install("greet.lua", newer);
  }
  package.write("go", "");
  package.write("below/it/file", "");
  const Ran resumed = package.type({"resume", "web/greet"}, "below/it");
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(resumed.out == "said: installed page\nversion: 2\n");
  CHECK_THAT(resumed.err, ContainsSubstring("recipes/web/greet.lua"));  // it has changed
}

TEST_CASE("A run whose recipe left the package says so, and can be cancelled", "[cli][installed]") {
  const Package package;
  CHECK(package.type({"run", "web/greet"}).exit == 1);
  fs::remove(package.web() / "greet.lua");
  const Ran resumed = package.type({"resume"});
  CHECK(resumed.exit == 3);
  CHECK_THAT(resumed.err, ContainsSubstring("recipes/web/greet.lua"));
  CHECK(package.type({"cancel", "@last"}).exit == 0);
}

TEST_CASE("What is installed is the program with its recipes and pages", "[cli][installed]") {
  const Folder folder;
  const fs::path usr = folder.path() / "usr";
  const Ran installed =
      run_program({"cmake", "--install", BUILD_FOLDER, "--prefix", usr.string()}, folder.path());
  INFO(installed.err);
  REQUIRE(installed.exit == 0);
  for (const char* file :
       {"man/man1/runbook.1.gz", "bash-completion/completions/runbook", "doc/runbook/copyright",
        "zsh/site-functions/_runbook", "fish/vendor_completions.d/runbook.fish"}) {
    INFO(file);
    CHECK(fs::file_size(usr / "share" / file) > 200);
  }
  for (const auto& entry : fs::recursive_directory_iterator(usr / "share/runbook")) {
    INFO(entry.path());
    CHECK_THAT(entry.path().filename().string(), !ContainsSubstring("_test.lua"));
    if (entry.path().parent_path() != usr / "share/runbook/examples/demo/bitte/lib") {
      CHECK_THAT(entry.path().filename().string(), !ContainsSubstring("for_tests"));
    }
  }
  const auto type = [&](std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), (usr / "bin/runbook").string());
    return run_program(arguments, folder.path());
  };
  const Folder empty;  // in `folder`, the installed examples would count as the project's recipes
  CHECK_THAT(
      run_program({(usr / "bin/runbook").string(), "list"}, empty.path()).out,
      ContainsSubstring("  crib/01_deploy_contracts ") && ContainsSubstring("  Deploy the OCR3 "));
  CHECK_THAT(type({"doctor", "crib/01_deploy_contracts"}).out,
             ContainsSubstring("and all its required modules load"));
}
