#pragma once
// Implements SharedStore::put_tick() and list_ticks().

#include <cstdint>
#include <vector>

#include "engine/store/postgres/connection.h"
#include "engine/store/tick.h"

namespace runbook::postgres {

void write_tick(Connection& connection, std::int64_t project, const Tick& tick);
std::vector<Tick> read_ticks(Connection& connection, std::int64_t project,
                             const TickFilter& filter);

}  // namespace runbook::postgres
