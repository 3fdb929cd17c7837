#include "engine/lua/calls/outcome.h"

namespace runbook::lua {
namespace {

std::string text_of(const Json& found) {
  const Json text = found.value("text", Json());
  return text.is_string() ? text.get<std::string>() : "";
}

Error problem_of(const Json& found) {
  const Json problem = found.value("error", Json());
  if (problem.is_object()) {
    return Error::from_json(problem);
  }
  return Error(Code::recipe_failed,
               problem.is_string() ? problem.get<std::string>() : "the probe reported a failure");
}

}  // namespace

Outcome read_outcome(const Json& found) {
  const Json kind = found.is_object() ? found.value("kind", Json()) : Json();
  if (kind == "done") {
    return Outcome::done(found.value("value", Json()));
  }
  if (kind == "failed") {
    return Outcome::failed(problem_of(found));
  }
  if (kind == "not_done") {
    Outcome outcome = Outcome::partly_done(text_of(found));
    if (found.contains("evidence")) {
      outcome.evidence = read_evidence(found.at("evidence"));
    }
    return outcome;
  }
  if (kind == "in_progress") {
    return Outcome::in_progress(text_of(found));
  }
  if (kind == "cannot_tell") {
    return Outcome::cannot_tell(text_of(found));
  }
  refuse(Code::option_invalid,
         "a probe must return outcome.done(…), outcome.failed(…), outcome.not_done(), "
         "outcome.in_progress(…) or outcome.cannot_tell(…)");
}

}  // namespace runbook::lua
