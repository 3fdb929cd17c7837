#include "engine/step/replay/fixed_approvals.h"

#include <set>
#include <string>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/failures.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/step/fingerprint.h"

namespace runbook {
namespace {

/// Returns a digest of the gate's present content; an empty string if that is what was approved.
std::string unapproved_content(const Session& session, const std::string& gate,
                               const Json& options) {
  const auto content = [&session](const Json& text, const Json& shown) {
    return recordable(session.vault, Json{{"text", text}, {"shown", shown}, {"fields", nullptr}});
  };
  const event::GateOpened& asked = session.state().questions.at(gate).asked;
  const Json present = content(options.value("text", Json("")), options.value("show", Json()));
  const std::string digest = fingerprint(present);
  const bool is_approved = digest == asked.digest ||
                           session.locations.present_form(present) ==
                               session.locations.present_form(content(asked.text, asked.shown));
  return is_approved ? std::string() : digest;
}

/// Each content has its own record, so --reuse accepts only the present one.
void record_content(Session& session, const std::string& gate, const std::string& digest) {
  bool is_recorded = digest.empty();
  for (const auto& [scope, key, values] : records::kEditedValues.all(session.state())) {
    if (scope != gate || key.empty() || values.names.empty()) {
      continue;
    }
    if (key == digest) {
      is_recorded = true;
    } else {
      session.journal.append(records::kEditedValues.event({}, key), gate);
    }
  }
  if (!is_recorded) {
    const EditedValues changed{.found = session.state().last + 1, .names = {kShownValue}};
    session.journal.append(records::kEditedValues.event(changed, digest), gate);
  }
}

}  // namespace

bool is_fixed_approval(const RunState& state, const StepState& step) {
  if (step.kind != Kind::gate || step.state != State::ok || step.marked || is_ending(step.path)) {
    return false;
  }
  const auto question = state.questions.find(step.path);
  return question != state.questions.end() &&
         (!question->second.asked.shown.empty() || !question->second.asked.text.empty()) &&
         (is_kept_on_resume(state, parent_path(step.path)) || is_closed(state, step.path));
}

void record_changed_approvals(Session& session) {
  const RunState& state = session.state();
  std::set<std::string> gates;
  for (const auto& question : state.questions) {
    const StepState* step = state.find_step(question.first);
    if (step != nullptr && is_fixed_approval(state, *step)) {
      gates.insert(step->path);
    }
  }
  if (gates.empty()) {
    return;
  }
  const ExpectedRequests expected(session.look_ahead, gates);
  for (const std::string& gate : gates) {
    const ExpectedRequest* request = expected.find(gate);
    if (request != nullptr && request->question.is_object()) {
      record_content(session, gate, unapproved_content(session, gate, request->question));
    }
  }
}

}  // namespace runbook
