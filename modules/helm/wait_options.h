#pragma once
// The options that say how an upgrade or a rollback waits.

#include <string>
#include <vector>

#include "engine/module/module.h"

namespace runbook::helm {

/// Adds wait, wait_for_jobs, force_conflicts, repeat_hooks, timeout, and the limits for pods.
void add_wait_options(std::vector<Option>& options);
/// Adds to `words` the flags that helm has for them. `version` is the major version of helm.
void add_wait(const Call& call, int version, std::vector<std::string>& words);

}  // namespace runbook::helm
