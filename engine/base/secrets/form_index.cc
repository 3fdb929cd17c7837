#include "engine/base/secrets/form_index.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace runbook {

void FormIndex::add(const std::string& form, std::uint32_t id) {
  const auto [entry, is_new] = forms_.emplace(form, id);
  if (is_new) {
    order_.emplace_back(entry);
    form_bytes_ += form.size();
  }
}

void FormIndex::rebuild_from(std::size_t level) {
  const std::size_t first = level < levels_.size() ? levels_[level].first : built_;
  FormSearch search(blanks_);
  for (std::size_t i = first; i < order_.size(); ++i) {
    search.add(order_[i]->first, order_[i]->second);
  }
  search.build();
  levels_.erase(levels_.begin() + static_cast<std::ptrdiff_t>(level), levels_.end());
  levels_.push_back({first, std::move(search)});
  built_ = order_.size();
}

void FormIndex::update() {
  if (built_ == order_.size()) {
    return;
  }
  std::size_t level = levels_.size();
  std::size_t first = built_;
  while (level > 0) {
    const std::size_t before = levels_[level - 1].first;
    if (std::bit_width(first - before) > std::bit_width(order_.size() - first)) {
      break;
    }
    first = before;
    --level;
  }
  rebuild_from(level);
}

void FormIndex::find(std::string_view text, std::vector<FormSearch::Match>& matches) {
  update();
  // Merge all levels once the repeated searches have cost about as much as one build.
  constexpr std::size_t kSearchesPerBuild = 64;
  if (levels_.size() > 1) {
    extra_bytes_ += text.size() * (levels_.size() - 1);
    if (extra_bytes_ > form_bytes_ * kSearchesPerBuild) {
      rebuild_from(0);
      extra_bytes_ = 0;
    }
  }
  for (const Level& level : levels_) {
    level.search.find(text, matches);
  }
}

FormSearch::Open FormIndex::open(std::string_view text) {
  update();
  FormSearch::Open longest{text.size(), text.size()};
  for (const Level& level : levels_) {
    const FormSearch::Open found = level.search.open(text);
    longest.begin = std::min(longest.begin, found.begin);
    longest.held = std::min(longest.held, found.held);
  }
  return longest;
}

}  // namespace runbook
