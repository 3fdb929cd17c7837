#include "engine/base/formats/csv.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/formats/packed_rows.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::string_view kSeparators = ",;\t|";
/// A trace keeps only the digest of a result above this size, which counts 32 bytes per value. So
/// packing such a table does not change what a resume can show or reuse.
constexpr std::size_t kLargestUnpacked = std::size_t{4} << 20;
constexpr std::size_t kBytesPerTracedValue = 32;

struct Row {
  std::size_t line = 1;
  std::vector<std::string_view> cells;  ///< in the text, or in `unescaped`
  std::deque<std::string> unescaped;
};

[[noreturn]] void refuse_row(std::string_view what, std::size_t line, std::string problem,
                             std::string hint = {}) {
  refuse(Code::encoding_invalid, fmt::format("{}:{}: {}", what, line, problem), std::move(hint),
         {{"line", line}});
}

/// Takes "sep=;" off the text. Its line end stays, so that lines keep their numbers.
char stated_separator(std::string_view& text) {
  const bool stated = text.size() > 4 && text.starts_with("sep=") && text.find('\n') == 5;
  const char separator = stated ? text[4] : '\0';
  text.remove_prefix(stated ? 5 : 0);
  return separator;
}

class Rows {
 public:
  /// Each character of `separators` ends a cell.
  Rows(std::string_view text, std::string_view what, std::string_view separators)
      : text_(text), what_(what) {
    ends_cell_['\n'] = true;
    for (const char separator : separators) {
      ends_cell_[static_cast<unsigned char>(separator)] = true;
    }
  }

  /// Reads the next row that is not empty. At the end, returns false, and the row has no cells.
  bool next(Row& row) {
    while (at_ < text_.size()) {
      row.line = line_;
      row.cells.clear();
      row.unescaped.clear();
      do {
        if (row.cells.size() == row.cells.capacity()) {
          ParseBudget::charge(2 * row.cells.size() * sizeof(std::string_view));
        }
        row.cells.push_back(cell(row));
      } while (at_ < text_.size() && text_[at_++] != '\n');
      ++line_;
      if (std::ranges::any_of(row.cells, [](std::string_view cell) { return !cell.empty(); })) {
        return true;
      }
    }
    row.cells.clear();
    return false;
  }

  Row header() {
    Row names;
    next(names);
    return names;
  }

 private:
  std::size_t cell_end() const {
    std::size_t end = at_;
    while (end < text_.size() && !ends_cell_[static_cast<unsigned char>(text_[end])]) {
      ++end;
    }
    return end;
  }

  std::string_view cell(Row& row) {
    const std::size_t end = cell_end();
    std::string_view plain = text_.substr(at_, end - at_);
    if (!plain.empty() && (plain.front() <= ' ' || plain.back() <= ' ')) {
      plain = trimmed(plain);
    }
    if (!plain.starts_with('"')) {
      at_ = end;
      return plain;
    }
    at_ = text_.find('"', at_) + 1;
    return quoted_cell(row);
  }

  /// Behind its first quote. A quote is written as two.
  std::string_view quoted_cell(Row& row) {
    const std::size_t begin = at_;
    bool has_quotes = false;
    while ((at_ = text_.find('"', at_)) < text_.size() && text_.substr(at_ + 1, 1) == "\"") {
      has_quotes = true;
      at_ += 2;
    }
    if (at_ == std::string_view::npos) {
      refuse_row(what_, line_, "a quote is not closed");
    }
    const std::string_view written = text_.substr(begin, at_ - begin);
    line_ += static_cast<std::size_t>(std::ranges::count(written, '\n'));
    const std::size_t end = cell_end();
    if (!trimmed(text_.substr(at_ + 1, end - at_ - 1)).empty()) {
      refuse_row(what_, line_, "unexpected text after a closing quote");
    }
    at_ = end;
    if (!has_quotes) {
      return written;
    }
    std::string& value = row.unescaped.emplace_back();
    for (std::size_t i = 0; i < written.size(); i += written[i] == '"' ? 2U : 1U) {
      value += written[i];
    }
    return value;
  }

  std::string_view text_;
  std::string_view what_;
  std::array<bool, 256> ends_cell_{};
  std::size_t at_ = 0;
  std::size_t line_ = 1;
};

/// Joined files can have a byte-order mark before each header.
bool repeats_header(const Row& row, const Row& names) {
  return without_byte_order_mark(row.cells[0]) == names.cells[0] &&
         std::equal(row.cells.begin() + 1, row.cells.end(), names.cells.begin() + 1);
}

void check_content(const Row& row, const Row& names, std::string_view what) {
  if (repeats_header(row, names)) {
    refuse_row(what, row.line, "the header is repeated", "remove this row");
  }
  if (row.cells[0].starts_with("<<<<<<< ")) {
    refuse_row(what, row.line, "found a merge conflict marker", "resolve the conflict");
  }
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (names.cells[i].empty() && !row.cells[i].empty()) {
      refuse_row(what, row.line, fmt::format("column {} has a value, but no name", i + 1),
                 "the first row must contain the column names: remove any lines above it");
    }
  }
}

void check_width(const Row& row, const Row& names, std::string_view what) {
  if (row.cells.size() != names.cells.size()) {
    refuse_row(what, row.line,
               fmt::format("the row has {} cell{}, but the header has {}", row.cells.size(),
                           row.cells.size() == 1 ? "" : "s", names.cells.size()),
               "the first row must name all columns, and every row needs one cell for each. "
               "Quote a cell that contains the separator, or set the option separator");
  }
}

/// How a file reads with certain separators.
struct Layout {
  std::string_view separators;
  std::size_t columns = 0;
  std::optional<Error> problem{};          ///< of the first row that does not fit the header
  std::optional<Error> content_problem{};  ///< of check_content(); it says nothing about the fit
  std::string packed{};
  std::size_t values = 0;  ///< rows and cells
};

/// Returns the indexes of the named columns, sorted by name.
std::vector<std::size_t> named_columns(const Row& names) {
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (!names.cells[i].empty()) {
      columns.push_back(i);
    }
  }
  std::ranges::sort(columns, {}, [&names](std::size_t i) { return names.cells[i]; });
  return columns;
}

void pack_rows(Rows& rows, const Row& names, std::string_view what, Layout& layout) {
  const std::vector<std::size_t> columns = named_columns(names);
  const auto pack = [&](const Row& row) {
    for (const std::size_t column : columns) {
      layout.packed += row.cells[column];
      layout.packed += PackedRows::kCellEnd;
    }
  };
  pack(names);
  layout.packed += PackedRows::kHeaderEnd;
  for (Row row; rows.next(row);) {
    check_width(row, names, what);
    if (layout.content_problem) {
      continue;
    }
    try {
      check_content(row, names, what);
    } catch (const Error& error) {
      layout.content_problem = error;
    }
    pack(row);
    layout.values += 1 + columns.size();
  }
}

/// Reads only the header if that has fewer than `least_columns`.
Layout layout_with(std::string_view text, std::string_view what, std::string_view separators,
                   std::size_t least_columns = 1) {
  Layout layout{separators};
  Rows rows(text, what, separators);
  try {
    const Row names = rows.header();
    layout.columns = names.cells.size();
    if (layout.columns >= least_columns) {
      layout.packed.reserve(text.size() + 2);
      pack_rows(rows, names, what, layout);
    }
  } catch (const Error& error) {
    if (error.code == Code::out_of_memory) {
      throw;
    }
    layout.problem = error;
    std::string().swap(layout.packed);
  }
  return layout;
}

/// Also true of amounts, dates, IPv4 addresses and their ranges, and 0x followed by hex digits.
bool is_numeric_cell(std::string_view cell) {
  for (const std::string_view sign : {"$", "€", "£", "¥"}) {
    cell.remove_prefix(cell.starts_with(sign) ? sign.size() : 0);
    cell.remove_suffix(cell.ends_with(sign) ? sign.size() : 0);
  }
  const bool is_hex = cell.starts_with("0x");
  return cell.find_first_of("0123456789") != std::string_view::npos &&
         cell.find_first_not_of(is_hex ? "0123456789abcdefABCDEF" : "0123456789+-.,:/ ",
                                is_hex ? 2 : 0) == std::string_view::npos;
}

/// A URL, an email address, HOST:PORT, or an IPv6 address or range.
bool is_network_address(const std::string& cell) {
  const std::size_t colon = cell.rfind(':');
  const bool is_one_word = cell.find(' ') == std::string::npos;
  const bool has_port = colon != std::string::npos && is_numeric_cell(cell.substr(colon + 1));
  const bool is_email = cell.find('.', cell.find('@', 1)) != std::string::npos;
  in6_addr address{};
  return cell.find("://") != std::string::npos || (is_one_word && (has_port || is_email)) ||
         inet_pton(AF_INET6, cell.substr(0, cell.find('/')).c_str(), &address) == 1;
}

/// Messages do not quote the row, because it may contain a password.
void check_is_header(const Row& names, std::string_view what) {
  const std::string hint =
      "start the file with a row of column names, such as: host,port. If this row is the header, "
      "set the option separator";
  const std::string_view first = names.cells.front();
  if (first.size() > 1 && (first.starts_with('#') || first.starts_with('<'))) {
    refuse_row(what, names.line, "expected a header, but found a comment or markup", hint);
  }
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (is_numeric_cell(names.cells[i]) || is_network_address(std::string(names.cells[i]))) {
      refuse_row(what, names.line,
                 fmt::format("expected a header, but cell {} is a number or an address", i + 1),
                 hint);
    }
  }
}

/// Returns the only layout of several columns that fits. Without one, returns the layout that
/// explains the header best, which may be a single column.
Layout detect_layout(std::string_view text, std::string_view what) {
  std::optional<Layout> fitting;
  std::optional<Layout> widest;
  for (std::size_t i = 0; i < kSeparators.size(); ++i) {
    Layout layout = layout_with(text, what, kSeparators.substr(i, 1), 2);
    if (layout.columns < 2) {
      continue;
    }
    if (!layout.problem && fitting) {
      // Report a missing header first: the hint below names `separator`, which skips that check.
      for (const std::string_view separators : {fitting->separators, layout.separators}) {
        check_is_header(Rows(text, what, separators).header(), what);
      }
      refuse(Code::encoding_invalid,
             fmt::format("{}: the separator could be {:?} or {:?}", what, fitting->separators,
                         layout.separators),
             fmt::format("set the option separator, as in separator = {:?}", layout.separators));
    }
    if (!layout.problem) {
      fitting = std::move(layout);
    } else if (!widest || layout.columns > widest->columns) {
      widest = std::move(layout);
    }
  }
  if (fitting) {
    return std::move(*fitting);
  }
  return widest ? *widest : layout_with(text, what, kSeparators);
}

void check_names(const Row& names, std::string_view what) {
  if (names.cells.size() == 1 && names.cells[0].find_first_of(kSeparators) != std::string::npos) {
    refuse_row(what, names.line, "the header is a single cell that contains a separator",
               "correct the option separator, or remove the quotes around the row");
  }
  std::set<std::string_view> seen;
  for (const std::string_view name : names.cells) {
    ParseBudget::charge_key({});
    if (!name.empty() && !seen.insert(name).second) {
      refuse_row(what, names.line, fmt::format("two columns are named {}", name));
    }
  }
}

Json rows_as_tree(std::string_view packed) {
  Json table = Json::array();
  for (PackedRows rows(packed); !rows.at_end();) {
    Json& entry = table.emplace_back(Json::object());
    ParseBudget::charge_value(entry);
    for (const std::string_view name : rows.names()) {
      ParseBudget::charge_key(name);
      ParseBudget::charge_value(entry[std::string(name)] = rows.next_cell());
    }
  }
  return table;
}

}  // namespace

Json parse_csv(std::string_view text, std::string_view what, char separator, bool may_pack) {
  const char stated = stated_separator(text);
  const char known = separator != '\0' ? separator : stated;
  Layout layout = known != '\0' ? layout_with(text, what, {&known, 1}) : detect_layout(text, what);
  const Row names = Rows(text, what, layout.separators).header();
  if (names.cells.empty()) {
    refuse(Code::encoding_invalid, fmt::format("{} is empty", what),
           "check what wrote the file. A table without rows still needs its header");
  }
  if (separator == '\0') {
    check_is_header(names, what);
  }
  check_names(names, what);
  if (layout.problem) {
    throw Error(*layout.problem);
  }
  if (layout.content_problem) {
    throw Error(*layout.content_problem);
  }
  // Each delimiter in `packed` is already counted once.
  const std::size_t size = layout.values * (kBytesPerTracedValue - 1) + layout.packed.size() -
                           layout.packed.find(PackedRows::kHeaderEnd);
  if (may_pack && size > kLargestUnpacked) {
    return std::move(layout.packed);
  }
  return rows_as_tree(layout.packed);
}

}  // namespace runbook
