#include "modules/devspace/repetition.h"

#include <fmt/core.h>

#include <map>

namespace runbook::devspace {

namespace {

struct RepeatedPipelines {
  std::map<std::string, std::string> work_by_target;
};

}  // namespace

Outcome ask_before_repeating(const std::string& work) {
  Outcome unknown = Outcome::cannot_tell("devspace would run the whole pipeline again, including " +
                                         work + ", which may have run already");
  unknown.is_over = true;
  return unknown;
}

Outcome judge_custom_work(Call& call, Outcome repeat) {
  const Json& intent = call.intents().back();
  const std::string& work = string_field(intent, "custom");
  if (work.empty()) {
    return repeat;
  }
  if (call.host().edition >= 2) {
    return ask_before_repeating(work);
  }
  call.host().of_session<RepeatedPipelines>().work_by_target[string_field(intent, "text")] = work;
  return repeat;
}

void warn_of_repeated_work(Call& call) {
  auto& repeated = call.host().of_session<RepeatedPipelines>().work_by_target;
  if (const auto work = repeated.extract(string_field(call.intent(), "text"))) {
    call.warn("devspace pipeline", fmt::format("devspace runs the interrupted pipeline again, "
                                               "including {}. A recipe with edition = 2 asks first",
                                               work.mapped()));
  }
}

}  // namespace runbook::devspace
