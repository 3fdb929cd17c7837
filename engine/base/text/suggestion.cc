#include "engine/base/text/suggestion.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/synonyms.h"

namespace runbook {

namespace {

/// Edits (insert, delete, replace, swap of neighbours) between two words; case costs nothing.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  std::vector<std::vector<std::size_t>> cost(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i) {
    for (std::size_t j = 0; j <= b.size(); ++j) {
      if (i == 0 || j == 0) {
        cost[i][j] = i + j;
        continue;
      }
      const std::size_t differs = lower(a[i - 1]) == lower(b[j - 1]) ? 0 : 1;
      cost[i][j] = std::min({cost[i - 1][j] + 1, cost[i][j - 1] + 1, cost[i - 1][j - 1] + differs});
      if (i > 1 && j > 1 && lower(a[i - 1]) == lower(b[j - 2]) &&
          lower(a[i - 2]) == lower(b[j - 1])) {
        cost[i][j] = std::min(cost[i][j], cost[i - 2][j - 2] + 1);
      }
    }
  }
  return cost[a.size()][b.size()];
}

}  // namespace

std::string_view closest_match(std::string_view word,
                               const std::vector<std::string_view>& candidates) {
  constexpr std::size_t kLongestWord = 100;  // beyond that nobody mistyped a name
  if (word.size() > kLongestWord) {
    return {};
  }
  std::string_view best;
  std::size_t best_distance = std::max<std::size_t>(1, word.size() / 3) + 1;
  for (const std::string_view candidate : candidates) {
    if (candidate.size() > kLongestWord) {
      continue;
    }
    const std::size_t distance = edit_distance(word, candidate);
    if (distance < best_distance && distance < candidate.size()) {
      best = candidate;
      best_distance = distance;
    }
  }
  return best;
}

std::string_view only_match(std::string_view word,
                            const std::vector<std::string_view>& candidates) {
  std::string_view found;
  for (const std::string_view candidate : candidates) {
    if (word.empty() || !candidate.starts_with(word)) {
      continue;
    }
    if (!found.empty() && candidate != found) {
      return {};
    }
    found = candidate;
  }
  return found;
}

std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& candidates) {
  std::string_view near = closest_match(word, candidates);
  if (near.empty()) {
    near = only_match(word, candidates);
  }
  return near.empty() ? "" : fmt::format("; did you mean {}?", shell_word(near));
}

std::string did_you_mean(std::string_view word, const std::vector<std::string>& candidates) {
  return did_you_mean(word, std::vector<std::string_view>(candidates.begin(), candidates.end()));
}

std::string did_you_mean_or_all(std::string_view word,
                                const std::vector<std::string_view>& candidates) {
  if (const std::string_view name = equivalent_name(word, candidates); !name.empty()) {
    return fmt::format("; did you mean {}?", name);
  }
  const std::string meant = did_you_mean(word, candidates);
  return !meant.empty() || candidates.empty()
             ? meant
             : fmt::format("; available: {}", fmt::join(candidates, ", "));
}

}  // namespace runbook
