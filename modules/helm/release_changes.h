#pragma once
// Decides whether an upgrade changes a release, for helm.diff and for dry runs. Helm has no such
// verdict, so this compares the revision of its dry run with the deployed one.

#include <string>
#include <vector>

#include "modules/helm/diff.h"
#include "modules/tool.h"

namespace runbook::helm {

struct ReleaseChanges {
  std::string revision;  ///< an install, or a change of the chart or its values; may be empty
  /// Changes that no manifest shows: a failed revision, and hooks.
  std::vector<std::string> unlisted;
  bool has_manifest = false;
  bool has_crds = false;

  bool any() const { return !revision.empty() || !unlisted.empty() || has_manifest || has_crds; }
};

/// Does not read the live objects.
Task<ReleaseChanges> release_changes(Call& call, const UpgradePlan& plan);

/// Returns a kubectl command that reads `input`. Each object names its own namespace.
tool::Command kubectl_with_input(Call& call, std::vector<std::string> words, std::string input);

/// Returns a server-side apply of this array of objects, with helm's field manager.
tool::Command apply_command(Call& call, Json objects, bool is_dry_run, bool forces);

/// Returns the value without the fields that are null, at any depth.
Json without_nulls(Json value);

/// Returns the record's objects as helm sends them: with its ownership metadata, and with the
/// release's namespace as the default. kubectl parses them, because it reads YAML 1.1 as helm does.
Task<std::vector<Json>> objects_as_sent(Call& call, Json record);

}  // namespace runbook::helm
