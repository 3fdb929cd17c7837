#include "engine/journal/locations/run_locations.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include <boost/algorithm/string/replace.hpp>

#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

Json locations_json(const LocationRecord& record) {
  Json value{{"locations", Json::array()},
             {"moves", Json::array()},
             {"root", record.root},
             {"run_folder", record.run_folder},
             {"keep", record.keep}};
  for (const Location& location : record.locations) {
    value["locations"].push_back(Json{
        {"after", location.after}, {"root", location.root}, {"run_folder", location.run_folder}});
  }
  for (const ResultMove& move : record.moves) {
    value["moves"].push_back(Json{{"until", move.until},
                                  {"from", move.change.from},
                                  {"to", move.change.to},
                                  {"except", move.except}});
  }
  return value;
}

LocationRecord read_locations(const Json& value) {
  LocationRecord record;
  record.root = value.value("root", "");
  record.run_folder = value.value("run_folder", "");
  record.keep = value.value("keep", false);
  for (const Json& location : value.at("locations")) {
    record.locations.push_back({location.at("after").get<Sequence>(), location.value("root", ""),
                                location.value("run_folder", "")});
  }
  for (const Json& move : value.at("moves")) {
    PrefixChange change{move.value("from", ""), move.value("to", "")};
    record.moves.push_back(
        {move.at("until").get<Sequence>(), std::move(change), move.value("except", "")});
  }
  return record;
}

LocationRecord first_location(const RunState& state, const std::string& run_folder) {
  LocationRecord record;
  record.root = state.created.root;
  record.run_folder = run_folder;
  record.locations.push_back({0, record.root, run_folder});
  return record;
}

/// Returns the change for text that process.quote has quoted.
PrefixChange inside_quotes(PrefixChange change) {
  boost::replace_all(change.from, "'", "'\\''");
  boost::replace_all(change.to, "'", "'\\''");
  return change;
}

}  // namespace

std::string escaped_directory(const std::string& directory) {
  const std::string quoted = Json(directory).dump(-1, ' ', false, Json::error_handler_t::replace);
  return quoted.substr(1, quoted.size() - 2);
}

LocationRecord recorded_locations(const RunState& state, std::string_view run) {
  if (const Json* saved = records::kLocations.find(state)) {
    return read_locations(*saved);
  }
  return first_location(state,
                        std::filesystem::path(state.created.root) / ".runbook" / "runs" / run);
}

bool has_saved_locations(const RunState& state) {
  return records::kLocations.exists(state);
}

event::ValueRecorded first_location_event(const RunState& state, const std::string& run_folder) {
  return records::kLocations.event(locations_json(first_location(state, run_folder)));
}

RunLocations::RunLocations(LocationRecord record) : record_(std::move(record)) {
  for (const ResultMove& move : record_.moves) {
    searched_.push_back(escaped_directory(move.change.from));
  }
}

std::optional<event::ValueRecorded> RunLocations::unsaved(const RunState& state) const {
  if (!has_moved()) {
    return std::nullopt;
  }
  const Json value = locations_json(record_);
  const Json* saved = records::kLocations.find(state);
  if (saved != nullptr && *saved == value) {
    return std::nullopt;
  }
  return records::kLocations.event(value);
}

Json RunLocations::moved(Json value, Sequence recorded, bool follows_root) const {
  for (const ResultMove& move : record_.moves) {
    if (recorded > move.until) {
      continue;
    }
    if (move.except.empty()) {
      value = replace_directories(std::move(value), {move.change});
    } else if (follows_root) {
      visit_strings(value, [&move](std::string& text) {
        if (is_path_in(text, move.change.from) && !is_path_in(text, move.except)) {
          text = moved_path(text, move.change);
        }
      });
    }
  }
  return value;
}

RawJson RunLocations::result_of(const StepState& step) const {
  const bool is_affected = std::ranges::any_of(searched_, [&step](const std::string& directory) {
    return step.value.text().find(directory) != std::string::npos;
  });
  return is_affected ? RawJson::of(moved(step.value.parse(), step.finished, true)) : step.value;
}

Json RunLocations::result_of(const RunState& state, const CallState& call, Json result) const {
  if (record_.moves.empty()) {
    return result;
  }
  const StepState* step = state.find_step(call.step);
  const bool had_finished = step != nullptr && has_result(step->state) &&
                            std::ranges::any_of(record_.moves, [step](const ResultMove& move) {
                              return !move.except.empty() && step->finished <= move.until;
                            });
  const bool is_blob = call.result.text().starts_with(R"({"$blob")");
  return moved(std::move(result), call.begun, !had_finished && !is_blob);
}

std::string RunLocations::local_path(const CallState& call, const std::string& path) const {
  if (!has_moved()) {
    return path;
  }
  const Location& here = record_.locations.back();
  const auto next = std::ranges::lower_bound(record_.locations, call.begun, {}, &Location::after);
  const Location& there = next == record_.locations.begin() ? *next : *std::prev(next);
  if (is_path_in(path, here.run_folder)) {
    return path;
  }
  if (is_path_in(path, there.run_folder)) {
    return moved_path(path, {there.run_folder, here.run_folder});
  }
  return is_path_in(path, there.root) ? moved_path(path, {there.root, here.root}) : path;
}

std::vector<Json> RunLocations::earlier_forms(const Json& value) const {
  std::vector<Json> forms;
  const auto add_form = [&](const std::vector<PrefixChange>& changes) {
    if (Json form = replace_directories(value, changes); form != value) {
      forms.push_back(std::move(form));
    }
  };
  for (const Location& there : record_.locations) {
    const Location& here = record_.locations.back();
    // The first location's run directory is only assumed; with --state it has not moved.
    for (const std::string& run_folder : {there.run_folder, here.run_folder}) {
      const PrefixChange root{here.root, there.root};
      const PrefixChange folder{here.run_folder, run_folder};
      add_form({root, folder});
      if ((here.root + there.root).find('\'') != std::string::npos) {
        add_form({inside_quotes(root), inside_quotes(folder), root, folder});
      }
    }
  }
  return forms;
}

Json RunLocations::present_form(Json value) const {
  std::vector<PrefixChange> changes;
  for (const Location& there : record_.locations) {
    const PrefixChange root{there.root, record_.locations.back().root};
    const PrefixChange folder{there.run_folder, record_.locations.back().run_folder};
    changes.insert(changes.end(), {root, folder, inside_quotes(root), inside_quotes(folder)});
  }
  return replace_directories(std::move(value), changes);
}

}  // namespace runbook
