#include "engine/advice/correction_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "engine/advice/earlier_work.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repetition_risks.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/shown_step.h"

namespace runbook {
namespace {

constexpr std::size_t kListColumns = 72;

/// Returns the positions of `count` entries, preferably the outdated and non-idempotent ones.
std::vector<std::size_t> shown_entries(const CorrectionList& list, std::size_t count) {
  std::vector<std::size_t> shown(list.entries.size());
  std::iota(shown.begin(), shown.end(), 0);
  std::stable_partition(shown.begin(), shown.end(), [&list](std::size_t index) {
    return list.entries[index].is_outdated || list.entries[index].is_once;
  });
  shown.resize(std::min(shown.size(), count));
  std::ranges::sort(shown);
  return shown;
}

std::vector<std::string> entries_in_columns(const RunState& state, const CorrectionList& list,
                                            std::size_t rows) {
  const std::size_t total = list.entries.size();
  const std::size_t columns = total <= 2 * rows ? 2 : 3;
  const std::size_t width = kListColumns / columns;
  const std::size_t room = columns * rows;
  std::vector<std::string> cells;
  for (const std::size_t index : shown_entries(list, total <= room ? room : room - 1)) {
    const CorrectionList::Entry& entry = list.entries[index];
    const std::string number = fmt::format("{:>3} ", index + 1);
    const std::string marks =
        std::string(entry.is_outdated ? "!" : "") + (entry.is_once ? "*" : "");
    const std::size_t length = width - number.size() - marks.size();
    const std::string name = shown_step(state, entry.path);
    cells.push_back(fmt::format("{}{}{}", number,
                                one_line(name, name.size() > length ? length - 3 : length), marks));
  }
  if (cells.size() < total) {
    cells.push_back(fmt::format("  {} more in status", total - cells.size()));
  }
  std::vector<std::string> lines((cells.size() + columns - 1) / columns);
  for (std::size_t i = 0; i < cells.size(); ++i) {
    lines[i % lines.size()] +=
        i + lines.size() < cells.size() ? fmt::format("{:<{}}", cells[i], width) : cells[i];
  }
  lines.insert(lines.begin(), "Steps that may need the change (! outdated, * not idempotent):");
  return lines;
}

/// Replaces many entries of one loop with one, or with two if only some of them are outdated.
std::vector<CorrectionList::Entry> with_loops_summarized(
    const RunState& state, std::vector<CorrectionList::Entry> entries) {
  constexpr std::size_t kMostItems = 4;
  using Group = std::pair<std::string_view, bool>;
  const auto group_of = [&state](const CorrectionList::Entry& entry) {
    const StepState* item = item_around(state, state.find_step(entry.path));
    return Group(item == nullptr ? std::string_view() : parent_path(item->path), entry.is_outdated);
  };
  std::map<Group, std::size_t> sizes;
  for (const CorrectionList::Entry& entry : entries) {
    ++sizes[group_of(entry)];
  }
  std::vector<CorrectionList::Entry> summarized;
  std::map<Group, std::size_t> positions;
  for (CorrectionList::Entry& entry : entries) {
    const Group group = group_of(entry);
    if (group.first.empty() || sizes.at(group) <= kMostItems) {
      summarized.push_back(std::move(entry));
      continue;
    }
    if (positions.try_emplace(group, summarized.size()).second) {
      summarized.push_back({std::string(group.first), entry.is_outdated});
    }
    CorrectionList::Entry& loop = summarized[positions.at(group)];
    loop.is_once = loop.is_once || entry.is_once;
    loop.members.push_back(entry.path);
    loop.steps.insert(loop.steps.end(), entry.steps.begin(), entry.steps.end());
  }
  return summarized;
}

std::string failed_step_note(const RunState& state, const std::vector<InputChange>& changes) {
  if (const std::string step = rereading_step(state, changes); !step.empty()) {
    return fmt::format(
        "\"{}\" is partly done, and continues from the current files. To reject the edit, restore "
        "the file.",
        step);
  }
  const NextSession next = next_session(state);
  const auto first = std::ranges::find(next.unfinished, State::failed, &StepState::state);
  if (first == next.unfinished.end()) {
    return {};
  }
  const StepState* failed = *first;
  for (const StepState* step : next.unfinished) {
    failed = step->state == State::failed && is_under(step->path, failed->path) ? step : failed;
  }
  return fmt::format("\"{}\" failed{}, and runs again in any case.",
                     shown_step(state, failed->path),
                     partly_done_call(state, *failed) == nullptr ? "" : ", may be partly done");
}

}  // namespace

std::string correction_heading(std::string_view changes) {
  constexpr std::size_t kLongest = 280;
  constexpr std::string_view kRest = " (runbook status lists all)";
  return changes.size() <= kLongest ? one_line(changes, kLongest)
                                    : one_line(changes, kLongest - kRest.size()).append(kRest);
}

std::string CorrectionList::Entry::text(const RunState& state) const {
  const std::string files = rewritten_files(state, steps, 1);
  std::vector<std::string> remarks{
      members.size() > 1 ? fmt::format("{} of its steps", members.size()) : "",
      is_outdated ? "outdated" : "", is_once ? "not idempotent" : "",
      files.empty() ? "" : "writes " + files};
  std::erase(remarks, "");
  return shown_step(state, path) +
         (remarks.empty() ? "" : fmt::format(" ({})", fmt::join(remarks, ", ")));
}

CorrectionList::CorrectionList(const RunState& state, const std::map<std::string_view, bool>& paths,
                               const std::vector<InputChange>& changes) {
  std::map<std::string_view, std::size_t> positions;
  for (const StepState& step : state.steps) {
    for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
      if (!paths.contains(path)) {
        continue;
      }
      if (positions.try_emplace(path, entries.size()).second) {
        entries.push_back({std::string(path), paths.at(path)});
      }
      Entry& entry = entries[positions.at(path)];
      entry.is_once = entry.is_once || has_non_idempotent_call(state, step);
      entry.steps.push_back(step.path);
    }
  }
  const bool has_insertion = std::ranges::any_of(changes, names_inserted_steps, &InputChange::file);
  notes = {has_insertion ? "New steps run in any case, and finished work is not undone first." : "",
           failed_step_note(state, changes)};
  std::erase(notes, "");
  CommandLine::Options all;
  for (Entry& entry : entries) {
    entry.members = {entry.path};
    all.push_back({"--rerun", entry.path});
  }
  if (const auto reasons = repetition_risks(state, all).reasons; !reasons.empty()) {
    risks = fmt::format("Risks of a repetition: {}.", fmt::join(reasons, "; "));
  }
  entries = with_loops_summarized(state, std::move(entries));
}

std::vector<std::string> CorrectionList::all_notes() const {
  std::vector<std::string> all = notes;
  all.push_back(risks);
  std::erase(all, "");
  return all;
}

bool CorrectionList::has_entries_unnamed_in(std::string_view repeated) const {
  return std::ranges::any_of(entries, [repeated](const Entry& entry) {
    return repeated.find('"' + entry.path + '"') == std::string_view::npos;
  });
}

std::vector<std::string> CorrectionList::lines(const RunState& state, std::size_t rows) const {
  if (entries.size() < 2) {
    return {};
  }
  if (entries.size() >= rows) {
    return entries_in_columns(state, *this, std::max<std::size_t>(rows, 2) - 1);
  }
  std::vector<std::string> lines{"Steps that may need the change:"};
  for (const Entry& entry : entries) {
    lines.push_back(fmt::format("{:>3} {}", lines.size(), entry.text(state)));
  }
  const auto is_long = [](const std::string& line) { return line.size() > kListColumns; };
  const auto wrapping = static_cast<std::size_t>(std::ranges::count_if(lines, is_long));
  return lines.size() + wrapping > rows ? entries_in_columns(state, *this, rows - 1) : lines;
}

}  // namespace runbook
