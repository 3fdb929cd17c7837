// What a README says can be typed or copied works: shell commands, recipes, and commands named in a
// sentence.

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "tests/engine/cli/markdown.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;
namespace fs = std::filesystem;

namespace {

constexpr const char* kPackages = "tests/real/packages.sh does it";

/// Commands that no test can run, and why. Their scripts are at least valid shell.
const std::map<std::string, std::string> kNotRun = {
    {"sh examples/quickstart.sh", "installs packages and builds all there is"},
    {"sh tests/run.sh", "installs packages, builds, and runs this very test"},
    {"cmake -S . -B build/sanitized -G Ninja -DCMAKE_CXX_COMPILER=clang++-14 "
     "\\\n  -DRUNBOOK_FUZZ=ON -DRUNBOOK_SANITIZE=address,undefined",
     "needs a second compiler, and minutes to build"},
    {"cmake --build build/sanitized --target fuzz_yaml", "needs the line before it"},
    {"build/sanitized/tests/fuzz/fuzz_yaml -max_total_time=60 build/sanitized/corpus/fuzz_yaml",
     "takes a minute, in the second tier"},
    {"build/tests/modules/eth/campaign/test_campaign '[.campaign]'",
     "takes three minutes, in the second tier"},
    {"sh engine/packages/docker_build.sh", "docker_build_test.mjs runs it"},
    {"sh engine/packages/build.sh", kPackages},
    {"cpack --config build/gcc/CPackConfig.cmake -B build/packages", kPackages},
    {"docker build -t runbook -f engine/packages/Dockerfile build/packages", kPackages},
    {"docker run --rm -it -v \"$PWD:/work\" runbook run release.lua", kPackages},
    {"docker run --rm -it -v \"$PWD:/work\" runbook resume", kPackages},
};

/// The repository as a reader has it after building: build/runbook and the examples; `bin` has
/// stand-ins for programs that need more than this machine has.
class Checkout {
 public:
  Checkout() {
    const fs::path top = SOURCE_FOLDER;
    const fs::path here = folder_.path();
    fs::create_directories(here / "build");
    fs::create_directories(here / "site");
    fs::create_directories(here / "examples");
    fs::create_symlink(RUNBOOK_BINARY, here / "build/runbook");
    for (const auto& entry : fs::directory_iterator(top / "examples")) {
      fs::create_symlink(entry.path(), here / "examples" / entry.path().filename());
    }
    stand_in("rsync", "test -d site && echo \"$@\" >> rsync.log");
    stand_in("mail", "cat > /dev/null");
    stand_in("git", "echo 1f0c2aa");
    stand_in("curl", "echo fine");
  }

  void stand_in(const std::string& program, const std::string& does) const {
    fs::permissions(folder_.write("bin/" + program, "#!/bin/sh\n" + does + "\n"),
                    fs::perms::owner_all);
  }
  /// With what stands in for others in front.
  std::string path() const {
    const char* path = std::getenv("PATH");
    return (folder_.path() / "bin").string() + ":" +
           fs::path(RUNBOOK_BINARY).parent_path().string() + ":" +
           (path == nullptr ? "/usr/bin:/bin" : path);
  }
  Ran shell(const std::string& script) const {
    return run_program({"/bin/sh", "-euc", script}, folder_.path(),
                       {{"HOME", folder_.path().string()}, {"PATH", path()}});
  }
  const Folder& folder() const { return folder_; }

 private:
  Folder folder_;
};

std::vector<Snippet> snippets_in(const std::set<std::string>& languages) {
  std::vector<Snippet> found;
  std::ranges::copy_if(readme_snippets(), std::back_inserter(found), [&](const Snippet& snippet) {
    return languages.contains(snippet.language);
  });
  return found;
}

std::vector<std::string> words_of(const std::string& text) {
  std::istringstream stream(text);
  return {std::istream_iterator<std::string>(stream), {}};
}

bool is_written_large(const std::string& word) {
  return std::ranges::none_of(word, [](char c) { return c >= 'a' && c <= 'z'; });
}

/// "run deploy.lua -p name=value" → the command exists and has the options.
void check_named_command(const Checkout& checkout, const std::string& text) {
  const std::vector<std::string> words = words_of(text);
  const Ran help = checkout.shell("runbook " + words.at(1) + " --help");
  CHECK(help.exit == 0);
  for (const std::string& word : words) {
    if (word.starts_with("-") && word != "--help") {
      CHECK_THAT(help.out, ContainsSubstring(word));
    }
  }
}

}  // namespace

TEST_CASE("Every snippet of a README is of a kind that is tested", "[readme]") {
  const std::set<std::string> tested = {"sh", "console", "lua", "inline", "call"};
  for (const Snippet& snippet : readme_snippets()) {
    INFO(snippet.place << ": " << snippet.language << "\n" << snippet.text);
    // tests/recipes/crib/kubernetes.mjs deploys with this pipeline.
    const bool is_crib_pipeline =
        snippet.place.starts_with("recipes/crib/") && snippet.text.starts_with("pipelines:");
    CHECK((is_crib_pipeline || tested.contains(snippet.language)));
  }
}

TEST_CASE("Shell commands of a README work in the order in which they are written", "[readme]") {
  std::set<std::string> left_out;
  for (const Snippet& snippet : snippets_in({"sh"})) {
    if (snippet.place.starts_with("recipes/")) {
      continue;  // the recipes' own tests run them, with what they need
    }
    if (snippet.place.starts_with("tests/recipes/crib/") ||
        snippet.place.starts_with("tests/engine/store/released/")) {
      continue;  // these commands download tools and regenerate test data
    }
    std::string script;
    for (const std::string& command : commands_of(snippet)) {
      if (kNotRun.contains(command)) {
        left_out.insert(command);
      } else if (command.find("runbook demo") ==
                 std::string::npos) {  // tests/recipes/demo runs the demos
        script += command + "\n";
      }
    }
    if (!script.empty()) {
      const Ran ran = Checkout().shell(script);
      INFO(snippet.place << "\n" << script << ran.out << ran.err);
      CHECK(ran.exit == 0);
    }
  }
  for (const auto& entry : kNotRun) {
    INFO("no README has this command any more: " << entry.first);
    CHECK(left_out.contains(entry.first));
  }
}

TEST_CASE("Scripts that only people and the second tier start are valid shell", "[readme]") {
  for (const auto& [command, why] : kNotRun) {
    INFO(command << ": " << why);
    if (command.starts_with("sh ")) {
      CHECK(run_program({"/bin/sh", "-n", command.substr(3)}, SOURCE_FOLDER).exit == 0);
    }
  }
}

TEST_CASE("What `runbook explain` has for a beginner to paste runs to its end", "[readme]") {
  for (const char* word : {"step", "rollback"}) {
    const Checkout checkout;
    for (const char* program : {"switch.sh", "check.sh"}) {
      fs::permissions(checkout.folder().write(program, "#!/bin/sh\n"), fs::perms::owner_all);
    }
    const Ran ran = checkout.shell("runbook explain " + std::string(word) +
                                   " | sed '1,/^Example$/d' > r.lua; runbook run r.lua");
    INFO(ran.out << ran.err);
    CHECK(ran.exit == 0);
  }
}

/// The calls of these modules need a cluster, a project or a node, so their examples only load.
bool needs_others(const Snippet& snippet) {
  const std::set<std::string> families = {"aws",      "chainlink", "compose", "consul", "devspace",
                                          "docker",   "eth",       "git",     "helm",   "kubectl",
                                          "minikube", "nix",       "nomad",   "sops",   "ssh",
                                          "systemd",  "terraform", "vault"};
  if (snippet.place.starts_with("README.md:")) {
    return true;  // its recipe fails on purpose, and tests/docs runs it
  }
  return std::ranges::any_of(families, [&](const std::string& family) {
    return snippet.place.starts_with("modules/" + family + "/");
  });
}

TEST_CASE("Recipes of a README run to their end, and once more", "[readme]") {
  const auto recipes = snippets_in({"lua"});
  CHECK(recipes.size() >= 2);
  for (const Snippet& snippet : recipes) {
    if (snippet.text.find("require 'test'") != std::string::npos) {
      continue;  // a test, of a recipe that is not there
    }
    const Checkout checkout;
    checkout.folder().write("recipe.lua", snippet.text);
    if (needs_others(snippet)) {
      const Ran ran = checkout.shell("runbook doctor recipe.lua");
      INFO(snippet.place << "\n" << snippet.text << ran.out << ran.err);
      CHECK_THAT(ran.out, ContainsSubstring("recipe.lua and all its required modules load"));
      continue;
    }
    for (const char* command : {"runbook run recipe.lua --no-input", "runbook resume",
                                "runbook run recipe.lua --no-input"}) {
      const Ran ran = checkout.shell(command);
      INFO(snippet.place << "\n" << snippet.text << ran.out << ran.err);
      CHECK(ran.exit == 0);
    }
  }
}

TEST_CASE("Commands that a README names exist, with the options it names", "[readme]") {
  const Checkout checkout;
  const auto named = snippets_in({"inline"});
  CHECK(named.size() >= 5);
  for (const Snippet& snippet : named) {
    INFO(snippet.place << ": " << snippet.text);
    const std::string command = words_of(snippet.text).at(1);
    if (command.starts_with("explain")) {
      CHECK(checkout.shell(snippet.text).exit == 0);
    } else if (!is_written_large(command) && !command.starts_with("__")) {
      check_named_command(checkout, snippet.text);
    }
  }
}
