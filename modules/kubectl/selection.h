#pragma once
// Reads the live objects that an apply, a patch or a delete refers to.

#include <optional>
#include <vector>

#include "modules/kubectl/connection.h"

namespace runbook::kubectl {

struct LiveSelection {
  std::vector<Json> objects;
  std::optional<Error> error;  ///< why some objects could not be read
  std::string err{};           ///< the stderr of kubectl
};

/// `change` is the call's own command, from which the manifests are taken.
Task<LiveSelection> read_selection(Call& call, tool::Command change);

}  // namespace runbook::kubectl
