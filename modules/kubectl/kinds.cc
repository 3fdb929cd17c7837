#include "modules/kubectl/kinds.h"

#include <string>

#include <boost/algorithm/string/case_conv.hpp>

namespace runbook::kubectl {

namespace {

/// In all their forms, a space before and behind each. Without IPAddress: definitions of that name
/// have a namespace.
constexpr std::string_view kClusterKinds =
    " apiservice apiservices certificatesigningrequest certificatesigningrequests csr clusterrole "
    "clusterrolebinding clusterrolebindings clusterroles clustertrustbundle clustertrustbundles "
    "componentstatus componentstatuses cs csidriver csidrivers csinode csinodes "
    "customresourcedefinition crd crds customresourcedefinitions deviceclass deviceclasses "
    "flowschema flowschemas ingressclass ingressclasses mutatingadmissionpolicies "
    "mutatingadmissionpolicy mutatingadmissionpolicybinding mutatingadmissionpolicybindings "
    "mutatingwebhookconfiguration mutatingwebhookconfigurations namespace namespaces ns node no "
    "nodes persistentvolume persistentvolumes pv priorityclass pc priorityclasses "
    "prioritylevelconfiguration prioritylevelconfigurations resourceslice resourceslices "
    "runtimeclass runtimeclasses servicecidr servicecidrs storageclass sc storageclasses "
    "storageversion storageversionmigration storageversionmigrations storageversions "
    "validatingadmissionpolicies validatingadmissionpolicy validatingadmissionpolicybinding "
    "validatingadmissionpolicybindings validatingwebhookconfiguration "
    "validatingwebhookconfigurations volumeattachment volumeattachments volumeattributesclass "
    "volumeattributesclasses vac ";

/// Those with a dot. Others under k8s.io, such as that of VolumeSnapshot, are custom.
constexpr std::string_view kBuiltInGroups =
    " admissionregistration.k8s.io apiextensions.k8s.io apiregistration.k8s.io certificates.k8s.io "
    "coordination.k8s.io discovery.k8s.io events.k8s.io flowcontrol.apiserver.k8s.io "
    "networking.k8s.io node.k8s.io rbac.authorization.k8s.io resource.k8s.io scheduling.k8s.io "
    "storage.k8s.io ";

}  // namespace

bool is_custom_api(std::string_view api_version) {
  const std::string_view group = api_version.substr(0, api_version.find('/'));
  return group.find('.') != std::string_view::npos &&
         kBuiltInGroups.find(" " + std::string(group) + " ") == std::string_view::npos;
}

bool is_cluster_kind(std::string_view kind) {
  const std::size_t dot = kind.find('.');
  const std::string bare = boost::to_lower_copy(std::string(kind.substr(0, dot)));
  const bool is_of_kubernetes = dot == std::string_view::npos || kind.ends_with(".k8s.io");
  return is_of_kubernetes && !bare.empty() &&
         kClusterKinds.find(" " + bare + " ") != std::string_view::npos;
}

}  // namespace runbook::kubectl
