// What happens while a commit takes long.

#include <ctime>
#include <future>

#include "engine/journal/journal.h"
#include "engine/store/memory_store.h"
#include "tests/engine/store/faulty_store.h"
#include "tests/engine/store/rows.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

/// Its first commit is quick. The second one lasts until `go_on` is set.
class StallingStore final : public FaultyStore {
 public:
  explicit StallingStore(Store& store) : FaultyStore(store, static_cast<std::size_t>(-1)) {}

  void append(const Append& append) override {
    if (append.expected_head == 1) {
      stalls.set_value();
      go_on.get_future().wait();
    }
    FaultyStore::append(append);
  }

  std::promise<void> stalls, go_on;
};

std::unique_ptr<Store> store_with_run() {
  std::unique_ptr<Store> store = make_memory_store();
  store->create_run(run_row("a"));
  return store;
}

/// The journal of a run whose second commit stalls.
struct StallingRun {
  SystemClock clock;
  Loop loop{clock};
  const std::unique_ptr<Store> memory = store_with_run();
  StallingStore store{*memory};
  Journal journal{loop, store, "a", Journal::Writer::thread};
};

Task<void> commit_twice(Journal& journal, Loop& loop) {
  for (int i = 0; i < 2; ++i) {
    journal.append(event::NoteAdded{.text = "n"});
    co_await journal.durable();
  }
  loop.stop();
}

Task<void> end_stall(Loop& loop, StallingStore& store, std::chrono::milliseconds after) {
  co_await loop.sleep(after, nullptr);
  store.go_on.set_value();
}

TEST_CASE_METHOD(StallingRun, "While a commit stalls, the loop serves its timers and else sleeps",
                 "[journal]") {
  loop.on_idle([this] { journal.flush(); });
  loop.spawn(commit_twice(journal, loop));
  loop.spawn(end_stall(loop, store, std::chrono::milliseconds(400)));
  const std::clock_t before = std::clock();
  loop.run();
  CHECK(std::clock() - before < CLOCKS_PER_SEC / 10);
  CHECK(memory->find_run("a")->head == 2);
}

Task<void> look_during_stall(Journal& journal, StallingStore& store, Sequence& seen) {
  journal.append(event::NoteAdded{.text = "quick"});
  co_await journal.durable();
  journal.append(event::NoteAdded{.text = "stalls"});
  journal.flush();
  store.stalls.get_future().wait();
  journal.append(event::NoteAdded{.text = "before the work"});
  std::function<void(Store&)> look = [&seen](Store& in) { seen = in.find_run("a")->head; };
  co_await journal.on_store(std::move(look));
}

TEST_CASE_METHOD(StallingRun, "Work that is given during a commit sees what was appended before it",
                 "[journal]") {
  Sequence seen = 0;
  loop.spawn(look_during_stall(journal, store, seen));
  loop.spawn(end_stall(loop, store, std::chrono::milliseconds(100)));
  loop.run();
  CHECK(seen == 3);
}

}  // namespace
}  // namespace runbook
