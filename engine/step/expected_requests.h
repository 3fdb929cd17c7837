#pragma once
// What the current recipe requests when it is evaluated to its end without I/O. A branch on a
// result that the run does not have yet is a guess.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/records/change_options.h"

namespace runbook {

/// A step, item, group, loop or call of a recipe.
struct ExpectedRequest {
  std::string path{};
  std::string renamed_from{};  ///< as in StepRequest
  std::int64_t body = 0;       ///< likewise
  bool is_scope = false;       ///< a group, a loop or a loaded call
  bool is_in_item = false;
  bool has_literal_name = false;  ///< its name is not computed
  bool is_unloaded_call = false;  ///< a recipe that the run has not called, whose steps are unknown
  Json question =
      Json::value_t::null;  ///< the `text` and `show` of a question, if they are certain
  ChangeOptions options{};
};

/// Evaluates the recipe. `wanted` has the paths whose enclosing steps must be entered.
using LookAhead = std::function<std::vector<ExpectedRequest>(const std::set<std::string>& wanted)>;

/// Positions are indexes of all().
class ExpectedRequests {
 public:
  /// Is empty if `look_ahead` is.
  ExpectedRequests(const LookAhead& look_ahead, const std::set<std::string>& wanted);

  const std::vector<ExpectedRequest>& all() const { return requests_; }
  /// Returns null if the path is not requested.
  const ExpectedRequest* find(std::string_view path) const;
  /// Returns the position of the path, or of an unloaded call above it.
  std::optional<std::size_t> position(std::string_view path) const;
  /// Returns the position of the path, or of the nearest one above it.
  std::optional<std::size_t> nearest_position(std::string_view path) const;
  /// Returns the position of the request whose renamed_from names the path, or one above it.
  std::optional<std::size_t> renamed_position(std::string_view path) const;
  /// Returns the path after that rename, or else as it is.
  std::string renamed(std::string_view path) const;

 private:
  using Positions = std::map<std::string, std::size_t, std::less<>>;

  std::vector<ExpectedRequest> requests_;
  Positions positions_;
  Positions former_paths_;
};

}  // namespace runbook
