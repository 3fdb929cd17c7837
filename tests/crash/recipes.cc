#include "tests/crash/recipes.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string>
#include <utility>

#include "engine/io/simulated_clock.h"

namespace runbook {
namespace {

bool moves_everywhere() {
  return std::getenv("RUNBOOK_TEST_FRESH_CHECKOUTS") != nullptr;
}

std::vector<Recipe> selected(std::vector<Recipe> recipes) {
  if (const char* name = std::getenv("CRASH_RECIPE")) {
    std::erase_if(recipes, [name](const Recipe& recipe) { return recipe.name != name; });
  }
  return recipes;
}

}  // namespace

bool needs_own_files(const Recipe& recipe) {
  static const std::set<std::string> kNames = {"says", "04_retry_and_wait", "05_once_and_probe",
                                               "08_finally_and_state", "11_undo"};
  return kNames.contains(recipe.name);
}

Recipe nasty_recipe(const std::string& name) {
  Recipe recipe;
  recipe.name = name;
  recipe.file = std::filesystem::path(TEST_FOLDER) / "recipes" / (name + ".lua");
  if (name == "gates_by_flag") {
    recipe.approve = {"roll out/eu/go", "around/inside"};
    recipe.answers = {"roll out/us/size.size=7", "roll out/us/size.token=correct-horse"};
  }
  recipe.moves = moves_everywhere() && !needs_own_files(recipe);
  recipe.starts_processes = name == "services";
  // Unlike a failure, an unknown outcome lets the later items of a loop start.
  recipe.assumes_host_gone = name == "handled_each";
  return recipe;
}

std::vector<Recipe> nasty_recipes() {
  std::vector<Recipe> recipes;
  const std::filesystem::path folder = std::filesystem::path(TEST_FOLDER) / "recipes";
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".lua") {
      recipes.push_back(nasty_recipe(entry.path().stem().string()));
    }
  }
  std::ranges::sort(recipes, {}, &Recipe::name);
  return selected(std::move(recipes));
}

std::vector<Recipe> examples() {
  ::setenv("EXAMPLE_TOKEN", "correct-horse", 1);
  std::vector<Recipe> recipes;
  for (const char* name :
       {"01_hello", "02_params", "03_each_and_parallel", "04_retry_and_wait", "05_once_and_probe",
        "06_service", "07_secrets", "08_finally_and_state", "09_gate", "10_ask", "11_undo",
        "14_manual", "15_made_secrets", "16_lib", "17_amounts"}) {
    Recipe& recipe = recipes.emplace_back();
    recipe.name = name;
    recipe.file = std::filesystem::path(SOURCE_FOLDER) / "examples" / (recipe.name + ".lua");
    recipe.starts_processes = true;
    recipe.is_steady = recipe.name != "06_service" && recipe.name != "08_finally_and_state" &&
                       recipe.name != "09_gate";
  }
  recipes[1].parameters = {"region=eu"};
  recipes[4].ledger = "ledger.txt";
  recipes[8].approve = {"go-live"};
  recipes[9].answers = {"where.region=eu"};
  recipes.back().parameters = {"budget=0.5 ether"};
  for (Recipe& recipe : recipes) {
    recipe.moves = moves_everywhere() && !needs_own_files(recipe);
  }
  return selected(std::move(recipes));
}

std::string sample_answer(const Json& field) {
  const std::string type = field.at("type");
  return type == "enum"      ? field.at("values").front().get<std::string>()
         : type == "integer" ? "7"
         : type == "secret"  ? "correct-horse"
                             : "org-7";
}

std::unique_ptr<Clock> clock_for(const Recipe& recipe) {
  if (recipe.starts_processes || TestDatabase::is_available()) {
    return std::make_unique<SystemClock>();
  }
  return std::make_unique<SimulatedClock>();
}

}  // namespace runbook
