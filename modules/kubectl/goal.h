#pragma once
// What a wait is for, and how far all objects together are. Asks nobody: what kubectl printed goes
// in.

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "modules/kubectl/progress.h"

namespace runbook::kubectl {

/// A jsonpath of kubectl that all objects must have, with this value if there is one.
struct JsonPath {
  std::string expression;
  std::optional<std::string> value;
};

/// The goal of a wait: what objects are to become.
struct Goal {
  std::string aim;                 ///< after "waited 5m for": "deployment/web to be Available"
  std::string kind;                ///< "deployment"
  std::vector<std::string> words;  ///< of kubectl get: { "deployment/web" }
  bool is_absence = false;
  bool is_start = false;           ///< a container is to run, so the pods of a Service count too
  std::optional<JsonPath> path{};  ///< judge() then needs its result in the `value` of each object
  std::function<Progress(const Json& object)> look{};  ///< unless is_absence or path
  /// Throws if someone else has replaced the object. It is not called if absence is wanted.
  std::function<void(const Json& object)> check{};
};

/// The progress of all objects of a goal.
struct GoalProgress {
  Json objects = Json::array();  ///< without those being deleted; none if absence is wanted
  Progress progress;             ///< of all together; its `value` means nothing
  /// An object that is not as wanted, rather one that never will be. Null if there is none, and
  /// always if absence is wanted.
  Json missing;
};

/// The judge of one goal, who is shown its objects again and again. REQUIRES: the goal outlives it.
class GoalJudge {
 public:
  explicit GoalJudge(const Goal& goal) : goal_(goal) {}
  /// Returns how far a list of objects is. Those that are being deleted do not count, and without
  /// any the goal is not reached. If absence is wanted, only the objects of the first call count,
  /// since what keeps pods makes new ones, even of the same name. Throws as Goal::look.
  GoalProgress judge(Json objects);
  /// Returns whether this object keeps the goal from being reached. Throws as Goal::look.
  /// REQUIRES: judge() was called before.
  bool is_awaited(const Json& object) const;

 private:
  /// Does so if absence is wanted.
  GoalProgress judge_absence(Json objects);
  /// Returns how far one object is.
  Progress of_object(const Json& object) const;

  const Goal& goal_;
  std::optional<std::set<std::string>> leaving_;  ///< uids
};

}  // namespace runbook::kubectl
