#pragma once
// Snapshots of Lua values from several evaluations. They exist only in memory.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace runbook {

/// The text of a value that an unfinished step will supply. It may turn out to equal any other.
inline constexpr std::string_view kPendingValue = "rbpendingvalue";
/// The text of a value that needs I/O, such as the result of `setup`.
inline constexpr std::string_view kOpaqueValue = "rbopaquevalue";

/// By variable, as in EditedValues::names: "80 to 81", or nothing unless both values are scalars.
using ValueDifferences = std::map<std::string, std::string>;

class ValueGraph {
 public:
  using Id = std::size_t;
  /// A name is a variable, a suffix (".port", "[1]"), "*" for the parent's name, or "" if neither
  /// the part nor anything inside it is named. Names are not compared.
  using Parts = std::vector<std::pair<std::string, Id>>;

  /// `shape` identifies a function's code or a table's keys. That of a string starts with `"`, and
  /// that of another scalar with `=`.
  Id add(std::string shape, Parts parts);
  /// Returns the first few differences; none if the values are equal.
  ValueDifferences compare(Id before, Id after) const;

 private:
  using Node = std::pair<std::string, Parts>;
  struct NodeHash {
    std::size_t operator()(const Node& node) const;
  };
  struct Search {
    ValueDifferences found;
    std::set<std::pair<Id, Id>> visited;
  };
  void compare(Id before, Id after, const std::string& name, bool is_named, Search& search) const;

  std::unordered_map<Node, Id, NodeHash> ids_;
  std::vector<const Node*> nodes_;
};

}  // namespace runbook
