#pragma once
// Limits the memory of parsed data, which can be a hundred times the size of its text.

#include <cstddef>
#include <limits>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

inline constexpr std::size_t kNoParseLimit = std::numeric_limits<std::size_t>::max();

/// Throws Error(out_of_memory) for the input `what`.
[[noreturn]] void refuse_parsed_size(std::string_view what, std::size_t limit);

/// While it exists, the parsers on this thread charge their allocations to it, and throw
/// Error(out_of_memory) when they exceed its limit. Without one, the static functions do nothing.
/// REQUIRES: a coroutine does not suspend while it has one.
class ParseBudget {
 public:
  /// `what` names the input in the error, and must outlive this.
  ParseBudget(std::size_t limit, std::string_view what);
  ~ParseBudget();
  ParseBudget(const ParseBudget&) = delete;
  ParseBudget& operator=(const ParseBudget&) = delete;

  static void charge(std::size_t bytes);
  /// Charges a value of a tree, without its items.
  static void charge_value(const Json& value);
  /// Charges an entry of an object, without its value.
  static void charge_key(std::string_view key);
  /// Charges memory that the parser releases when it produces its next value.
  static void charge_lookahead(std::size_t bytes);
  /// Appends a charged value. The list does not reserve more items than the budget can still hold.
  static Json& append(Json& list, Json value);

 private:
  void check() const;

  ParseBudget* outer_;
  std::size_t limit_;
  std::string_view what_;
  std::size_t used_ = 0;
  std::size_t lookahead_ = 0;
};

}  // namespace runbook
