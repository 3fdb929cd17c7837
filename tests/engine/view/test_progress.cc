// The progress of loops and downloads: its text, its estimate, and when each view prints it.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/view/formats/github.h"
#include "engine/view/formats/jsonl.h"
#include "engine/view/formats/plain.h"
#include "engine/view/formats/quiet.h"
#include "engine/view/progress_meter.h"
#include "tests/engine/view/told.h"
#include "tests/support/catch.h"

using namespace runbook;

namespace {

ActiveWork loop_at(std::uint64_t done, std::uint64_t total = 500) {
  return {.path = "upgrade", .id = 1, .done = done, .total = total};
}

/// 185 of 500 items after 74 seconds.
WorkMeter steady_meter() {
  WorkMeter meter;
  meter.update(loop_at(0), 0);
  ActiveWork work = loop_at(185);
  work.failed = 4;
  meter.update(work, 74'000);
  return meter;
}

/// A view that receives the same progress every second.
struct TickedView {
  explicit TickedView(std::unique_ptr<View> (*make)(ViewOutput)) : view(make({out, err, {}})) {}

  void pass(int seconds, const std::vector<ActiveWork>& active) {
    for (int second = 0; second < seconds; ++second) {
      view->progress(active, clock.now());
      clock.advance(std::chrono::seconds(1));
    }
  }
  auto lines() const { return std::ranges::count(err.text, '\n'); }

  Captured out, err;
  FakeClock clock{Script::kStart};
  std::unique_ptr<View> view;
};

}  // namespace

TEST_CASE("progress is shortened to fit, and keeps its counts", "[view]") {
  const WorkMeter meter = steady_meter();
  CHECK(meter.text(1, {}) == "185/500 · 4 failed · about 2 min left");
  CHECK(meter.text(1, {.unicode = false}) == "185/500, 4 failed, about 2 min left");
  CHECK(meter.text(1, {}, 32) == "185/500 · 4 failed · 2 min left");
  CHECK(meter.text(1, {}, 28) == "185/500 · 4 failed · ~2 min");
  CHECK(meter.text(1, {}, 5) == "185/500 · 4 failed");
}

TEST_CASE("a loop has no estimate while its rate predicts nothing", "[view]") {
  WorkMeter meter = steady_meter();
  CHECK(meter.text(315, {}) == "185/500 · 4 failed");  // all remaining items are running
  meter.update(loop_at(185), 134'000);
  CHECK(meter.text(1, {}) == "185/500");  // stalled
  meter.restart();
  meter.update(loop_at(187), 144'000);
  CHECK(meter.text(1, {}) == "187/500");  // too few items
}

TEST_CASE("items of an earlier session do not count for the estimate", "[view]") {
  WorkMeter meter;
  ActiveWork work = loop_at(400);
  work.kept = 400;
  meter.update(work, 0);
  meter.update(work, 5'000);
  CHECK(meter.text(1, {}) == "400/500");
  work.done = 410;
  meter.update(work, 100'000);
  CHECK(meter.text(1, {}) == "410/500 · about 15 min left");
}

TEST_CASE("the estimate for batches ignores the smaller first ones", "[view]") {
  WorkMeter meter;
  Timestamp now = 0;
  std::uint64_t done = 0;
  int number = 0;
  const auto begin = [&](std::uint64_t size) {
    meter.begin_batch(std::to_string(++number), size, now);
    meter.update(loop_at(done, 100), now);
    now += 60'000;
    done += size;
    return meter.text(size, {});
  };
  CHECK(begin(1) == "0/100 · batch 1");
  CHECK(begin(2) == "1/100 · batch 2");
  CHECK(begin(25) == "3/100 · batch 3");
  CHECK(begin(25) == "28/100 · batch 4 · about 3 min left");
  CHECK(begin(25) == "53/100 · batch 5 · about 2 min left");
  CHECK(begin(22) == "78/100 · batch 6 · about 1 min left");
}

TEST_CASE("a download shows sizes, and a rate without the bytes that it kept", "[view]") {
  ActiveWork work{.path = "get", .id = 1, .unit = WorkProgress::Unit::bytes};
  work.done = work.kept = 400'000'000;
  WorkMeter meter;
  meter.update(work, 0);
  CHECK(meter.text(0, {}) == "400 MB");
  work.done += 12'000'000;
  meter.update(work, 4'000);
  CHECK(meter.text(0, {}) == "412 MB · 3.0 MB/s");
  work.total = 2'000'000'000;
  meter.update(work, 4'000);
  CHECK(meter.text(0, {}) == "412 MB/2.0 GB · 3.0 MB/s · about 9 min left");
}

TEST_CASE("plain and github output print progress once a minute, also without a change", "[view]") {
  for (const auto make : {make_plain_view, make_github_view}) {
    TickedView ticked(make);
    ticked.pass(60, {loop_at(7)});
    CHECK(ticked.lines() == 0);
    ticked.pass(1, {loop_at(7)});
    CHECK_THAT(ticked.err.text, ContainsSubstring(" progress    upgrade 7/500\n"));
    ticked.pass(59, {loop_at(7)});
    CHECK(ticked.lines() == 1);
    ticked.pass(1, {loop_at(7)});
    CHECK(ticked.lines() == 2);
    ticked.pass(300, {});
    CHECK(ticked.lines() == 2);
    CHECK(ticked.out.text.empty());
  }
}

TEST_CASE("a progress line names an item that has been running for long", "[view]") {
  TickedView ticked(make_plain_view);
  Script script;
  script.session().begin("upgrade/web3").begin("upgrade/web3/copy").begin("upgrade/web4");
  for (const Event& event : script.events()) {
    ticked.view->event(event, script.state());
  }
  ticked.pass(61, {loop_at(498)});
  CHECK_THAT(ticked.err.text, ContainsSubstring("upgrade 498/500 · web3 running for 58.0s\n"));
}

TEST_CASE("many nested loops print a few lines, the outer loop first", "[view]") {
  std::vector<ActiveWork> active = {loop_at(0)};
  for (std::uint64_t id = 2; id < 22; ++id) {
    active.push_back({.path = "a/" + std::to_string(id), .id = id, .total = 3});
  }
  TickedView ticked(make_plain_view);
  ticked.pass(61, active);
  CHECK(ticked.lines() == 6);
  CHECK(ticked.err.text.find("upgrade 0/500") < ticked.err.text.find('\n'));
  CHECK_THAT(ticked.err.text, ContainsSubstring("and 16 more\n"));
}

TEST_CASE("quiet and json output have no progress", "[view]") {
  for (const auto make : {make_quiet_view, make_jsonl_view}) {
    CHECK_FALSE(TickedView(make).view->shows_progress());
  }
}
