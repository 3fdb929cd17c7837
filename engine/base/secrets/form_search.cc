#include "engine/base/secrets/form_search.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "engine/base/error.h"
#include "engine/base/secrets/secret_forms.h"

namespace runbook {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr std::size_t kGram = 4;
/// More blanks than that between two characters, and they do not belong together.
constexpr std::size_t kWidestGap = 80;

constexpr std::array<bool, 256> kSkipped = [] {
  std::array<bool, 256> skipped{};
  for (const char c : kBetweenBytes) {
    skipped[static_cast<unsigned char>(c)] = true;
  }
  return skipped;
}();

std::uint32_t packed(const char* four) {
  std::uint32_t value = 0;
  std::memcpy(&value, four, kGram);
  return value;
}

}  // namespace

bool FormSearch::is_skipped(char c) const {
  return is_loose_ && kSkipped[static_cast<unsigned char>(c)];
}

void FormSearch::add(std::string_view form, std::uint32_t id) {
  RB_CHECK(form.size() >= kShortestForm);
  patterns_.add(form, id);
  shortest_ = shortest_ == 0 ? form.size() : std::min(shortest_, form.size());
  for (std::size_t at = 0; at + kGram <= form.size(); ++at) {
    found_grams_.push_back(packed(form.data() + at));
  }
}

void FormSearch::build() {
  patterns_.build();
  constexpr std::size_t kBitsForEach = 32;  // so that few others share them
  constexpr std::size_t kWord = 64;
  const std::size_t bits = std::bit_ceil(std::max(found_grams_.size(), kWord) * kBitsForEach);
  grams_.assign(std::min(bits, std::size_t{1} << 23) / kWord, 0);
  for (const std::uint32_t gram : found_grams_) {
    const std::uint32_t slot = slot_of(gram);
    grams_[slot / kWord] |= std::uint64_t{1} << slot % kWord;
  }
  found_grams_.clear();
  found_grams_.shrink_to_fit();
}

std::uint32_t FormSearch::slot_of(std::uint32_t gram) const {
  constexpr std::uint32_t kSpread = 0x9E3779B1;  // Knuth's multiplicative hash
  return (gram * kSpread >> 9U) & static_cast<std::uint32_t>(grams_.size() * 64 - 1);
}

bool FormSearch::may_hold(std::uint32_t gram) const {
  const std::uint32_t slot = slot_of(gram);
  return (grams_[slot / 64] >> slot % 64 & 1U) != 0;
}

FormSearch::Gram FormSearch::gram(std::string_view text, std::size_t at) const {
  if (at + kGram <= text.size()) {
    const char* here = text.data() + at;
    if (!(is_skipped(here[0]) || is_skipped(here[1]) || is_skipped(here[2]) ||
          is_skipped(here[3]))) {
      return {packed(here), at + kGram};
    }
  }
  char four[kGram];
  std::size_t count = 0;
  for (; at < text.size() && count < kGram; ++at) {
    four[count] = text[at];
    count += is_skipped(text[at]) ? 0U : 1U;
  }
  return count < kGram ? Gram{0, kNowhere} : Gram{packed(four), at};
}

std::size_t FormSearch::four_before(std::string_view text, std::size_t at) const {
  for (std::size_t count = 0; at > 0;) {
    --at;
    count += is_skipped(text[at]) ? 0U : 1U;
    if (count == kGram) {
      return at;
    }
  }
  return kNowhere;
}

// A form that holds the character at `at` begins at the result or later: each four characters in it
// are four of its own.
std::size_t FormSearch::first_of_chain(std::string_view text, std::size_t at) const {
  for (;;) {
    const std::size_t before = four_before(text, at);
    if (before == kNowhere) {
      return 0;
    }
    if (!may_hold(gram(text, before).value)) {
      return before + 1;
    }
    at = before;
  }
}

template <typename Found>
void FormSearch::compare(std::string_view text, std::size_t begin, std::size_t end,
                         Found found) const {
  thread_local Positions positions;  // lines are short, and many
  positions.clear();
  PatternSet::State state = PatternSet::kStart;
  for (std::size_t at = begin; at < end; ++at) {
    if (is_skipped(text[at])) {
      continue;
    }
    if (!positions.empty() && at - positions.back() > kWidestGap) {
      state = PatternSet::kStart;
    }
    state = patterns_.next(state, text[at]);
    positions.push_back(at);
    found(state, positions);
  }
}

// Where the last `length` of the positions begin, without those few that stand before a line end.
std::size_t FormSearch::hidden_from(std::string_view text, const Positions& positions,
                                    std::size_t length) const {
  const std::size_t first = positions.size() - length;
  std::size_t begin = positions[first];
  if (!is_loose_) {
    return begin;  // a line end in it is the secret's own
  }
  for (std::size_t count = 1; count < std::min(length, kFewest); ++count) {
    const std::size_t before = positions[first + count - 1];
    const std::size_t next = positions[first + count];
    if (text.substr(before, next - before).find('\n') != kNowhere) {
      begin = next;
    }
  }
  return begin;
}

void FormSearch::find(std::string_view text, std::vector<Match>& matches) const {
  if (shortest_ == 0) {
    return;
  }
  const std::size_t stride = shortest_ - kGram + 1;
  std::size_t floor = 0;  // what begins before it was found
  for (std::size_t at = stride - 1; at + kGram <= text.size();) {
    Gram here{packed(text.data() + at), at + kGram};
    if (is_loose_) {
      here = gram(text, at);
    }
    if (here.end == kNowhere) {
      return;
    }
    if (!may_hold(here.value)) {
      at += stride;
      continue;
    }
    const std::size_t begin = std::max(floor, first_of_chain(text, at));
    std::size_t last = at;  // where the four characters begin that no form has
    while (here.end != kNowhere && may_hold(here.value)) {
      last = here.end;
      here = gram(text, last);
    }
    const std::size_t end = here.end == kNowhere ? text.size() : here.end - 1;
    compare(text, begin, end, [&](PatternSet::State state, const Positions& positions) {
      const PatternSet::Match match = patterns_.longest(state);
      if (match.length > 0) {
        matches.push_back({hidden_from(text, positions, match.length), positions.back() + 1,
                           match.id, match.length, positions[positions.size() - match.length]});
      }
    });
    floor = last;
    at += (last - at) / stride * stride + stride;
  }
}

FormSearch::Open FormSearch::open(std::string_view text) const {
  Open result{text.size(), text.size()};
  std::size_t begin = text.size();  // of what may belong to a form
  const std::size_t last_four = four_before(text, begin);
  if (shortest_ == 0) {
    return result;
  }
  if (last_four == kNowhere) {
    begin = 0;
  } else {
    begin = may_hold(gram(text, last_four).value) ? first_of_chain(text, last_four) : last_four + 1;
  }
  compare(text, begin, text.size(), [&](PatternSet::State state, const Positions& positions) {
    const std::size_t length = patterns_.depth(state);
    const std::size_t rest = text.size() - positions.back() - 1;
    if (length == 0 || rest > kWidestGap) {
      result = {text.size(), text.size()};
      return;
    }
    result.begin = positions[positions.size() - length];
    const bool is_shown =
        is_loose_ && length < kFewest && text.substr(positions.back()).find('\n') != kNowhere;
    result.held = is_shown ? text.size() : hidden_from(text, positions, length);
  });
  return result;
}

}  // namespace runbook
