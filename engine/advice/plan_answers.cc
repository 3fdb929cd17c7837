#include "engine/advice/plan_answers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

std::string titles_with(const CorrectionPlan& plan, CorrectionEntry::Verdict verdict) {
  constexpr std::size_t kNamedEntries = 8;
  std::vector<std::string_view> titles;
  for (const CorrectionEntry& entry : plan) {
    if (entry.verdict == verdict && !entry.steps.empty()) {
      titles.emplace_back(entry.title);
    }
  }
  const std::size_t omitted = titles.size() - std::min(titles.size(), kNamedEntries);
  titles.resize(titles.size() - omitted);
  return fmt::format("{}{}", fmt::join(titles, ", "),
                     omitted == 0 ? "" : fmt::format(" and {} more", omitted));
}

}  // namespace

CommandLine::Options plan_options(const CorrectionPlan& plan) {
  constexpr std::array kFlags{"--rerun", "--reuse", kAnswerPlaceholder};
  CommandLine::Options options;
  for (const CorrectionEntry& entry : plan) {
    for (const std::string& step : entry.steps) {
      options.push_back({kFlags.at(static_cast<std::size_t>(entry.verdict)), step});
    }
  }
  std::stable_partition(options.begin(), options.end(), [](const CommandLine::Option& option) {
    return option.flag != kAnswerPlaceholder;
  });
  return options;
}

std::string decided_text(const CorrectionPlan& plan) {
  const std::string repeated = titles_with(plan, CorrectionEntry::Verdict::rerun);
  const std::string kept = titles_with(plan, CorrectionEntry::Verdict::reuse);
  return (repeated.empty() ? "" : "repeats " + repeated) +
         (repeated.empty() || kept.empty() ? "" : ", and ") + (kept.empty() ? "" : "keeps " + kept);
}

std::string plan_meaning(const CorrectionPlan& plan) {
  if (!next_question(plan)) {
    return decided_text(plan);
  }
  return fmt::format(
      "replace each {} with --rerun to run that step again, or with --reuse to keep its old work",
      kAnswerPlaceholder);
}

std::vector<std::string> entry_lines(const CorrectionEntry& entry) {
  std::vector<std::string> lines{fmt::format("{} {}.", entry.title, entry.evidence)};
  if (!entry.tags.empty()) {
    lines.push_back(fmt::format("  Before a rerun, delete any pushed copy, and run: git tag -d {}",
                                fmt::join(entry.tags, " ")));
  }
  if (!entry.prevention.empty()) {
    lines.push_back("  To decide in the recipe: " + entry.prevention);
  }
  return lines;
}

std::string option_advice(const CorrectionEntry& entry) {
  return entry.verdict != CorrectionEntry::Verdict::undecided ||
                 entry.prevention.find("on_change") == std::string::npos
             ? ""
             : "Set 'rerun' only if running the step twice is harmless, as for a build but not for "
               "a backup.";
}

std::vector<std::string> plan_lines(const CorrectionPlan& plan, std::size_t most) {
  std::vector<std::string> lines;
  std::string advice;
  std::size_t count = 0;
  for (const bool is_outdated : {true, false}) {
    for (const CorrectionEntry& entry : plan) {
      if (entry.is_outdated == is_outdated &&
          entry.verdict == CorrectionEntry::Verdict::undecided && ++count <= most) {
        const std::vector<std::string> own = entry_lines(entry);
        lines.insert(lines.end(), own.begin(), own.end());
        advice = advice.empty() ? option_advice(entry) : advice;
      }
    }
  }
  if (count > most) {
    lines.push_back(
        fmt::format("The command below has {} more. Run runbook status to see what they repeat.",
                    count - most));
  }
  if (const std::string decided = decided_text(plan); count > 0 && !decided.empty()) {
    lines.push_back(fmt::format("The command also {}.", decided));
  }
  if (!advice.empty()) {
    lines.push_back(advice);
  }
  return lines;
}

std::string correction_heading(std::string_view changes) {
  constexpr std::size_t kLongest = 280;
  constexpr std::string_view kRest = " (runbook status lists all)";
  return changes.size() <= kLongest ? one_line(changes, kLongest)
                                    : one_line(changes, kLongest - kRest.size()).append(kRest);
}

std::string correction_heading(const std::vector<ReplayConflict>& conflicts) {
  std::string changes;
  for (const ReplayConflict& conflict : conflicts) {
    changes += (changes.empty() ? "" : "; ") + conflict.shown_text();
  }
  return correction_heading(changes);
}

std::optional<std::size_t> next_question(const CorrectionPlan& plan) {
  std::optional<std::size_t> next;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    const CorrectionEntry& entry = plan[i];
    if (entry.verdict == CorrectionEntry::Verdict::undecided && !entry.same_as &&
        (!next || (entry.is_outdated && !plan[*next].is_outdated))) {
      next = i;
    }
  }
  return next;
}

void answer_question(CorrectionPlan& plan, std::size_t position, CorrectionEntry::Verdict verdict) {
  plan.at(position).verdict = verdict;
  for (CorrectionEntry& entry : plan) {
    entry.verdict = entry.same_as == position ? verdict : entry.verdict;
  }
  const bool has_cause = std::ranges::any_of(plan, [](const CorrectionEntry& entry) {
    return entry.is_outdated && entry.has_dependents &&
           entry.verdict != CorrectionEntry::Verdict::reuse;
  });
  for (CorrectionEntry& entry : plan) {
    if (!has_cause && !entry.is_outdated) {
      entry.verdict = CorrectionEntry::Verdict::reuse;
      entry.steps.clear();
    }
  }
}

}  // namespace runbook
