#include "engine/base/formats/csv.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/base/text/utf8.h"

namespace runbook {

namespace {

constexpr std::string_view kSeparators = ",;\t|";

struct Row {
  std::size_t line = 1;
  std::vector<std::string> cells;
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
      : text_(text), what_(what), cell_ends_(std::string(separators) + '\n') {}

  /// Returns the next row that is not empty. At the end, the row has no cells.
  Row next() {
    while (at_ < text_.size()) {
      Row row{.line = line_};
      do {
        row.cells.push_back(cell());
      } while (at_ < text_.size() && text_[at_++] != '\n');
      ++line_;
      if (!std::ranges::all_of(row.cells, &std::string::empty)) {
        return row;
      }
    }
    return {};
  }

 private:
  std::size_t cell_end() const {
    return std::min(text_.find_first_of(cell_ends_, at_), text_.size());
  }

  std::string cell() {
    const std::size_t end = cell_end();
    const std::string_view plain = trimmed(text_.substr(at_, end - at_));
    if (!plain.starts_with('"')) {
      at_ = end;
      return std::string(plain);
    }
    at_ = text_.find('"', at_) + 1;
    return quoted_cell();
  }

  /// Behind its first quote. A quote is written as two.
  std::string quoted_cell() {
    const std::size_t begun = line_;
    std::string value;
    for (; at_ < text_.size(); ++at_) {
      if (text_[at_] == '"' && text_.substr(at_ + 1, 1) != "\"") {
        const std::size_t end = cell_end();
        if (!trimmed(text_.substr(at_ + 1, end - at_ - 1)).empty()) {
          refuse_row(what_, line_, "unexpected text after a closing quote");
        }
        at_ = end;
        return value;
      }
      at_ += text_[at_] == '"' ? 1U : 0U;
      line_ += text_[at_] == '\n' ? 1U : 0U;
      value += text_[at_];
    }
    refuse_row(what_, begun, "a quote is not closed");
  }

  std::string_view text_;
  std::string_view what_;
  std::string cell_ends_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
};

/// How a file reads with certain separators.
struct Layout {
  std::string_view separators;
  std::size_t columns = 0;
  std::optional<Error> problem{};  ///< of the first row that does not fit the header
};

Layout layout_with(std::string_view text, std::string_view what, std::string_view separators) {
  Layout layout{separators};
  Rows rows(text, what, separators);
  try {
    layout.columns = rows.next().cells.size();
    for (Row row = rows.next(); !row.cells.empty(); row = rows.next()) {
      if (row.cells.size() != layout.columns) {
        refuse_row(what, row.line,
                   fmt::format("the row has {} cell{}, but the header has {}", row.cells.size(),
                               row.cells.size() == 1 ? "" : "s", layout.columns),
                   "the first row must name all columns, and every row needs one cell for each. "
                   "Quote a cell that contains the separator, or set the option separator");
      }
    }
  } catch (const Error& error) {
    layout.problem = error;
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
  const std::string& first = names.cells.front();
  if (first.size() > 1 && (first.starts_with('#') || first.starts_with('<'))) {
    refuse_row(what, names.line, "expected a header, but found a comment or markup", hint);
  }
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (is_numeric_cell(names.cells[i]) || is_network_address(names.cells[i])) {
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
    const Layout layout = layout_with(text, what, kSeparators.substr(i, 1));
    if (layout.columns < 2) {
      continue;
    }
    if (!layout.problem && fitting) {
      // Report a missing header first: the hint below names `separator`, which skips that check.
      for (const std::string_view separators : {fitting->separators, layout.separators}) {
        check_is_header(Rows(text, what, separators).next(), what);
      }
      refuse(Code::encoding_invalid,
             fmt::format("{}: the separator could be {:?} or {:?}", what, fitting->separators,
                         layout.separators),
             fmt::format("set the option separator, as in separator = {:?}", layout.separators));
    }
    if (!layout.problem) {
      fitting = layout;
    } else if (!widest || layout.columns > widest->columns) {
      widest = layout;
    }
  }
  if (fitting) {
    return *fitting;
  }
  return widest ? *widest : layout_with(text, what, kSeparators);
}

void check_names(const Row& names, std::string_view what) {
  if (names.cells.size() == 1 && names.cells[0].find_first_of(kSeparators) != std::string::npos) {
    refuse_row(what, names.line, "the header is a single cell that contains a separator",
               "correct the option separator, or remove the quotes around the row");
  }
  for (auto name = names.cells.begin(); name != names.cells.end(); ++name) {
    if (!name->empty() && std::find(names.cells.begin(), name, *name) != name) {
      refuse_row(what, names.line, fmt::format("two columns are named {}", *name));
    }
  }
}

/// Joined files can have a byte-order mark before each header.
bool repeats_header(const Row& row, const Row& names) {
  return without_byte_order_mark(row.cells[0]) == names.cells[0] &&
         std::equal(row.cells.begin() + 1, row.cells.end(), names.cells.begin() + 1);
}

Json row_as_object(Row row, const Row& names, std::string_view what) {
  if (repeats_header(row, names)) {
    refuse_row(what, row.line, "the header is repeated", "remove this row");
  }
  if (row.cells[0].starts_with("<<<<<<< ")) {
    refuse_row(what, row.line, "found a merge conflict marker", "resolve the conflict");
  }
  Json entry = Json::object();
  ParseBudget::charge_value(entry);
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (!names.cells[i].empty()) {
      ParseBudget::charge_key(names.cells[i]);
      ParseBudget::charge_value(entry[names.cells[i]] = std::move(row.cells[i]));
    } else if (!row.cells[i].empty()) {
      refuse_row(what, row.line, fmt::format("column {} has a value, but no name", i + 1),
                 "the first row must contain the column names: remove any lines above it");
    }
  }
  return entry;
}

}  // namespace

Json parse_csv(std::string_view text, std::string_view what, char separator) {
  const char stated = stated_separator(text);
  const char known = separator != '\0' ? separator : stated;
  const Layout layout =
      known != '\0' ? layout_with(text, what, {&known, 1}) : detect_layout(text, what);
  Rows rows(text, what, layout.separators);
  const Row names = rows.next();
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
  Json table = Json::array();
  for (Row row = rows.next(); !row.cells.empty(); row = rows.next()) {
    table.push_back(row_as_object(std::move(row), names, what));
  }
  return table;
}

}  // namespace runbook
