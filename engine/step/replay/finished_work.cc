#include "engine/step/replay/finished_work.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/shown_step.h"
#include "engine/step/replay/replay_conflicts.h"

namespace runbook {
namespace {

/// Returns false if the finding needs an operator's decision.
bool resolve_finding(Session& session, const OutdatedWork& finding) {
  const ReplayConflict& conflict = finding.conflict;
  if (!finding.accept || reuse_flag_for(session.settings, conflict.step) == nullptr) {
    return false;
  }
  session.notice("keeping " + shown_step(session.state(), conflict.step) + ", although " +
                 conflict.text);
  finding.accept();
  return true;
}

/// An answer about finished work answers nothing in a new attempt. A waiting gate keeps its flag,
/// which accepts the changed files.
void expire_answers(Session& session) {
  SessionSettings& settings = session.settings;
  std::set<std::string> expired;
  bool has_question = false;
  for (const ReplayConflict& question : settings.open_questions) {
    if (question.row().is_about_finished_work) {
      expired.insert(question.step);
      has_question = true;
    }
  }
  for (const StepState& step : session.state().steps) {
    const bool is_unfinished =
        !has_result(step.state) && step.state != State::pending && step.kind != Kind::gate;
    if (const std::string* flag =
            has_question && is_unfinished ? reuse_flag_for(settings, step.path) : nullptr) {
      expired.insert(*flag);
    }
  }
  std::erase_if(settings.reuse, [&](const std::string& name) { return expired.contains(name); });
}

}  // namespace

// A flag for an open or predicted question about a new attempt answers only that question.
const std::string* reuse_flag_for(const SessionSettings& settings, const std::string& step) {
  const auto flag = std::ranges::find_if(settings.reuse, [&](const std::string& name) {
    if (!is_under(step, name)) {
      return false;
    }
    const auto is_named = [&name](const ReplayConflict& one) { return is_under(one.step, name); };
    const auto question = std::ranges::find_if(settings.open_questions, is_named);
    return question == settings.open_questions.end()
               ? std::ranges::none_of(settings.predicted_questions, is_named)
               : question->row().is_about_finished_work;
  });
  return flag == settings.reuse.end() ? nullptr : &*flag;
}

void resolve_outdated_work(Session& session, std::vector<OutdatedWork> findings) {
  std::vector<ReplayConflict>& questions = session.open_conflicts;
  for (const OutdatedWork& finding : findings) {  // a concurrent step may have found it too
    std::erase_if(questions, [&finding](const ReplayConflict& question) {
      return question.step == finding.conflict.step;
    });
  }
  const std::size_t first_position = questions.size();
  std::map<std::string, std::size_t> positions;
  for (OutdatedWork& finding : findings) {
    if (resolve_finding(session, finding)) {
      continue;
    }
    const auto [position, is_first] =
        positions.try_emplace(finding.conflict.step, questions.size());
    if (is_first) {
      questions.push_back(std::move(finding.conflict));
    } else {  // one answer covers both
      questions[position->second].text += "; " + finding.conflict.text;
      questions[position->second].headline.clear();
    }
  }
  expire_answers(session);
  for (const std::string& name : std::exchange(session.used_reuse, {})) {
    std::erase(session.settings.reuse, name);
  }
  if (!positions.empty()) {
    const ReplayConflict& first = questions.at(first_position);
    Error error(Code::replay_conflict, first.text, {}, conflict_fields_json(first));
    error.path = first.step;
    throw SessionStop(RunPhase::unknown, error);
  }
}

}  // namespace runbook
