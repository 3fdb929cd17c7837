#include "engine/step/fan_out.h"

#include <fmt/core.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "engine/base/first_line.h"
#include "engine/base/path.h"
#include "engine/base/shown_text.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/steps.h"

namespace runbook {
namespace {

struct Failure {
  Error error;
  Sequence at;       ///< event of the item's end; after all others if there is none
  std::size_t item;  ///< its place in the list
};

/// Returns why an item failed, on one line: what its command printed last says more than that it
/// failed.
std::string reason_of(const Error& error) {
  if (error.detail.is_object() && error.detail.contains("lines")) {
    const Json& lines = error.detail["lines"];
    for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
      if (line->is_string() && !one_line(line->get<std::string>()).empty()) {
        return one_line(line->get<std::string>());
      }
    }
  }
  return first_line(error.message);
}

/// Returns one error for all, in the order of the list: what is recorded does not depend on which
/// item was quicker.
Error all_failures(const std::string& prefix, std::vector<Failure> all, std::size_t total) {
  constexpr std::size_t kNamed = 10;
  std::ranges::sort(all, {}, &Failure::item);
  Json failures = Json::array();
  std::string message = fmt::format("{} of {} items of {} failed:", all.size(), total, prefix);
  for (const Failure& failure : all) {
    const Error& error = failure.error;
    failures.push_back(error.to_json());
    if (failures.size() <= kNamed) {
      message += fmt::format("\n  {}: {} {}", error.path, code_text(error.code), reason_of(error));
    }
  }
  std::string hint;  // else that of the code
  if (all.size() > kNamed) {
    message += fmt::format("\n  and {} more", all.size() - kNamed);
    hint = "list all failures with runbook status; retry them with runbook resume";
  }
  Error error(Code::items_failed, std::move(message), std::move(hint),
              Json{{"failures", std::move(failures)}});
  error.path = prefix;
  error.effect = EffectDone::none;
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
  std::size_t next = 0;  ///< the next item that nobody has taken
  std::size_t workers = 0;
  bool halted = false;  ///< no more items are taken

  std::vector<RawJson> results = std::vector<RawJson>(items.size());
  std::vector<Failure> failures;
  bool has_withheld = false;
  bool record_ends = false;     ///< of one item; the others are replayed all the same
  std::exception_ptr unwind{};  ///< Cancelled or SessionStop, which outrank errors

  Task<void> work();
  Task<void> run_item(std::size_t index);
  void fail(const Error& error, const std::string& path, std::size_t index);
  void halt() {
    halted = true;
    scope.cancel->request(CancelReason::sibling);
  }
};

Task<void> FanOut::work() {
  while (next < items.size() && !halted) {
    co_await run_item(next++);
  }
  if (--workers == 0) {
    finished.open();  // whoever waits for them goes on in the place of this one
  } else {
    session.waiting->end_thread();
  }
}

Task<void> FanOut::run_item(std::size_t index) {
  const std::string path = join_path(scope.path, items[index].step.segment);
  try {
    results[index] = co_await run_step(session, scope, std::move(items[index].step),
                                       std::move(items[index].body));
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
    if (stop.phase != RunPhase::unknown) {
      halt();
    }
  }
}

void FanOut::fail(const Error& error, const std::string& path, std::size_t index) {
  const StepState* step = session.state().find_step(path);
  const bool has_end = step != nullptr && step->finished != 0;
  failures.push_back({error, has_end ? step->finished : ~Sequence{0}, index});
  if (!spec.keep_going && !session.settings.replay_only) {
    halt();
  }
}

/// Gives the items the names that the record has of them. In a resumed session all count as
/// requested at once: a later one must not look as if it had gone from the list.
void settle_names(Session& session, const std::string& path, std::vector<FanOutItem>& items) {
  if (!session.item_names) {
    session.item_names.emplace(session.state());
  }
  session.item_names->settle(session.state(), path, items);
  if (session.settings.resumed) {
    session.view.lists.insert(path);
    session.replayed.lists[path] = items.size();
    for (const FanOutItem& item : items) {
      const std::string item_path = join_path(path, item.step.segment);
      session.view.requested.insert(session.state().find_step(item_path), item_path);
    }
  }
}

/// Throws the unwind of an item, unless that was only cancelled because another one had failed.
void throw_unwind(const FanOut& all, const CancelPtr& outer) {
  const bool has_own_failure = !all.failures.empty() && !outer->requested();
  try {
    std::rethrow_exception(all.unwind);
  } catch (const Cancelled&) {
    if (!has_own_failure) {
      throw;
    }
  }
}

}  // namespace

Task<std::vector<RawJson>> run_items(Session& session, Scope& outer, FanOutSpec spec,
                                     std::vector<FanOutItem> items) {
  Scope scope = open_group(session, outer, spec.segment, spec.renamed_from);
  settle_names(session, scope.path, items);
  const std::string any_item = join_path(scope.path, "*");
  if (!session.settings.replay_only && !spec.keep_going &&
      session.state().closed.contains(scope.path)) {
    throw failure_above(session, any_item);
  }
  scope.cancel = outer.cancel->child();
  FanOut all{session, spec, items, scope};
  if (!items.empty()) {
    all.workers = spec.jobs == 0 ? items.size() : std::min(items.size(), spec.jobs);
    session.waiting->begin_threads(all.workers - 1);  // this one only waits for them
    for (std::size_t started = 0, count = all.workers; started < count; ++started) {
      session.loop.spawn(all.work());
    }
    co_await all.finished.wait(nullptr);  // every item ends by itself once it is cancelled
  }
  if (all.unwind) {
    throw_unwind(all, outer.cancel);
  }
  if (all.record_ends) {
    throw RecordEnds();
  }
  if (!all.failures.empty()) {
    throw spec.keep_going ? all_failures(scope.path, std::move(all.failures), items.size())
                          : std::ranges::min_element(all.failures, {}, &Failure::at)->error;
  }
  if (all.has_withheld) {
    throw failure_above(session, any_item);
  }
  co_return std::move(all.results);
}

}  // namespace runbook
