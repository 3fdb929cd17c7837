#pragma once
// A growing set of secret forms. A FormSearch cannot be extended once it is built, so the forms are
// kept in several of doubling size: adding n forms builds each of them about log n times.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/secrets/form_search.h"

namespace runbook {

class FormIndex {
 public:
  explicit FormIndex(FormSearch::Blanks blanks) : blanks_(blanks) {}
  FormIndex(const FormIndex&) = delete;
  FormIndex& operator=(const FormIndex&) = delete;

  /// Adds a form that find() reports as `id`. A form that was added before keeps its first id.
  /// REQUIRES: it has at least FormSearch::kShortestForm bytes.
  void add(const std::string& form, std::uint32_t id);
  /// Appends the matches in the text to `matches`, in no particular order.
  void find(std::string_view text, std::vector<FormSearch::Match>& matches);
  /// Returns the longest end of the text that may be the beginning of a form.
  FormSearch::Open open(std::string_view text);

 private:
  using Forms = std::map<std::string, std::uint32_t>;
  struct Level {
    std::size_t first = 0;  ///< index in order_; the level ends where the next begins
    FormSearch search;
  };
  /// Makes the forms searchable that were added since the last search.
  void update();
  /// Replaces the levels from `level` on by one that also has the newly added forms.
  void rebuild_from(std::size_t level);

  FormSearch::Blanks blanks_;
  Forms forms_;
  std::vector<Forms::const_iterator> order_;  ///< as added
  std::vector<Level> levels_;                 ///< largest first
  std::size_t built_ = 0;                     ///< number of forms in levels_
  std::size_t form_bytes_ = 0;
  std::size_t extra_bytes_ = 0;  ///< searched more than once because there are several levels
};

}  // namespace runbook
