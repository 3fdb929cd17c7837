#include "engine/web/model/live_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/decision.h"
#include "engine/advice/next_commands.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/report/build_report.h"
#include "engine/store/encrypted_event.h"
#include "engine/web/http/message.h"
#include "engine/web/model/log_window.h"

namespace runbook::web {

namespace {

/// Removes the errors that an operator has dealt with since the last session, and their advice.
void remove_repaired_errors(RunView& run) {
  ReportModel& report = run.report;
  std::size_t removed = 0;
  for (const RunHistory::Decision& repair : run.history.repairs) {
    const std::string path = run.step_name(repair.step);
    removed += std::erase_if(report.errors, [&path](const ReportError& error) {
      return !error.path.empty() && (is_under(path, error.path) || is_under(error.path, path));
    });
  }
  if (removed > 0 && report.errors.empty() && report.state != "waiting") {
    report.headline = "Waiting for a resume";
    set_next_commands(report, decision_after_repair(run.state, run.id), run.facts, run.text);
  }
}

}  // namespace

std::string repair_text(const RunHistory::Decision& repair, const RunState& state) {
  return fmt::format("{}: {}, waiting for a resume", shown_step(state, repair.step), repair.action);
}

RunView::RunView(const Site& site, Store& store, const RunRow& row, const RunHistoryReader& reader,
                 bool is_driven, const RunOutline& run_outline)
    : id(row.id),
      state(reader.state()),
      driven(is_driven),
      facts(site.facts(store, row, state)),
      history(reader.history(driven, facts.now)),
      axis(history),
      text([redactor = site.redactor(id, state)](std::string_view raw) {
        return redactor->redact(raw);
      }),
      source{state, history, axis, text, site.project.state / "runs" / id / "logs", driven},
      tree(step_tree(source)),
      loops(loop_progress(state)),
      outline(run_outline),
      expected(expected_steps(outline.recipe, state)) {
  facts.outline.has_finally = outline.recipe.has_finally;
  if (!driven) {
    facts.driver = 0;  // a command such as approve may have the lock for a moment
  }
  ReportSource overview = source;  // `source` may outlive this connection to the store
  if (store.shared() != nullptr) {
    overview.read_log_tail = [&](const std::string& name) {
      const LogWindow end = read_log_window(store, id, source.logs / name, 0, 0);
      return end.lines + end.partial;
    };
  }
  report = report_overview(overview, facts);
  if (driven || state.finished || report.state == "submitted") {
    history.repairs.clear();
  }
  remove_repaired_errors(*this);
  for (const auto& [path, question] : state.questions) {  // a gate also waits between sessions
    const StepState* asking = state.find_step(path);
    if (asking != nullptr && open_question(*asking) != nullptr &&
        !history.attempts[asking->index].empty()) {
      history.attempts[asking->index].back().time.to = facts.now;
    }
  }
}

const StepState& RunView::step(std::uint64_t number) const {
  if (number == 0 || number > state.steps.size()) {
    reject(404, fmt::format("run {} has no step number {}", id, number), "check the link");
  }
  return state.steps[number - 1];
}

const Question* RunView::open_question(const StepState& asking) const {
  const auto found = state.questions.find(asking.path);
  if (state.finished || found == state.questions.end() || asking.state != State::waiting ||
      !found->second.is_open(facts.now)) {
    return nullptr;
  }
  return &found->second;
}

std::size_t RunView::open_questions() const {
  return static_cast<std::size_t>(std::ranges::count_if(state.questions, [this](const auto& entry) {
    const StepState* asking = state.find_step(entry.first);
    return asking != nullptr && open_question(*asking) != nullptr;
  }));
}

void LiveRun::read_new_events(Store& store) {
  std::vector<StoredEvent> events;  // folded afterwards, to keep the read transaction short
  store.read_events(id_, state().last, [&](StoredEvent& event) {
    if (event.sequence <= row_.head) {
      events.push_back(std::move(event));
    }
  });
  for (StoredEvent& event : events) {
    hash_ = chain(hash_, event);
    if (link_of(hash_) != event.link) {
      hash_ = recorded_chain_hash(event).value_or(hash_);
    }
    if (link_of(hash_) != event.link) {
      return;
    }
    reader_.read(decode(std::move(event)));
  }
}

void LiveRun::update(Store& store) {
  // The lock is checked before and after the row is read. Otherwise a session that ends, or one
  // that starts, in between would look like a crash.
  const bool was_locked = row_.head != 0 && store.driver_of(id_).pid != 0;
  const std::optional<RunRow> row = store.find_run(id_);
  if (!row || row->head == 0) {
    throw Error(Code::run_not_found, fmt::format("there is no run {}", id_),
                "check the link; runbook prune may have removed the run");
  }
  row_ = *row;
  const bool is_locked = was_locked || store.driver_of(id_).pid != 0;
  if (row_.head > state().last) {
    read_new_events(store);
  }
  if (row_.head != state().last || row_.head_hash != hash_) {
    throw Error(Code::journal_corrupt,
                fmt::format("the journal of run {} does not match its hashes after event {}", id_,
                            state().last),
                "for details, run: runbook status " + id_);
  }
  is_driven_ = is_locked && state().session_open;
  const Timestamp tick =
      state().finished && !is_driven_ ? 0 : site_.clock.now() / (is_driven_ ? 1000 : 10'000);
  std::string version = fmt::format("{}.{:d}.{}", row_.head, is_driven_, tick);
  if (version != version_) {
    version_ = std::move(version);
    view_.reset();
    rendered.clear();
  }
}

std::string LiveRun::repair_status() const {
  if (is_driven_ || state().finished || is_submitted(state())) {
    return {};
  }
  const auto repairs = reader_.history(false, 0).repairs;
  return repairs.empty() ? "" : repair_text(repairs.back(), state());
}

const RunView& LiveRun::view(Store& store) {
  if (!view_) {
    if (!outline_ || outlined_session_ != state().sessions) {
      outline_ = run_outline(site_, store, row_, state());
      outlined_session_ = state().sessions;
    }
    view_.emplace(site_, store, row_, reader_, is_driven_, *outline_);
  }
  return *view_;
}

}  // namespace runbook::web
