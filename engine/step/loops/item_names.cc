#include "engine/step/loops/item_names.h"

#include <fmt/core.h>

#include <boost/unordered/unordered_flat_map.hpp>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/normal_form.h"
#include "engine/step/loops/fan_out.h"

namespace runbook {

namespace {

[[noreturn]] void refuse_pair(std::string_view scope, std::string_view first,
                              std::string_view second) {
  refuse(Code::step_name_taken,
         first == second
             ? fmt::format("the name \"{}\" is used twice", join_path(scope, first))
             : fmt::format("\"{}\" contains the same item twice: as \"{}\" and as \"{}\"", scope,
                           first, second),
         "remove the duplicate from the list, or make the option key return a unique name for each "
         "item. If a finished step returned the list: runbook resume --rerun STEP");
}

}  // namespace

ItemNames::ItemNames(const RunState& state) {
  for (const StepState& step : state.steps) {
    const std::string_view segment = last_segment(step.path);
    std::string shared = step.kind == Kind::item ? shared_spelling(segment) : std::string(segment);
    if (shared != segment) {
      segments_.emplace(join_path(parent_path(step.path), shared), segment);
    }
  }
}

void ItemNames::settle(const RunState& state, std::string_view scope,
                       std::vector<FanOutItem>& items) {
  boost::unordered_flat_map<std::string, std::string_view> spellings(items.size());
  for (FanOutItem& item : items) {
    std::string& segment = item.step.segment;
    const auto [first, is_new] = spellings.emplace(shared_spelling(segment), segment);
    const bool are_two = first->second != segment && state.find_step(join_path(scope, segment)) &&
                         state.find_step(join_path(scope, first->second));
    if (!is_new && !are_two) {
      refuse_pair(scope, first->second, segment);
    }
  }
  for (FanOutItem& item : items) {
    settle(state, scope, item.step.segment);
  }
}

void ItemNames::settle(const RunState& state, std::string_view scope, std::string& segment) {
  const std::string shared = shared_spelling(segment);
  const bool has_no_other_spelling = shared == segment && segments_.empty();
  if (has_no_other_spelling || state.find_step(join_path(scope, segment)) != nullptr) {
    return;
  }
  if (state.find_step(join_path(scope, shared)) != nullptr) {
    segment = shared;
  } else if (shared != segment) {
    segment = segments_.emplace(join_path(scope, shared), segment).first->second;
  } else if (const auto found = segments_.find(join_path(scope, shared));
             found != segments_.end()) {
    segment = found->second;
  }
}

}  // namespace runbook
