#include "engine/plan/folded_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr std::size_t kFewestFolded = 3;
constexpr std::size_t kMostFoldedNames = 12;

/// One row of a step, or all rows below one of its children.
struct RowBlock {
  std::string name{};  ///< of the child; empty for the step's own row
  std::vector<PlanRow> rows{};
};

std::string without_word(std::string text, const std::string& word) {
  const auto is_in_word = [&text](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(word); !word.empty() && at != std::string::npos;
       at = text.find(word, at + 1)) {
    if ((at == 0 || !is_in_word(at - 1)) && !is_in_word(at + word.size())) {
      text.replace(at, word.size(), "\1");
    }
  }
  return text;
}

std::string without_numbers(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (c < '0' || c > '9') {
      out += c;
    } else if (!out.ends_with('\2')) {
      out += '\2';
    }
  }
  return out;
}

/// Returns a string that is equal for blocks that repeat each other. Numbers in notes and diffs
/// always count.
std::string pattern_of_block(const RowBlock& block, bool ignores_numbers) {
  const bool is_numbered = without_numbers(block.name) == "\2";
  std::string pattern = block.name.empty() ? "row" : "child";
  for (const PlanRow& row : block.rows) {
    std::string text = fmt::format("\n{}\n{}\n{}\n", row.step, row.label, row.text);
    if (!is_numbered || !ignores_numbers) {
      text = without_word(std::move(text), block.name);
    }
    pattern += ignores_numbers ? without_numbers(text) : text;
    pattern += without_word(fmt::format("{}\n{}", row.note, fmt::join(row.diff, "\n")), block.name);
  }
  return pattern;
}

std::vector<RowBlock> blocks_below(const std::string& parent, std::vector<PlanRow> rows) {
  const std::size_t depth = path_segments(parent).size();
  std::vector<RowBlock> blocks;
  std::map<std::string, std::size_t> positions;
  for (PlanRow& row : rows) {
    const std::vector<std::string_view> segments = path_segments(row.step);
    const std::string name(segments.size() > depth ? segments[depth] : "");
    const std::size_t at =
        name.empty() ? blocks.size() : positions.emplace(name, blocks.size()).first->second;
    if (at == blocks.size()) {
      blocks.push_back({.name = name});
    }
    blocks[at].rows.push_back(std::move(row));
  }
  return blocks;
}

/// Outside a loop, only consecutive blocks are grouped, which keeps the order of the recipe.
std::vector<std::vector<RowBlock>> repetitions_of(std::vector<RowBlock> blocks, bool is_loop) {
  std::vector<std::string> patterns;
  std::map<std::string, std::size_t> counts;
  for (const RowBlock& block : blocks) {
    ++counts[patterns.emplace_back(pattern_of_block(block, true))];
  }
  std::vector<std::vector<RowBlock>> groups;
  std::map<std::string, std::size_t> positions;
  for (std::size_t index = 0; index < blocks.size(); ++index) {
    const std::string& pattern = patterns[index];
    const auto found = positions.find(pattern);
    if (found == positions.end() || counts[pattern] < kFewestFolded ||
        (!is_loop && found->second + 1 != groups.size())) {
      positions[pattern] = groups.size();
      groups.emplace_back();
    }
    groups[positions[pattern]].push_back(std::move(blocks[index]));
  }
  return groups;
}

/// Returns the row that stands for all blocks of the group but the first.
PlanRow repetition_row(const std::string& parent, const std::vector<RowBlock>& group) {
  const RowBlock& first = group.front();
  const std::string pattern = pattern_of_block(first, false);
  const bool is_exact = std::ranges::all_of(group, [&pattern](const RowBlock& block) {
    return pattern_of_block(block, false) == pattern;
  });
  const std::string_view caveat = is_exact ? "" : ", with other numbers";
  PlanRow row{.step = parent, .label = "repeat"};
  if (first.name.empty()) {
    row.text = fmt::format("{} more times{}", group.size() - 1, caveat);
    row.note = is_exact ? "" : "the last: " + one_line(group.back().rows.front().text);
    return row;
  }
  std::vector<std::string_view> names;
  for (std::size_t index = 1; index < group.size(); ++index) {
    if (index < kMostFoldedNames || index + 1 == group.size()) {
      names.emplace_back(group[index].name);
    } else if (index == kMostFoldedNames) {
      names.emplace_back("…");
    }
  }
  row.step = join_path(parent, first.name);
  row.text = fmt::format("for {} more{}: {}", group.size() - 1, caveat, fmt::join(names, ", "));
  return row;
}

void fold_rows_below(const std::string& parent, std::vector<PlanRow> rows,
                     const std::set<std::string_view>& loops, std::vector<PlanRow>& out) {
  std::vector<RowBlock> blocks = blocks_below(parent, std::move(rows));
  const bool is_loop = loops.contains(parent);
  for (const std::vector<RowBlock>& group : repetitions_of(std::move(blocks), is_loop)) {
    for (const RowBlock& block : group) {
      if (block.name.empty()) {
        out.push_back(block.rows.front());
      } else {
        fold_rows_below(join_path(parent, block.name), block.rows, loops, out);
      }
      if (group.size() >= kFewestFolded) {
        out.push_back(repetition_row(parent, group));
        break;
      }
    }
  }
}

}  // namespace

std::vector<PlanRow> folded_rows(std::vector<PlanRow> rows, const std::vector<PlanStep>& steps) {
  std::set<std::string_view> loops;
  for (const PlanStep& step : steps) {
    if (step.kind == Kind::item) {
      loops.insert(parent_path(step.path));
    }
  }
  std::vector<PlanRow> out;
  fold_rows_below("", std::move(rows), loops, out);
  return out;
}

}  // namespace runbook
