#pragma once
// The page of a run. What needs a decision comes first.

#include <string>

#include "engine/web/http/access.h"
#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// `refusal` is the error of a resume that should have followed an answer; it may be empty.
Page run_details_page(const Site& site, Store& store, const RunView& run, const User& user,
                      const Fields& query, const std::string& refusal);

}  // namespace runbook::web
