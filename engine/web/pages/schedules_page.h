#pragma once
// The read-only list of the project's schedules.

#include "engine/web/actions/schedule_cache.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

Page schedules_page(const Site& site, ScheduleCache& cache);

}  // namespace runbook::web
