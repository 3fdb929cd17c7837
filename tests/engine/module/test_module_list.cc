// Modules that are declared when somebody asks for them.

#include "engine/lua/calls/primitive.h"
#include "engine/module/module_list.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

using Names = std::vector<std::string>;

/// The modules that declare_one() was asked for.
Names& declared_so_far() {
  static Names names;
  return names;
}

Module declare_one(std::string_view name) {
  declared_so_far().emplace_back(name);
  return {.name = name, .functions = {{.name = "run"}}};
}

ModuleList three_modules() {
  declared_so_far().clear();
  return {{"a", "b", "c"}, declare_one};
}

TEST_CASE("A module is declared once, when it is first asked for", "[lua]") {
  const ModuleList modules = three_modules();
  CHECK(modules.names() == Names{"a", "b", "c"});
  CHECK(modules.find("d") == nullptr);
  CHECK(declared_so_far().empty());
  const Module* found = ModuleList(modules).find("b");
  CHECK(found->functions.size() == 1);
  CHECK(&modules.all()[1] == found);
  CHECK(declared_so_far() == Names{"b", "a", "c"});
}

TEST_CASE("A primitive is found by its name, also if no recipe has required its module", "[lua]") {
  lua::Primitives primitives(three_modules());
  const lua::Primitive* found = primitives.find("b.run");
  REQUIRE(found != nullptr);
  CHECK(found->name == "b.run");
  CHECK(found->function == &found->module->functions.front());
  for (const char* name : {"b", "b.", "b.walk", "b.run.run", "d.run", ".run", ""}) {
    CHECK(primitives.find(name) == nullptr);
  }
  CHECK(declared_so_far() == Names{"b"});
}

}  // namespace
}  // namespace runbook
