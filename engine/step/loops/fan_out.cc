#include "engine/step/loops/fan_out.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <iterator>
#include <numeric>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_action.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/loops/item_admission.h"
#include "engine/step/loops/item_failures.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/edited_code.h"
#include "engine/step/replay/removed_items.h"
#include "engine/step/steps.h"

namespace runbook {
namespace {

struct Failure {
  Error error;
  Sequence at;       ///< event of the item's end; after all others if there is none
  std::size_t item;  ///< its place in the list
};

/// Returns one error for all, in the order of the list: what is recorded does not depend on which
/// item was quicker.
Error all_failures(const std::string& prefix, std::vector<Failure> all, std::size_t total,
                   std::string_view remark) {
  std::ranges::sort(all, {}, &Failure::item);
  std::vector<Error> errors;
  std::ranges::transform(all, std::back_inserter(errors), &Failure::error);
  Error error = error_of_items(
      Code::items_failed,
      fmt::format("{} of {} items of {} failed{}:", all.size(), total, prefix, remark), errors);
  error.path = prefix;
  return error;
}

/// The items of one each or parallel, and the workers that take them in turn. Lives in the frame of
/// run_items(), which waits for all workers.
struct FanOut {
  Session& session;
  const FanOutSpec& spec;
  std::vector<FanOutItem>& items;
  Scope& scope;
  Latch finished{session.loop};
  std::vector<std::size_t> queue;  ///< the items to run now: all of them, or a batch
  std::size_t next = 0;            ///< the next entry of the queue that nobody has taken
  std::size_t workers = 0;
  bool halted = false;  ///< no more items are taken
  ItemAdmission admission{session};
  bool is_canary = false;  ///< the current batch tolerates no failure

  std::vector<RawJson> results = std::vector<RawJson>(items.size());
  std::vector<Failure> failures;
  std::vector<Failure> tolerated;
  std::size_t tolerance = 0;  ///< how many more failures may be tolerated
  WorkProgress progress{.path = scope.path, .total = items.size()};
  bool has_withheld = false;
  bool record_ends = false;     ///< of one item; the others are replayed all the same
  std::exception_ptr unwind{};  ///< Cancelled or SessionStop, which outrank errors

  Task<void> run_all();
  Task<void> run_batches();
  Task<void> run_check(const Batch& batch, const std::vector<std::string>& names);
  Task<void> run_queue();
  Task<void> work();
  Task<void> run_item(std::size_t index, const std::string& path);
  void fail(const Error& error, const std::string& path, std::size_t index);
  bool tolerate(const StepState& step);
  void report_progress() const {
    if (session.progress && !session.settings.replay_only) {
      session.progress(progress);
    }
  }
  void halt() {
    halted = true;
    scope.cancel->request(CancelReason::sibling);
  }
};

Task<void> FanOut::run_all() {
  queue.resize(items.size());
  std::iota(queue.begin(), queue.end(), 0);
  return run_queue();
}

Task<void> FanOut::run_batches() {
  const Rollout& rollout = *spec.rollout;
  // An ending runs after the run was checked for tolerated failures, so they would be lost.
  tolerance = is_ending(scope.path) ? 0 : rollout.max_failures.of(items.size());
  std::vector<std::string> names;
  for (const FanOutItem& item : items) {
    names.push_back(item.step.segment);
    const StepState* step = session.state().find_step(join_path(scope.path, names.back()));
    if (tolerance > 0 && step != nullptr && is_tolerated(session.state(), *step)) {
      --tolerance;
    }
  }
  Batches batches(session, scope, rollout.batches, names);
  while (const std::optional<Batch> batch = batches.next()) {
    queue = batch->members;
    is_canary = rollout.canary && batch->number == 1;
    co_await run_queue();
    if (unwind || has_withheld || !failures.empty()) {
      break;
    }
    if (rollout.check_body && !record_ends) {
      co_await run_check(*batch, names);
    }
  }
}

/// A check says nothing about an item that succeeded later, such as after --retry-failed. Another
/// check follows then: "after batch 2 (2)".
Task<void> FanOut::run_check(const Batch& batch, const std::vector<std::string>& names) {
  std::vector<std::size_t> succeeded;
  Sequence last_success = 0;
  for (const std::size_t index : batch.members) {
    const StepState* item = session.state().find_step(join_path(scope.path, names[index]));
    if (item != nullptr && item->state == State::ok) {
      succeeded.push_back(index);
      last_success = std::max(last_success, item->finished);
    }
  }
  for (int round = 1;; ++round) {
    StepSpec check = spec.rollout->check;
    check.segment = fmt::format("after batch {}", batch.number);
    if (round > 1) {
      check.segment += fmt::format(" ({})", round);
    }
    const std::string path = join_path(scope.path, check.segment);
    Body body = spec.rollout->check_body(batch, succeeded);
    co_await run_step(session, scope, std::move(check), std::move(body));
    if (session.state().find_step(path)->finished > last_success) {
      co_return;
    }
  }
}

Task<void> FanOut::run_queue() {
  if (queue.empty()) {
    co_return;
  }
  next = 0;
  finished.close();
  workers = spec.jobs == 0 ? queue.size() : std::min(queue.size(), spec.jobs);
  session.waiting->begin_threads(workers - 1);  // this one only waits for them
  for (std::size_t started = 0, count = workers; started < count; ++started) {
    session.loop.spawn(work());
  }
  co_await finished.wait(nullptr);  // every item ends by itself once it is cancelled
}

Task<void> FanOut::work() {
  const bool admits_all = spec.keep_going || session.settings.replay_only ||
                          (!spec.rollout && (spec.jobs == 0 || spec.jobs >= items.size()));
  while (next < queue.size() && !halted) {
    const std::size_t index = queue[next++];
    const std::string path = join_path(scope.path, items[index].step.segment);
    bool may_run = admits_all || !admission.is_closed();
    if (!admits_all && session.settings.resumed && spec.jobs != 1) {
      may_run = co_await admission.admit(path, items[index].body);
    }
    if ((spec.keep_going || spec.rollout) && is_held_failure(session, path)) {
      fail(recorded_error(session, *session.state().find_step(path)), path, index);
    } else if (may_run && !halted) {
      co_await run_item(index, path);
    }
    admission.release(path);
  }
  if (--workers == 0) {
    finished.open();  // whoever waits for them goes on in the place of this one
  } else {
    session.waiting->end_thread();
  }
}

Task<void> FanOut::run_item(std::size_t index, const std::string& path) {
  const StepState* before = progress.kept == 0 ? nullptr : session.state().find_step(path);
  const bool is_kept = before != nullptr && has_result(before->state);
  try {
    results[index] = co_await run_step(session, scope, std::move(items[index].step),
                                       std::move(items[index].body));
    if (!is_kept) {
      ++progress.done;
      report_progress();
    }
  } catch (const Error& error) {
    fail(error, path, index);
  } catch (const Withheld&) {
    has_withheld = true;
  } catch (const RecordEnds&) {
    record_ends = true;
  } catch (const Cancelled&) {
    halted = true;
    unwind = unwind ? unwind : std::current_exception();
  } catch (const SessionStop& stop) {
    unwind = std::current_exception();
    if (stop.phase == RunPhase::unknown) {
      admission.close();
    } else if (spec.rollout) {
      halted = true;
    } else {
      halt();
    }
  }
}

void FanOut::fail(const Error& error, const std::string& path, std::size_t index) {
  ++progress.done;
  ++progress.failed;
  report_progress();
  const StepState* step = session.state().find_step(path);
  const bool has_end = step != nullptr && step->finished != 0;
  Failure failure{error, has_end ? step->finished : ~Sequence{0}, index};
  if (spec.rollout && step != nullptr && tolerate(*step)) {
    spec.rollout->on_tolerated(index, error);
    tolerated.push_back(std::move(failure));
    return;
  }
  failures.push_back(std::move(failure));
  if (spec.keep_going || session.settings.replay_only) {
    return;
  }
  if (!spec.rollout) {
    halt();
  } else if (is_held_failure(session, path)) {
    admission.close();                             // the suspended items must still be checked
  } else if (step == nullptr || !step->handled) {  // a replay must see all recorded failures
    halted = true;
  }
}

bool FanOut::tolerate(const StepState& step) {
  if (is_tolerated(session.state(), step)) {
    return true;
  }
  if (is_canary || tolerance == 0 || step.state != State::failed || step.handled ||
      session.settings.replay_only) {
    return false;
  }
  --tolerance;
  session.journal.append(records::kTolerated.event(step.attempts), step.path, step.attempts);
  return true;
}

/// Returns how many items have a result from an earlier session.
std::size_t count_kept(const FanOut& all) {
  if (!all.session.progress || !all.session.settings.resumed) {
    return 0;
  }
  return static_cast<std::size_t>(std::ranges::count_if(all.items, [&](const FanOutItem& item) {
    const StepState* step =
        all.session.state().find_step(join_path(all.scope.path, item.step.segment));
    return step != nullptr && has_result(step->state);
  }));
}

Error rollout_failure(FanOut& all) {
  const std::size_t allowed = all.spec.rollout->max_failures.of(all.items.size());
  std::ranges::move(all.tolerated, std::back_inserter(all.failures));
  std::string remark;
  if (all.is_canary) {
    remark = " (the canary batch allows no failure)";
  } else if (allowed > 0) {
    remark = fmt::format(" (max_failures allows {})", allowed);
  }
  Error error = all_failures(all.scope.path, std::move(all.failures), all.items.size(), remark);
  if (!all.tolerated.empty()) {
    error.hint =
        "fix the cause of each failure. A resume retries the tolerated items only with "
        "--retry-failed";
  }
  return error;
}

/// Gives the items their recorded names. In a resume, or below a skip, all count as requested at
/// once, or a later one would seem to be gone. The first item that runs records the loop's size.
void settle_names(Session& session, const std::string& path, std::vector<FanOutItem>& items) {
  if (!session.item_names) {
    session.item_names.emplace(session.state());
  }
  session.item_names->settle(session.state(), path, items);
  auto size = static_cast<std::uint32_t>(items.size());
  if (session.settings.resumed || WorkAccounting::of(session).has_pending(path)) {
    session.view.lists.insert(path);
    session.replayed.lists[path] = items.size();
    for (FanOutItem& item : items) {
      const std::string item_path = join_path(path, item.step.segment);
      const StepState* step = session.state().find_step(item_path);
      session.view.requested.insert(step, item_path);
      WorkAccounting::of(session).expect_rename(item.step.request(item_path));
      note_step_code(session, step, item.step);  // an earlier item may act first
      if (size != 0 && (step == nullptr || !has_recorded_end(session.state(), *step))) {
        item.step.items = std::exchange(size, 0);
      }
    }
  } else if (size != 0) {
    items.front().step.items = size;
  }
}

/// Throws the unwind of an item, unless that was only cancelled because another one had failed.
void throw_unwind(const FanOut& all, const CancelPtr& outer) {
  try {
    std::rethrow_exception(all.unwind);
  } catch (const Cancelled&) {
    if (all.failures.empty() || outer->requested()) {
      throw;
    }
  }
}

Error loop_failure(FanOut& all) {
  if (all.spec.rollout) {
    return rollout_failure(all);
  }
  if (all.spec.keep_going) {
    return all_failures(all.scope.path, std::move(all.failures), all.items.size(), "");
  }
  return std::ranges::min_element(all.failures, {}, &Failure::at)->error;
}

}  // namespace

Task<std::vector<RawJson>> run_items(Session& session, Scope& outer, FanOutSpec spec,
                                     std::vector<FanOutItem> items) {
  Scope scope = open_group(session, outer, spec.segment, spec.renamed_from);
  settle_names(session, scope.path, items);
  if (may_have_removed_items(session, scope.path)) {
    co_await check_removed_items(session, scope.path, items.size());
  }
  const std::string any_item = join_path(scope.path, "*");
  if (!session.settings.replay_only && !spec.keep_going && !spec.rollout &&
      session.state().closed.contains(scope.path)) {
    throw failure_above(session, any_item);
  }
  scope.cancel = outer.cancel->child();
  FanOut all{session, spec, items, scope};
  all.progress.done = all.progress.kept = count_kept(all);
  all.report_progress();
  std::exception_ptr failed_check;
  try {
    Task<void> work = spec.rollout ? all.run_batches() : all.run_all();
    co_await std::move(work);
  } catch (const std::exception&) {
    failed_check = std::current_exception();
  }
  all.progress.has_ended = true;
  all.report_progress();
  if (failed_check) {
    std::rethrow_exception(failed_check);
  }
  if (all.unwind) {
    throw_unwind(all, outer.cancel);
  }
  if (all.record_ends) {
    throw RecordEnds();
  }
  if (!all.failures.empty()) {
    release_held_failures(session, scope.path);
    const Error error = loop_failure(all);
    trace_nested_failure(session, outer, scope.path, error);
    throw error;
  }
  if (all.has_withheld) {
    throw failure_above(session, any_item);
  }
  co_return std::move(all.results);
}

}  // namespace runbook
