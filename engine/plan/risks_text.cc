#include "engine/plan/risks_text.h"

#include <fmt/format.h>

#include <cstddef>
#include <set>
#include <string_view>
#include <vector>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/plan/call_risks.h"
#include "engine/plan/folded_rows.h"
#include "engine/plan/plan_rows.h"
#include "engine/plan/readable_quotes.h"

namespace runbook {
namespace {

constexpr std::size_t kMostRiskRows = 5;  ///< of one kind, before they are folded or summarized
constexpr std::size_t kMostRiskNames = 10;

struct RiskRows {
  std::vector<PlanRow> deletes{};
  std::vector<PlanRow> may_delete{};
  std::vector<PlanRow> replaces{};
  std::vector<PlanRow> unrepeatable{};
};

/// The limit applies to each call, so that one call cannot hide the deletions of another.
void add_risk_rows(const PlanItem& item, const std::vector<std::string>& names, bool is_verbose,
                   std::vector<PlanRow>& rows) {
  for (std::size_t index = 0; index < names.size(); ++index) {
    if (index == kMostRiskNames && !is_verbose) {
      rows.push_back({.step = item.step,
                      .text = fmt::format("and {} more, listed below", names.size() - index)});
      return;
    }
    rows.push_back({.step = item.step, .text = names[index]});
  }
}

RiskRows risk_rows_of(const Plan& plan, bool is_verbose, bool is_short) {
  RiskRows rows;
  for (const PlanEntry& entry : plan.entries) {
    const PlanItem& item = entry.item;
    const CallRisks risks = risks_of(entry);
    if (!is_short || !is_deleting_call(item)) {
      add_risk_rows(item, risks.deletes, is_verbose, rows.deletes);
    }
    add_risk_rows(item, risks.replaces, is_verbose, rows.replaces);
    if (!is_short) {
      add_risk_rows(item, risks.deleting_lines, is_verbose, rows.may_delete);
    }
    if (!risks.is_repeatable) {
      rows.unrepeatable.push_back({.step = item.step, .text = text_with_readable_quotes(item)});
    }
  }
  return rows;
}

std::string risk_section(std::string_view heading, Color color, const std::vector<PlanRow>& rows,
                         const Style& style) {
  if (rows.empty()) {
    return {};
  }
  std::string out = paint(heading, color, style) + '\n';
  for (const PlanRow& row : rows) {
    if (row.label == "repeat") {
      out += fmt::format("    repeated {}\n", one_line(row.text));
    } else {
      out += fmt::format("  {}: {}\n", one_line(row.step), one_line(row.text));
    }
  }
  return out;
}

/// Returns `3 calls in "a", "b"`. Of many steps, it names only the outermost groups and loops.
std::string steps_of_risk_rows(const std::vector<PlanRow>& rows) {
  std::set<std::string_view> paths;
  for (const PlanRow& row : rows) {
    paths.insert(row.step);
  }
  std::set<std::string_view> seen;
  std::vector<std::string> names;
  for (const PlanRow& row : rows) {
    std::string_view path = row.step;
    while (paths.size() > kMostRiskNames && !parent_path(path).empty()) {
      path = parent_path(path);
    }
    if (seen.insert(path).second && names.size() < kMostRiskNames) {
      names.push_back(fmt::format("\"{}\"", one_line(path)));
    }
  }
  if (seen.size() > names.size()) {
    names.push_back(fmt::format("and {} more; --verbose lists all", seen.size() - names.size()));
  }
  return fmt::format("{} call{} in {}", rows.size(), rows.size() == 1 ? "" : "s",
                     fmt::join(names, ", "));
}

}  // namespace

std::string risks_text(const Plan& plan, const Style& style, bool is_verbose, bool is_short) {
  const RiskRows rows = risk_rows_of(plan, is_verbose, is_short);
  const auto folded = [&](const std::vector<PlanRow>& all) {
    return is_verbose || all.size() <= kMostRiskRows ? all : folded_rows(all, plan.steps);
  };
  std::string out = risk_section("Deletes:", Color::bad, folded(rows.deletes), style);
  out += risk_section("Replaces:", Color::bad, folded(rows.replaces), style);
  out += risk_section("May delete:", Color::bad, folded(rows.may_delete), style);

  constexpr std::string_view kUnrepeatable = "Not safe to repeat:";
  const std::vector<PlanRow> unrepeatable = folded(rows.unrepeatable);
  const bool is_long_list = !is_verbose && unrepeatable.size() > kMostRiskRows;
  if (!unrepeatable.empty() && (is_short || is_long_list)) {
    return fmt::format("{}{} {}\n", out, paint(kUnrepeatable, Color::wait, style),
                       steps_of_risk_rows(rows.unrepeatable));
  }
  return out + risk_section(kUnrepeatable, Color::wait, unrepeatable, style);
}

std::string risks_sentence(const Plan& plan) {
  std::size_t deletions = 0;
  std::size_t replacements = 0;
  for (const PlanEntry& entry : plan.entries) {
    const CallRisks risks = risks_of(entry);
    deletions += risks.deletes.size();
    replacements += risks.replaces.size();
  }
  std::vector<std::string> parts;
  if (deletions > 0) {
    parts.push_back(fmt::format("{} deletion{}", deletions, deletions == 1 ? "" : "s"));
  }
  if (replacements > 0) {
    parts.push_back(fmt::format("{} replacement{}", replacements, replacements == 1 ? "" : "s"));
  }
  return parts.empty() ? std::string() : fmt::format(" Includes {}.", fmt::join(parts, " and "));
}

}  // namespace runbook
