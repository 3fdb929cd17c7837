#pragma once
// Finds the forms of secrets in a text: a look at every few bytes tells where none can be, and only
// around the rest the patterns are compared.

#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/base/secrets/pattern_set.h"

namespace runbook {

class FormSearch {
 public:
  /// `loose`: a form is also found where blanks, line ends and colons stand between its characters,
  /// as tools print keys. Its forms hold none of these.
  enum class Blanks { exact, loose };
  explicit FormSearch(Blanks blanks) : is_loose_(blanks == Blanks::loose) {}

  /// Adds a form that find() reports as `id`. REQUIRES: it has at least kShortestForm bytes, and
  /// build() was not called.
  void add(std::string_view form, std::uint32_t id);
  /// Prepares the search. REQUIRES: called once, after the last add().
  void build();
  static constexpr std::size_t kShortestForm = 6;

  struct Match {
    std::size_t begin, end;
    std::uint32_t id;
    std::uint32_t length;  ///< of the form
    std::size_t first;     ///< where the form itself begins
  };
  /// Appends the matches to `matches`, in the order of their ends; of those with the same end, only
  /// the longest. Where a line ends after less than kFewest characters of a loose form, the match
  /// begins behind that line: they may be shown. REQUIRES: build(), as open() does.
  void find(std::string_view text, std::vector<Match>& matches) const;

  /// The longest end of a text that may be the beginning of a form.
  struct Open {
    std::size_t begin;  ///< the text's size if there is none
    std::size_t held;   ///< from here on it must wait for the rest; what comes before is shown
  };
  /// Returns that end of the text. If there is none, both places are the text's size.
  Open open(std::string_view text) const;

  /// So many characters of a form before the end of a line are no secret yet. Most lines end with
  /// the first character of some form, and are to be shown at once.
  static constexpr std::size_t kFewest = 4;

 private:
  using Positions = std::vector<std::size_t>;  ///< of the characters that count, in the text

  bool is_skipped(char c) const;  ///< it may stand between the characters of a loose form
  /// Four characters from `at` on; where the text ends before, `end` is npos.
  struct Gram {
    std::uint32_t value;
    std::size_t end;  ///< behind the last
  };
  Gram gram(std::string_view text, std::size_t at) const;
  /// Returns where the four characters before `at` begin, or npos if there are fewer.
  std::size_t four_before(std::string_view text, std::size_t at) const;
  bool may_hold(std::uint32_t gram) const;          ///< false: no form has these four characters
  std::uint32_t slot_of(std::uint32_t gram) const;  ///< their bit in grams_
  std::size_t first_of_chain(std::string_view text, std::size_t at) const;
  /// Compares from `begin` to `end`; calls `found(state, positions)` after each character.
  template <typename Found>
  void compare(std::string_view text, std::size_t begin, std::size_t end, Found found) const;
  std::size_t hidden_from(std::string_view text, const Positions& positions,
                          std::size_t length) const;

  bool is_loose_;
  PatternSet patterns_;
  std::vector<std::uint64_t> grams_;  ///< a bit for each four characters of a form
  std::vector<std::uint32_t> found_grams_;
  std::size_t shortest_ = 0;
};

}  // namespace runbook
