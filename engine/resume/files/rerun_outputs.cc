#include "engine/resume/files/rerun_outputs.h"

#include <memory>
#include <string>
#include <utility>

#include "engine/advice/kept_steps.h"
#include "engine/base/path.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/step/replay/step_changes.h"

namespace runbook {
namespace {

struct RerunWatch {
  Session& session;
  decltype(Session::before_attempt) next;
  std::string repeated{};  ///< the outermost step or loop that is being repeated
};

Task<void> compare_after_repeated_work(std::shared_ptr<RerunWatch> watch, std::string path,
                                       Kind kind, CancelPtr cancel) {
  const RunState& state = watch->session.state();
  if (!watch->repeated.empty() && !is_under(path, watch->repeated) && !is_ending(path)) {
    watch->repeated.clear();
    watch->session.inputs.pause();  // the attempt compares the files before it begins
  }
  if (watch->repeated.empty() && state.former_records.contains(path)) {
    watch->repeated = outermost_work(state, path, "");
  }
  if (watch->next) {
    co_await watch->next(path, kind, std::move(cancel));
  }
}

}  // namespace

void watch_rerun_outputs(Session& session) {
  if (steps_kept_after_rerun(session.state()).kept.empty()) {
    return;
  }
  auto watch = std::make_shared<RerunWatch>(RerunWatch{session, std::move(session.before_attempt)});
  session.before_attempt = [watch](const std::string& path, Kind kind, CancelPtr cancel) {
    return compare_after_repeated_work(watch, path, kind, std::move(cancel));
  };
}

void check_last_rerun_outputs(Session& session) {
  if (!session.is_replaying() && !steps_kept_after_rerun(session.state()).kept.empty()) {
    session.inputs.pause();
    check_inputs_after_pause(session, "");
  }
}

}  // namespace runbook
