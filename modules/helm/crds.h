#pragma once
// Takes care of the CustomResourceDefinitions in a chart's folder crds/, and in the charts within
// it. Helm installs missing ones with the first revision, and neither changes nor removes any. Its
// record has only those of the chart itself, so labels of the revision name them all.

#include <set>

#include "modules/helm/history.h"

namespace runbook::helm {

/// Returns the definitions that helm would install with the call's values as YAML, or an empty
/// string if there are none. Throws the errors of helm and kubectl.
Task<std::string> crds_in_chart(Call& call, bool is_install);
/// Returns the documents of `rendered` (helm template --include-crds) that are also in `shown`
/// (helm show crds).
std::string enabled_crds(const std::string& shown, const std::string& rendered);
/// Returns the APIs that the definitions add, as "example.test/v1" and "example.test/v1/Widget".
std::set<std::string> apis_defined_by(const std::string& crds);
/// Makes the cluster's definitions equal to these, and waits until the cluster knows them. Does
/// nothing for an empty string. Throws as kubectl::run() and kubectl::wait_for().
Task<void> apply_crds(Call& call, std::string crds);
/// Returns their labels, ",example.test/widgets=crd", to follow others; empty if it can read none.
std::string labels_for_crds(const std::string& crds);

/// Returns the names of the definitions that the chart of a release has brought, sorted:
/// "widgets.example.test". `record` is that of record_of(). Throws as ask_kubectl().
Task<std::vector<std::string>> crds_of(Call& call, Revision release, Json record);
/// Returns the definitions with these names that are still in the cluster, as
/// "CustomResourceDefinition/widgets.example.test". If that cannot be found out, logs why and
/// returns none.
Task<std::vector<std::string>> crds_left(Call& call, std::vector<std::string> names);

}  // namespace runbook::helm
