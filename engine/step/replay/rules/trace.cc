#include "engine/step/replay/rules/trace.h"

#include <stdexcept>
#include <utility>

namespace runbook::replay {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(CallEnd, status, sequence, digest, has_value, value,
                                                counters, target_stamp)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(TracedCall, type, key, primitive, site, text,
                                                target, source, source_stamp, time, sequence,
                                                reverts_nothing, is_skipped, keeps_record, step,
                                                follows_read, needs_operator, end)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Observation, target, stamp, cause, call,
                                                is_concurrent)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(AttemptOutcome, has_ended, called_fail, rethrown)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Answers, question, by_subject, sequence)

namespace {

template <typename Value>
Json without_defaults(const Value& value) {
  static const Json defaults = Value();
  Json members = value;
  for (const auto& [name, fallback] : defaults.items()) {
    if (members.at(name) == fallback) {
      members.erase(name);
    }
  }
  return members;
}

}  // namespace

void Trace::apply(const Json& record) {
  if (record.contains("attempt")) {
    attempts.emplace_back();
  } else if (attempts.empty()) {
    throw std::out_of_range("a record precedes the first attempt");
  } else if (record.contains("call")) {
    calls.push_back(record.at("call").get<TracedCall>());
    calls.back().attempt = attempts.size() - 1;
  } else if (record.contains("end")) {
    calls.at(record.at("of").get<std::size_t>()).end = record.at("end").get<CallEnd>();
  } else if (record.contains("observed")) {
    auto observation = record.at("observed").get<Observation>();
    if (observation.call >= calls.size()) {
      throw std::out_of_range("an observation precedes its call");
    }
    observations.push_back(std::move(observation));
  } else if (record.contains("outcome")) {
    attempts.back() = record.at("outcome").get<AttemptOutcome>();
  } else if (record.contains("answers")) {
    answers = record.at("answers").get<Answers>();
  }
}

Json attempt_record() {
  return {{"attempt", true}};
}

Json outcome_record(const AttemptOutcome& outcome) {
  return {{"outcome", without_defaults(outcome)}};
}

Json call_record(const TracedCall& call) {
  return {{"call", without_defaults(call)}};
}

Json end_record(std::size_t call, const CallEnd& end) {
  return {{"end", without_defaults(end)}, {"of", call}};
}

Json observation_record(const Observation& observation) {
  return {{"observed", without_defaults(observation)}};
}

Json answers_record(const Answers& answers) {
  return {{"answers", without_defaults(answers)}};
}

}  // namespace runbook::replay
