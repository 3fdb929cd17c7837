#pragma once
// A run that is kept up to date by reading only its new events. All pages of the run share it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/journal/loops/loop_progress.h"
#include "engine/journal/run_state.h"
#include "engine/journal/shown_step.h"
#include "engine/report/report_steps.h"
#include "engine/web/model/offered_answers.h"
#include "engine/web/model/run_outline.h"
#include "engine/web/model/site.h"
#include "engine/web/model/step_tree.h"

namespace runbook::web {

/// The data for rendering the pages of a run. Valid until the next LiveRun::update().
struct RunView {
  RunView(const Site& site, Store& store, const RunRow& row, const RunHistoryReader& reader,
          bool is_driven, const RunOutline& run_outline);
  RunView(const RunView&) = delete;
  RunView& operator=(const RunView&) = delete;

  /// Returns the step with this number, counted from 1. Rejects the request if there is none.
  const StepState& step(std::uint64_t number) const;
  /// Returns shown_step() as text for a page.
  std::string step_name(std::string_view path) const { return text.line(shown_step(state, path)); }
  /// Returns the step's question if it can be answered now; otherwise null.
  const Question* open_question(const StepState& asking) const;
  /// Returns the number of such questions.
  std::size_t open_questions() const;

  std::string id;
  const RunState& state;
  bool driven;
  RunFacts facts;
  RunHistory history;
  TimeAxis axis;
  ReportText text;
  ReportSource source;
  ReportModel report;  ///< report_overview()
  std::vector<StepNode> tree;
  LoopsByPath loops;
  const RunOutline& outline;
  ExpectedSteps expected;
};

/// Returns "STEP: marked as done, waiting for a resume".
std::string repair_text(const RunHistory::Decision& repair, const RunState& state);

class LiveRun {
 public:
  LiveRun(const Site& site, std::string id) : site_(site), id_(std::move(id)) {}

  /// Reads new events, and checks whether the run's owner is alive. Throws as load_run() does; the
  /// object must then be discarded.
  void update(Store& store);
  const RunState& state() const { return reader_.state(); }
  bool is_driven() const { return is_driven_; }
  /// Returns repair_text() of the latest mark or skip that waits for a resume; otherwise "".
  std::string repair_status() const;
  const RunView& view(Store& store);
  /// Changes with the last event and the owner's liveness, and with time if the run is unfinished.
  const std::string& version() const { return version_; }

  /// Responses that were rendered from this version, by user and query.
  std::map<std::string, std::string> rendered;
  /// The answers to the last resume that was rejected before it could record anything.
  OfferedAnswers rejection;

 private:
  void read_new_events(Store& store);

  const Site& site_;
  std::string id_;
  RunRow row_;
  RunHistoryReader reader_;
  Digest hash_{};
  bool is_driven_ = false;
  std::string version_;
  std::optional<RunOutline> outline_;
  std::uint32_t outlined_session_ = 0;  ///< each session may have another source
  std::optional<RunView> view_;
};

}  // namespace runbook::web
