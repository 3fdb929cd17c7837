#include "engine/journal/records/input_changes.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <iterator>

#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

InputChange edited_steps(const RunState& state, const InputHistory& history) {
  InputChange change{.cause = InputChange::Cause::code};
  for (const auto& entry : records::kEditedCode.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    const auto& [found, body] = entry.value;
    if (step != nullptr && step->state == State::ok && body != step->body &&
        found > history.current_at(*step)) {
      change.steps.push_back(step);
    }
  }
  std::ranges::sort(change.steps, {}, &StepState::index);
  return change;
}

}  // namespace

void to_json(Json& json, const SourceSnapshot& snapshot) {
  json = {{"sequence", snapshot.sequence}, {"commit", snapshot.commit},
          {"modified", snapshot.modified}, {"partial", snapshot.is_partial},
          {"own", snapshot.own},           {"newest", std::to_string(snapshot.newest)}};
}

void from_json(const Json& json, SourceSnapshot& snapshot) {
  json.at("sequence").get_to(snapshot.sequence);
  json.at("commit").get_to(snapshot.commit);
  json.at("modified").get_to(snapshot.modified);
  json.at("partial").get_to(snapshot.is_partial);
  json.at("own").get_to(snapshot.own);
  snapshot.newest = std::strtoll(json.at("newest").get<std::string>().c_str(), nullptr, 10);
}

void to_json(Json& json, const ObservedChange& change) {
  json = {{"versions", change.versions}, {"evidence", change.evidence}};
  if (change.listed_in) {
    json["listed_in"] = *change.listed_in;
  }
}

void from_json(const Json& json, ObservedChange& change) {
  json.at("versions").get_to(change.versions);
  json.at("evidence").get_to(change.evidence);
  if (json.contains("listed_in")) {
    change.listed_in = json.at("listed_in").get<std::string>();
  }
}

std::string InputChange::text() const {
  const std::string names = listed_steps(steps);
  if (cause == Cause::code) {
    return fmt::format("the code of {} has changed", names);
  }
  if (cause == Cause::declared) {
    return changed_input_text(file, steps);
  }
  if (cause == Cause::read) {
    return fmt::format("{} has changed since {} read it", one_line(file), names);
  }
  return file.ends_with('/')
             ? fmt::format("{} has changed since {} listed it", one_line(file), names)
             : fmt::format("{} has changed since {} listed its directory", one_line(file), names);
}

InputChange readers_of(const InputHistory& history, const std::string& file,
                       const ObservedChange& change) {
  InputChange found{
      .cause = change.listed_in ? InputChange::Cause::listed : InputChange::Cause::read,
      .evidence = change.evidence,
      .file = file};
  for (const auto& [usage, steps] : history.observed_steps()) {
    if (usage->reads.has_read(file) ||
        (change.listed_in && usage->reads.has_listed(*change.listed_in))) {
      found.steps.insert(found.steps.end(), steps.begin(), steps.end());
    }
  }
  std::ranges::sort(found.steps, {}, &StepState::index);
  return found;
}

std::vector<InputChange> input_changes(const RunState& state, const InputHistory& history) {
  std::vector<InputChange> changes;
  for (auto& [file, steps] : history.outdated_steps()) {
    changes.push_back({.file = file, .steps = std::move(steps)});
  }
  for (const auto& [file, observed] : records::kObservedChange.all(state)) {
    InputChange change = readers_of(history, file, observed);
    std::erase_if(change.steps, [&, &versions = observed.versions](const StepState* step) {
      const StepUsage& usage = *history.usage_of(*step);
      return usage.keeps_result || usage.inputs.contains(change.file) ||
             version_at(versions, history.current_at(*step)) == version_at(versions, state.last);
    });
    changes.push_back(std::move(change));
  }
  changes.push_back(edited_steps(state, history));
  std::erase_if(changes, [](const InputChange& change) { return change.steps.empty(); });
  return changes;
}

std::vector<std::string> unobserved_step_notes(const InputHistory& history) {
  std::map<std::string, InputHistory::Steps> by_problem;
  for (const auto& [usage, steps] : history.observed_steps()) {
    if (!usage->reads.problem.empty()) {
      std::ranges::copy(steps, std::back_inserter(by_problem[usage->reads.problem]));
    }
  }
  std::vector<std::string> notes;
  notes.reserve(by_problem.size());
  for (const auto& [problem, steps] : by_problem) {
    notes.push_back(
        fmt::format("could not see all files that {} read, because {}. A resume does not notice "
                    "their correction",
                    listed_steps(steps), problem));
  }
  return notes;
}

std::string changes_text(const std::vector<InputChange>& changes) {
  constexpr std::size_t kNamedChanges = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(changes.size(), kNamedChanges); ++i) {
    text += (i == 0 ? "" : "; ") + changes[i].text();
  }
  if (changes.size() > kNamedChanges) {
    text += fmt::format("; and {} more", changes.size() - kNamedChanges);
  }
  return text;
}

}  // namespace runbook
