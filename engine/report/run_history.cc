#include "engine/report/run_history.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "engine/base/text/shown_text.h"
#include "engine/journal/fold.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/step/step_log.h"
#include "engine/view/answered_question.h"

namespace runbook {

/// Folds the events again, because a step's index is known only from the state at each event:
/// steps can be renamed.
class RunHistoryReader::Fold {
 public:
  explicit Fold(RunState& state) : state_(state) {}

  void read(const Event& event) {
    apply(state_, event);
    history_.attempts.resize(state_.steps.size());
    now_ = std::max(event.time, previous_);  // the system clock can go backwards
    if (event.sequence == 1) {
      history_.time.from = now_;
    } else if (is_prompting_ || (!is_in_session_ && !history_.sessions.empty())) {
      add_pause(previous_, now_);
    }
    is_prompting_ = std::holds_alternative<event::GateOpened>(event.payload);
    event_ = &event;
    step_ = state_.find_step(event.step);
    std::visit([this](const auto& payload) { take(payload); }, event.payload);
    if (is_in_session_ && !is_operator_event(event)) {
      history_.sessions.back().time.to = now_;
      history_.repairs.clear();
    }
    previous_ = now_;
  }

  RunHistory finish(bool driven, Timestamp now) {
    now_ = driven ? std::max(now, previous_) : previous_;
    if (!driven) {
      end_session();
    } else if (is_in_session_) {
      history_.sessions.back().time.to = now_;
    }
    if (is_prompting_) {
      add_pause(previous_, now_);
    }
    for (const std::uint32_t index : open_) {
      history_.attempts[index].back().time.to = now_;
    }
    while (!open_waits_.empty()) {
      end_wait(open_waits_.begin()->first, now_);
    }
    history_.time.to = now_;
    return std::move(history_);
  }

 private:
  /// These can be appended long after a session was killed, so they do not show that it was alive.
  static bool is_operator_event(const Event& event) {
    if (const auto* ended = std::get_if<event::CallEnded>(&event.payload)) {
      return ended->settled == "mark" || ended->settled == "skip";
    }
    if (const auto* begun = std::get_if<event::CallBegun>(&event.payload)) {
      return is_copy_for_mark(*begun);
    }
    const auto is_any = [&event]<typename... Types>() {
      return (std::holds_alternative<Types>(event.payload) || ...);
    };
    return is_any.
    operator()<event::AnswerRecorded, event::StepMarked, event::StepSkipped, event::CallMarked,
               event::CancelRequested, event::RunRewound, event::ValueRecorded>();
  }

  void add_pause(Timestamp from, Timestamp to) {
    std::vector<TimeInterval>& pauses = history_.pauses;
    while (!pauses.empty() && pauses.back().to >= from) {
      from = std::min(from, pauses.back().from);
      pauses.pop_back();
    }
    if (to > from) {
      pauses.push_back({from, to});
    }
  }

  void end_wait(std::uint32_t index, Timestamp time) {
    if (const auto wait = open_waits_.extract(index); !wait.empty()) {
      wait.mapped().time.to = time;
      history_.attempts[index].back().waits.push_back(std::move(wait.mapped()));
    }
  }

  /// Ends the attempts that were working when their session ended. Waiting steps continue.
  void end_session() {
    if (history_.sessions.empty()) {
      return;
    }
    RunHistory::Session& session = history_.sessions.back();
    if (session.exit < 0) {
      session.phase = RunPhase::interrupted;
    }
    std::erase_if(open_, [&](std::uint32_t index) {
      if (state_.steps[index].state == State::waiting) {
        return false;
      }
      history_.attempts[index].back().time.to = session.time.to;
      history_.attempts[index].back().state = State::interrupted;
      end_wait(index, session.time.to);
      return true;
    });
  }

  bool has_attempt() const { return step_ != nullptr && !history_.attempts[step_->index].empty(); }

  void end_attempt(State state, RawJson error) {
    if (!has_attempt()) {
      return;
    }
    end_wait(step_->index, now_);
    RunHistory::Attempt& attempt = history_.attempts[step_->index].back();
    if (open_.erase(step_->index) > 0) {
      attempt.time.to = now_;
    }
    attempt.state = state;
    attempt.error = std::move(error);
  }

  void decide(const std::string& actor, std::string action, const std::string& step,
              const std::string& reason) {
    if (!actor.empty()) {  // otherwise the recipe or the engine decided
      history_.decisions.push_back({event_->time, actor, std::move(action), step, reason});
    }
  }

  void repair(const std::string& actor, std::string action, const std::string& reason,
              bool is_in_step = false) {
    if (!actor.empty()) {
      decide(actor, std::move(action), event_->step, reason);
      history_.decisions.back().is_in_step = is_in_step;
      history_.repairs.push_back(history_.decisions.back());
    }
  }

  /// A mark or a skip ends a waiting step, but does not change how an earlier attempt ended.
  void end_if_waiting(State state) {
    if (has_attempt() && open_.contains(step_->index) &&
        history_.attempts[step_->index].back().state == State::waiting) {
      end_attempt(state, {});
    }
  }

  void take(const event::RunCreated& created) {
    history_.starter = created.user + "@" + created.host;
  }
  void take(const event::SessionStarted& started) {
    end_session();
    if (is_in_session_) {
      add_pause(history_.sessions.back().time.to, now_);
    }
    is_in_session_ = true;
    const std::string actor =
        started.user + "@" + (started.options.contains("web_user") ? "web" : started.host);
    if (history_.sessions.empty() && started.user == state_.created.user &&
        started.options.contains("web_user")) {
      history_.starter = actor;
    }
    history_.sessions.push_back({.time = {now_, now_}, .started = started, .actor = actor});
    if (started.options.is_object() && started.options.contains("undo")) {
      decide(actor, "started an undo", "", string_field(started.options, "undo"));
    }
  }
  void take(const event::SessionEnded& ended) {
    if (is_in_session_) {
      history_.sessions.back().time.to = now_;
      history_.sessions.back().phase = ended.state;
      history_.sessions.back().exit = ended.exit;
    }
    is_in_session_ = false;
  }
  void take(const event::StepStarted& /*started*/) {
    if (has_attempt() && open_.contains(step_->index)) {
      end_attempt(history_.attempts[step_->index].back().state, {});
    }
    end_wait(step_->index, now_);
    history_.attempts[step_->index].push_back(
        {.number = event_->attempt,
         .time = {now_, now_},
         .state = only_waits(step_->kind) ? State::waiting : State::running,
         .error = {},
         .log = step_log_name(step_->index + 1, step_->path, event_->attempt),
         .waits = {}});
    open_.insert(step_->index);
  }
  void take(const event::StepFinished& finished) {
    end_attempt(finished.state, has_result(finished.state) ? RawJson() : finished.value);
  }
  void take(const event::StepRetrying& retrying) {
    if (has_attempt()) {
      end_attempt(State::failed, RawJson::of(retrying.error));
      open_waits_[step_->index] = {{now_, now_}, "before the next attempt"};
    }
  }
  void take(const event::StepWaiting& waiting) {
    if (!has_attempt() || only_waits(step_->kind)) {
      return;
    }
    end_wait(step_->index, now_);
    if (!waiting.why.empty()) {
      open_waits_[step_->index] = {{now_, now_}, waiting.why};
    }
  }
  void take(const event::StepMarked& marked) {
    end_if_waiting(marked.state);
    const std::string word(marked.state == State::ok            ? "done"
                           : marked.state == State::interrupted ? "not done"
                                                                : state_name(marked.state));
    repair(marked.actor, "marked as " + word, marked.reason);
  }
  void take(const event::StepSkipped& skipped) {
    if (skipped.actor.empty() && step_ != nullptr && open_.contains(step_->index)) {
      end_attempt(State::skipped, {});
    }
    end_if_waiting(State::skipped);
    repair(skipped.actor, "skipped", skipped.reason);
  }
  void take(const event::CallMarked& marked) {
    repair(marked.actor, marked.done ? "marked a call as done" : "marked a call as not done",
           marked.reason, true);
  }
  void take(const event::AnswerRecorded& answer) {
    std::string reason = answer.comment;
    if (!answer.answer.is_null()) {
      reason += (reason.empty() ? "" : " ") + value_text(answer.answer);
    }
    decide(answerer_text(answer), answer.verdict, event_->step, reason);
  }
  void take(const event::RunRewound& rewound) {
    std::erase_if(history_.repairs, [&rewound](const RunHistory::Decision& made) {
      return std::ranges::count(rewound.forgotten, made.step) > 0;
    });
    if (rewound.kind == "question") {
      decide("runbook", "reopened", rewound.to, rewound.reason);
      return;
    }
    decide(rewound.actor, rewound.kind == "rewind" ? "rewound to" : "reran", rewound.to,
           rewound.reason);
  }
  void take(const event::CancelRequested& cancel) {
    decide(cancel.actor, "cancelled the run", "", cancel.reason);
  }
  void take(const auto& /*payload*/) {}

  RunState& state_;
  RunHistory history_;
  const Event* event_ = nullptr;
  const StepState* step_ = nullptr;
  Timestamp now_ = 0, previous_ = 0;
  bool is_in_session_ = false, is_prompting_ = false;
  std::set<std::uint32_t> open_;  ///< steps whose latest attempt has not ended
  std::map<std::uint32_t, RunHistory::Wait> open_waits_;
};

RunHistoryReader::RunHistoryReader() : fold_(std::make_unique<Fold>(state_)) {}
RunHistoryReader::~RunHistoryReader() = default;

void RunHistoryReader::read(const Event& event) {
  fold_->read(event);
}

RunHistory RunHistoryReader::history(bool driven, Timestamp now) const {
  return Fold(*fold_).finish(driven, now);
}

RunHistory read_run_history(Store& store, const std::string& run, const RunState& state,
                            bool driven, Timestamp now) {
  RunHistoryReader reader;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    if (stored.sequence <= state.last) {  // a running run may have more by now
      reader.read(decode(std::move(stored)));
    }
  });
  return reader.history(driven, now);
}

}  // namespace runbook
