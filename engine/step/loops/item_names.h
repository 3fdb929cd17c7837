#pragma once
// The names of the items of each and parallel. One name may be spelled in several ways, and stays
// the same item (engine/base/text/normal_form.h).

#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

struct FanOutItem;

class ItemNames {
 public:
  /// Learns the items that the run has recorded.
  explicit ItemNames(const RunState& state);

  /// Gives each item the spelling that the record has of it. `scope` is the path above the items.
  /// Throws Error(step_name_taken) if two of them are one item, unless the record has both.
  void settle(const RunState& state, std::string_view scope, std::vector<FanOutItem>& items);

 private:
  void settle(const RunState& state, std::string_view scope, std::string& segment);

  /// The spelling that came first, by the path that all spellings share. Where both are equal there
  /// is no entry.
  std::unordered_map<std::string, std::string> segments_;
};

}  // namespace runbook
