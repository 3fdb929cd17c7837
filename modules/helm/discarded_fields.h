#pragma once
// Fails an upgrade whose fields the cluster does not know. Server-side apply rejects them, but a
// client-side apply only prints the API server's warning, and succeeds without them.

#include <set>
#include <string>
#include <vector>

#include "modules/helm/crd_changes.h"
#include "modules/helm/history.h"

namespace runbook::helm {

inline constexpr const char* kOutdatedCrdHint =
    "the chart's CRDs are outdated in the cluster: set crds = true, then runbook resume";

/// Returns the field in a line such as `Warning: unknown field "spec.size"`, or an empty string.
std::string discarded_field_in(std::string line);

/// Throws Error(Code::kubernetes_invalid) if an object of the `planned` revision has a field that
/// its `outdated` CRD lacks, unless a hook could update the CRD first. Changes nothing.
Task<void> reject_unknown_fields(Call& call, Json planned, std::vector<CrdChange> outdated,
                                 bool is_install);

/// Adds the fields that the deployed revision has lost to the intent of the next upgrade.
void note_lost_fields(const Call& call, const std::vector<Revision>& history, Json& intent);

/// Call this once the call's revision is deployed, with the fields of helm's warnings. Applies the
/// custom resources that lost a field in the previous revision, because helm sends only their
/// changes. If a field is lost, records it on the revision, and throws
/// Error(Code::kubernetes_invalid) with the effect `done`.
Task<void> reject_discarded_fields(Call& call, std::set<std::string> warned);

}  // namespace runbook::helm
