#include "modules/kubectl/previewed_objects.h"

#include <set>
#include <string>

#include "engine/module/planned_objects.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// The Namespaces and CRDs that the plan deletes, by planned_name().
struct DeletedParents {
  std::set<std::string> names;
};

/// It omits the namespace, which kubectl does not always report.
std::string planned_name(const Json& outcome) {
  return string_field(outcome, "kind") + "/" + string_field(outcome, "name");
}

bool may_contain(const std::string& parent, const Json& outcome) {
  if (parent.starts_with("namespace/")) {
    const std::string& space = string_field(outcome, "namespace");
    return space.empty() || parent == "namespace/" + space;
  }
  const std::string& kind = string_field(outcome, "kind");
  const std::size_t group = kind.find('.');
  return group != std::string::npos && parent.ends_with(kind.substr(group));
}

}  // namespace

void name_object(Call& call, const Json& object) {
  name_outcome(call, identity_of(object));
}

void name_outcome(Call& call, const Json& outcome) {
  name_planned_object(call, planned_name(outcome));
  for (const std::string& parent : call.host().of_session<DeletedParents>().names) {
    if (may_contain(parent, outcome)) {
      name_planned_object(call, parent);
    }
  }
}

void name_deletion(Call& call, const Json& outcome) {
  name_outcome(call, outcome);
  const std::string& kind = string_field(outcome, "kind");
  if (kind == "namespace" || kind.starts_with("customresourcedefinition.")) {
    call.host().of_session<DeletedParents>().names.insert(planned_name(outcome));
  }
}

bool is_rejected_by_object(const Error& error) {
  if (error.code == Code::kubernetes_conflict) {
    return !error.transient;
  }
  return error.code == Code::kubernetes_invalid &&
         (error.message.find("immutable") != std::string::npos ||
          error.message.find("Forbidden: updates to") != std::string::npos);
}

void throw_rejection(Call& call, const Error& error) {
  if (is_rejected_by_object(error)) {
    reject_planned_objects(call, error);
  }
  throw error;
}

}  // namespace runbook::kubectl
