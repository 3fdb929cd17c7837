#include "engine/step/effect.h"

namespace runbook {

std::string_view effect_name(Effect effect) {
  switch (effect) {
    case Effect::pure:
      return "pure";
    case Effect::read:
      return "read";
    case Effect::idempotent:
      return "idempotent";
    case Effect::once:
      return "once";
  }
  return "once";
}

std::string_view evidence_name(Evidence evidence) {
  return evidence == Evidence::remote ? "remote" : "local";
}

Evidence read_evidence(const Json& value) {
  if (value != "local" && value != "remote") {
    refuse(Code::option_invalid, R"(evidence must be "local" or "remote")");
  }
  return value == "remote" ? Evidence::remote : Evidence::local;
}

std::string_view verdict_of(const Outcome& outcome) {
  switch (outcome.kind) {
    case Outcome::Kind::done:
      return "done";
    case Outcome::Kind::failed:
      return "failed";
    case Outcome::Kind::not_done:
      return "not done";
    case Outcome::Kind::in_progress:
      return "in progress";
    case Outcome::Kind::cannot_tell:
      break;
  }
  return "unknown";
}

}  // namespace runbook
