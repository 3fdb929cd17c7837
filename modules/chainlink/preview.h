#pragma once
// Describes and previews calls for a dry run. A preview only logs in and sends GET requests.

#include "engine/module/module.h"

namespace runbook::chainlink {

/// Returns "ACTION on NODE", with the node's name or else its URL.
std::string action_on_node(const Call& call, std::string_view action);

std::string describe_create_job(Call& call);
std::string describe_replace_job(Call& call);
std::string describe_delete_job(Call& call);

Task<Preview> preview_create_job(Call& call);
Task<Preview> preview_replace_job(Call& call);
Task<Preview> preview_delete_job(Call& call);

}  // namespace runbook::chainlink
