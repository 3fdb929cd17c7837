#include "modules/kubectl/revisions.h"

#include <algorithm>
#include <charconv>

#include "engine/base/numbers/hash.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// Empty values are written by some versions of the cluster, and left out by others.
void drop_nulls(Json& value) {
  for (auto member = value.begin(); value.is_object() && member != value.end();) {
    member = member->is_null() ? value.erase(member) : std::next(member);
  }
  if (value.is_structured()) {
    for (Json& member : value) {
      drop_nulls(member);
    }
  }
}

Revision revision_from(const Json& keeper) {
  const bool is_set = text_at(keeper, "/kind") == "ReplicaSet";
  const Json pod = at_path(keeper, is_set ? "/spec/template" : "/data/spec/template");
  return {is_set ? revision_number(text_at(keeper, kRevisionAnnotation))
                 : number_at(keeper, "/revision"),
          template_print(pod),
          template_content(pod),
          text_at(keeper, "/metadata/name"),
          plain_template(pod),
          at_path(keeper, "/metadata/annotations"),
          number_at(keeper, "/status/availableReplicas") > 0};
}

}  // namespace

std::int64_t revision_number(const std::string& text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool has_rollouts(const std::string& kind) {
  return kind == "deployment.apps" || kind == "statefulset.apps" || kind == "daemonset.apps";
}

std::string keeper_of(const Json& object) {
  return text_at(object, "/kind") == "Deployment" ? "replicasets.apps" : "controllerrevisions.apps";
}

std::vector<Revision> revisions_of(const Json& object, const Json& found) {
  std::vector<Revision> all;
  for (const Json& keeper : found) {
    if (is_owned_by(keeper, text_at(object, "/metadata/uid"))) {
      all.push_back(revision_from(keeper));
    }
  }
  std::ranges::sort(all, {}, &Revision::number);
  return all;
}

Json plain_template(Json pod_template) {
  if (pod_template.is_object()) {
    pod_template.erase("$patch");
    const Json::json_pointer labels("/metadata/labels");
    if (pod_template.contains(labels)) {
      pod_template[labels].erase("pod-template-hash");
    }
  }
  drop_nulls(pod_template);
  return pod_template;
}

Json released_template(Json pod_template) {
  pod_template["metadata"]["annotations"][kRestartedAt] = nullptr;
  return plain_template(std::move(pod_template));
}

std::string template_print(Json pod_template) {
  return to_hex(sha256(plain_template(std::move(pod_template)).dump()));
}

std::string template_content(Json pod_template) {
  return template_print(released_template(std::move(pod_template)));
}

}  // namespace runbook::kubectl
