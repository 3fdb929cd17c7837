#pragma once
// Lets a preview name the objects that its call touches. The engine then knows which skipped
// changes can affect a later call.

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/module/module.h"
#include "engine/step/object_change.h"

namespace runbook {

/// What a running preview has reported.
struct PreviewedObjects {
  std::set<std::string> names{};
  bool is_rejected = false;
  std::vector<ObjectChange> changes{};
};
using ObjectsByPreview = std::map<const Call*, PreviewedObjects>;

/// Names an object that the previewed call may change. A preview names all its objects or none. If
/// an earlier skipped change named one of them, the verdict "unchanged" becomes "unknown".
inline void name_planned_object(Call& call, std::string name) {
  call.host().of_session<ObjectsByPreview>()[&call].names.insert(std::move(name));
}

/// Reports that the previewed call would create, delete or replace an object. A plan lists
/// deletions and replacements first, and shows created and deleted objects without their content.
inline void report_object_change(Call& call, ObjectChange::Action action, std::string name) {
  call.host().of_session<ObjectsByPreview>()[&call].changes.push_back({action, std::move(name)});
}

/// Throws an error that only a change to one of the named objects could cure. It fails the plan if
/// all earlier changes were simulated or named other objects.
[[noreturn]] inline void reject_planned_objects(Call& call, const Error& error) {
  call.host().of_session<ObjectsByPreview>()[&call].is_rejected = true;
  throw error;
}

}  // namespace runbook
