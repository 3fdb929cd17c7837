#pragma once
// A large table of strings, packed into one string. It is the result of a call until Lua receives
// it, so secrets are concealed in it, and its digest is compared, as for any other string.
//
// The column names come first, in sorted order, and then the cells of each row. Both delimiters are
// invalid in UTF-8. So no cell contains one, and a trace neither stores nor shows the string.

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

namespace runbook {

class PackedRows {
 public:
  static constexpr char kCellEnd = '\xF8';
  static constexpr char kHeaderEnd = '\xF9';

  /// `packed` must outlive this. REQUIRES: it has a column.
  explicit PackedRows(std::string_view packed) : rest_(packed) {
    while (rest_.front() != kHeaderEnd) {
      names_.push_back(next_cell());
    }
    rest_.remove_prefix(1);
  }

  const std::vector<std::string_view>& names() const { return names_; }
  bool at_end() const { return rest_.empty(); }
  /// REQUIRES: !at_end().
  std::string_view next_cell() {
    const std::string_view cell = rest_.substr(0, rest_.find(kCellEnd));
    rest_.remove_prefix(std::min(cell.size() + 1, rest_.size()));
    return cell;
  }

 private:
  std::string_view rest_;
  std::vector<std::string_view> names_;
};

}  // namespace runbook
