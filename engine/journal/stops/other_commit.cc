#include "engine/journal/stops/other_commit.h"

#include <fmt/core.h>

#include "engine/journal/records/record.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

constexpr records::RunRecord<Json> kOtherCommit{"later sources", "other commit"};

}  // namespace

std::string OtherCommit::text() const {
  return fmt::format(
      "this run belongs to commit {0}, but was resumed for commit {1}. Finished steps "
      "are not repeated, so {1} needs a run of its own",
      commit_summary({.commit = started}), commit_summary({.commit = requested}));
}

OrderedJson OtherCommit::warning_json() const {
  return {{"step", ""},     {"kind", "other_commit"}, {"call", ""},
          {"text", text()}, {"commit", started},      {"requested_commit", requested}};
}

Event other_commit_event(const std::optional<OtherCommit>& commits) {
  Json value = Json::object();
  if (commits) {
    value = Json{{"started", commits->started}, {"requested", commits->requested}};
  }
  return {.payload = kOtherCommit.event(value)};
}

std::optional<OtherCommit> recorded_other_commit(const RunState& state) {
  const Json* value = kOtherCommit.find(state);
  if (value == nullptr || value->empty()) {
    return std::nullopt;
  }
  return OtherCommit{string_field(*value, "started"), string_field(*value, "requested")};
}

}  // namespace runbook
