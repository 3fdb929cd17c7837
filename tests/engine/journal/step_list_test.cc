// How the steps of a long run are found, and which of them a session has asked for.

#include "engine/journal/step_list.h"

#include "engine/journal/requested_paths.h"
#include "tests/engine/journal/history.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

constexpr std::uint32_t kCount = 1'000;

std::string path_of(std::uint32_t index) {
  return "machine " + std::to_string(index);
}

StepList long_list() {
  StepList steps;
  for (std::uint32_t index = 0; index < kCount; ++index) {
    steps.add(path_of(index));
  }
  return steps;
}

TEST_CASE("Each step is found, in whichever order they are asked for", "[journal]") {
  const StepList steps = long_list();
  const std::uint32_t stride = GENERATE(1U, 7U, kCount - 1);
  for (std::uint32_t asked = 0; asked < kCount; ++asked) {
    const std::uint32_t index = asked * stride % kCount;
    REQUIRE(steps.find(path_of(index)) == &steps[index]);
    REQUIRE(steps.find(path_of(index + kCount)) == nullptr);
  }
  CHECK(StepList().find("a") == nullptr);
}

TEST_CASE("A step that was renamed is found by its new path only", "[journal]") {
  StepList steps = long_list();
  steps.rename(*steps.find(path_of(5)), "new");
  CHECK(steps.find(path_of(5)) == nullptr);
  CHECK(steps.find(path_of(500)) == &steps[500]);
  CHECK(steps.find("new") == &steps[5]);
  CHECK(steps.add(path_of(5)).index == kCount);
}

TEST_CASE("A copy of a list finds its own steps, and a moved one the same", "[journal]") {
  StepList steps = long_list();
  const StepState* step = steps.find(path_of(500));
  StepList copy;
  copy = steps;
  CHECK(copy.find(path_of(500)) == &copy[500]);
  const StepList moved = std::move(steps);
  CHECK(moved.find(path_of(20)) == &moved[20]);
  CHECK(moved.find(path_of(500)) == step);
}

TEST_CASE("A path is asked for once, before its step began or after", "[journal]") {
  const StepList steps = long_list();
  RequestedPaths requested;
  for (std::uint32_t index = 0; index < kCount; index += 3) {
    const StepState& step = steps[index];
    REQUIRE(requested.insert(index % 2 == 0 ? &step : nullptr, step.path));
    REQUIRE(requested.contains(&step, step.path));
  }
  for (const StepState& step : steps) {
    requested.compact(step);
    REQUIRE(requested.contains(&step, step.path) == (step.index % 3 == 0));
    REQUIRE(requested.insert(&step, step.path) == (step.index % 3 != 0));
  }
}

TEST_CASE("A step that ran when the process died is cut off, however early it first began",
          "[journal]") {
  History h;
  h.session().start("first").fail("first").done("second").done("third").crash().crash();
  SECTION("under its own name") {
    h.start("first");
  }
  SECTION("in the place of one that a person had ended and taken back") {
    h.add(event::StepSkipped{}, "blank");
    h.rewind("blank", {"blank"}).crash().start("later");
    h.add(event::StepMarked{.renamed_from = "later"}, "blank", 1);
    REQUIRE(h.step("blank").state == State::running);
  }
  h.crash();
  CHECK(std::ranges::count(h.state.steps, State::running, &StepState::state) == 0);
  CHECK(std::ranges::count(h.state.steps, State::interrupted, &StepState::state) == 1);
}

}  // namespace
}  // namespace runbook
