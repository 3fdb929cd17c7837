#include "engine/journal/waits/earlier_decisions.h"

#include <fmt/format.h>

#include <cstddef>
#include <set>

#include "engine/base/clock.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/value_outline.h"

namespace runbook {
namespace {

constexpr std::size_t kMostChangeLines = 40;
constexpr std::size_t kMostDifferingLines = 8;  ///< of one value

/// Adds the lines of `own` that `other` lacks.
void add_unmatched_lines(std::vector<std::string>& lines, const char* label,
                         const std::vector<std::string>& own,
                         const std::vector<std::string>& other) {
  std::multiset<std::string> unmatched(other.begin(), other.end());
  for (const std::string& line : own) {
    if (unmatched.extract(line).empty()) {
      lines.push_back(label + line);
    }
  }
}

bool is_table_of_fields(const Json& value) {
  return value.is_object() && !value.contains("$bigint") && !value.contains("$secret");
}

void add_shown_changes(std::vector<std::string>& lines, const std::string& name, const Json& before,
                       const Json& now) {
  if (before == now) {
    return;
  }
  if (is_table_of_fields(before) && is_table_of_fields(now)) {
    Json fields = before;
    fields.update(now);
    for (const auto& field : fields.items()) {
      add_shown_changes(lines, (name.empty() ? "" : name + ".") + one_line(field.key()),
                        before.value(field.key(), Json()), now.value(field.key(), Json()));
    }
    return;
  }
  const std::string label = name.empty() ? "show" : name;
  if (before.is_array() && now.is_array() && before.size() == now.size()) {
    for (std::size_t i = 0; i < now.size(); ++i) {
      add_shown_changes(lines, fmt::format("{}[{}]", label, i + 1), before[i], now[i]);
    }
    return;
  }
  const auto old_lines = value_outline(before.is_null() ? Json("(none)") : before);
  const auto new_lines = value_outline(now.is_null() ? Json("(none)") : now);
  if (old_lines.size() == 1 && new_lines.size() == 1) {
    lines.push_back(fmt::format("{}: {} -> {}", label, old_lines.front(), new_lines.front()));
    return;
  }
  lines.push_back(label + ":");
  const std::size_t count = lines.size();
  add_unmatched_lines(lines, "  was  ", old_lines, new_lines);
  add_unmatched_lines(lines, "  now  ", new_lines, old_lines);
  if (lines.size() == count) {
    lines.back() += " the order or the format has changed";
  } else if (const std::size_t differing = lines.size() - count; differing > kMostDifferingLines) {
    lines.resize(count);  // the question shows the whole new value
    lines.back() += fmt::format(" {} lines differ; review all of it", differing);
  }
}

}  // namespace

std::vector<std::string> changes_since_decision(const QuestionDecision& decision,
                                                const event::GateOpened& asked) {
  std::vector<std::string> lines;
  add_shown_changes(lines, "", decision.shown, asked.shown);
  add_shown_changes(lines, "text", decision.text, asked.text);
  if (const std::size_t count = lines.size(); count > kMostChangeLines + 1) {
    lines.resize(kMostChangeLines);
    lines.push_back(fmt::format("and {} more lines", count - kMostChangeLines));
  }
  return lines;
}

std::vector<std::string> earlier_decision_lines(const Question& question) {
  if (question.decisions.empty()) {
    return {};
  }
  std::vector<std::string> lines = {"Earlier decisions:"};
  for (const QuestionDecision& decision : question.decisions) {
    lines.push_back(fmt::format("  {} by {} at {}{}{}", one_line(decision.verdict),
                                one_line(decision.actor), format_timestamp(decision.time),
                                decision.comment.empty() ? "" : ": ",
                                one_line(decision.comment, decision.comment.size())));
  }
  const auto changes = changes_since_decision(question.decisions.back(), question.asked);
  if (!changes.empty()) {
    lines.emplace_back("Changed since the last decision:");
  }
  for (const std::string& change : changes) {
    lines.push_back("  " + change);
  }
  return lines;
}

}  // namespace runbook
