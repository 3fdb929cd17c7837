#include "modules/kubectl/goal.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

std::string named(const Json& object, const std::string& why) {
  return fmt::format("{}/{}: {}", kind_name_of(object), text_at(object, "/metadata/name"), why);
}

/// `words`: { "job/migrate" }, or a kind and a selector.
std::string none_yet(const std::vector<std::string>& words) {
  const std::string& object = words.front();
  const std::size_t slash = object.find('/');
  return slash == std::string::npos
             ? "no matching objects exist yet"
             : fmt::format("{} {} does not exist yet", object.substr(0, slash),
                           object.substr(slash + 1));
}

/// What keeps something that is being deleted from being gone.
std::string why_still_there(const Json& object) {
  if (text_at(object, "/metadata/deletionTimestamp").empty()) {
    return "its deletion has not been requested";
  }
  std::string text = "deletion is in progress";
  for (const char* pointer : {"/metadata/finalizers", "/spec/finalizers"}) {
    for (const Json& finalizer : at_path(object, pointer)) {
      text += fmt::format("; finalizer {}", finalizer.get<std::string>());
    }
  }
  for (const Json& condition : at_path(object, "/status/conditions")) {
    if (text_at(condition, "/status") == "True" && !text_at(condition, "/message").empty()) {
      text += "; " + one_line(text_at(condition, "/message"), 300);
    }
  }
  return text;
}

}  // namespace

GoalProgress GoalJudge::judge(Json objects) {
  if (goal_.is_absence) {
    return judge_absence(std::move(objects));
  }
  GoalProgress together;
  std::size_t there = 0;
  for (Json& object : objects) {
    if (!text_at(object, "/metadata/deletionTimestamp").empty()) {
      continue;
    }
    Progress progress = of_object(object);
    there += progress.is_done ? 1 : 0;
    if (!progress.is_done && (together.missing.is_null() || progress.is_over)) {
      together.missing = object;
      together.progress = std::move(progress);
    }
    together.objects.push_back(std::move(object));
  }
  const std::size_t all = together.objects.size();
  together.progress.is_done = all > 0 && there == all;
  if (all == 0) {
    together.progress.why = none_yet(goal_.words);
  } else if (all > 1 && there < all) {
    together.progress.why = fmt::format("{} of {} done; {}", there, all,
                                        named(together.missing, together.progress.why));
  }
  return together;
}

bool GoalJudge::is_awaited(const Json& object) const {
  if (goal_.is_absence) {
    return leaving_ && leaving_->contains(text_at(object, "/metadata/uid"));
  }
  return text_at(object, "/metadata/deletionTimestamp").empty() && !of_object(object).is_done;
}

GoalProgress GoalJudge::judge_absence(Json objects) {
  if (!leaving_) {
    leaving_.emplace();
    for (const Json& object : objects) {
      leaving_->insert(text_at(object, "/metadata/uid"));
    }
  }
  const auto still =
      std::ranges::find_if(objects, [this](const Json& object) { return is_awaited(object); });
  if (still == objects.end()) {
    return {.progress = {.is_done = true}};
  }
  return {.progress = {.why = named(*still, why_still_there(*still))}};
}

Progress GoalJudge::of_object(const Json& object) const {
  if (goal_.check) {
    goal_.check(object);
  }
  if (!goal_.path) {
    return goal_.look(object);
  }
  const std::string value = text_at(object, "/value");
  const bool is_there = goal_.path->value ? value == *goal_.path->value : !value.empty();
  return {.is_done = is_there,
          .why = fmt::format("{} is \"{}\"", goal_.path->expression, value),
          .value = value};
}

}  // namespace runbook::kubectl
