#include "engine/view/resume_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/journal/next_session.h"
#include "engine/view/text_width.h"

namespace runbook {

namespace {

constexpr std::size_t kNamed = 8;

using Rows = std::vector<std::pair<std::string, std::string>>;

void add_names(Rows& rows, std::string_view what, const std::vector<std::string>& names,
               std::string_view remark = {}) {
  if (names.empty()) {
    return;
  }
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kNamed); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() > kNamed) {
    text += fmt::format(" and {} more", names.size() - kNamed);
  }
  rows.emplace_back(what, text.append(remark));
}

}  // namespace

Rows resume_rows(const KeptSteps& kept) {
  Rows rows;
  add_names(rows, "keep", kept.kept);
  add_names(rows, "changed files", kept.changed_files);
  for (std::size_t i = 0; i < std::min(kept.open.size(), kNamed); ++i) {
    rows.emplace_back(i == 0 ? "interrupted" : "", kept.open[i]);
  }
  if (kept.open.size() > kNamed) {
    rows.emplace_back("", fmt::format("and {} more", kept.open.size() - kNamed));
  }
  if (!kept.next.empty()) {
    rows.emplace_back("next", kept.attempt == 0
                                  ? kept.next
                                  : fmt::format("{} (attempt {})", kept.next, kept.attempt));
  }
  for (const std::string& note : kept.notes) {
    rows.emplace_back("note", note);
  }

  return rows;
}

Rows next_session_rows(const RunState& state, Timestamp now) {
  const NextSession next = next_session(state);
  Rows rows;
  add_names(rows, "keep", next.nested_names(now), ": a resume does not repeat or check this work");
  for (const std::string& note : next.notes) {
    rows.emplace_back("note", note);
  }
  return rows;
}

std::string resume_table(const KeptSteps& kept, const Style& style) {
  constexpr std::size_t kIndent = 18;
  const std::size_t room = style.width > 2 * kIndent ? style.width - kIndent : style.width;
  std::string table;
  for (const auto& [what, text] : resume_rows(kept)) {
    std::string_view name = what;
    for (const std::string& line : wrapped(text, room)) {
      StyledLine row;
      row.add("  ").add(name, Color::strong).to_column(kIndent);
      row.add(screen_text(line, style.unicode));
      table += row.render(style, 0) + "\n";
      name = {};
    }
  }
  return table;
}

}  // namespace runbook
