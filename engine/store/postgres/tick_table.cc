#include "engine/store/postgres/tick_table.h"

namespace runbook::postgres {
namespace {

constexpr const char* kReadTicks = R"sql(
SELECT job, schedule, recipe, once_for, time, state, reason, blocked_by, deadline FROM runbook.tick t
WHERE project = $1 AND $2 IN ('', job) AND $3 IN ('', blocked_by)
  AND NOT EXISTS (SELECT FROM runbook.run r WHERE r.project = $1 AND r.once_for <> ''
    AND r.once_for = t.once_for AND r.recipe = t.recipe AND r.head > 0)
  AND NOT EXISTS (SELECT FROM runbook.pruned p WHERE p.project = $1
    AND p.once_for = t.once_for AND p.recipe = t.recipe)
ORDER BY time DESC)sql";

}  // namespace

void write_tick(Connection& connection, std::int64_t project, const Tick& tick) {
  connection.query("SELECT runbook.put_tick($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)", project,
                   tick.job, tick.schedule, Bytea{tick.recipe}, Bytea{tick.once_for}, tick.time,
                   tick.state, Bytea{tick.reason}, tick.blocked_by, tick.deadline);
}

std::vector<Tick> read_ticks(Connection& connection, std::int64_t project,
                             const TickFilter& filter) {
  std::vector<Tick> ticks;
  Result rows = connection.query(kReadTicks, project, filter.job, filter.blocked_by);
  while (rows.next()) {
    ticks.push_back({.job = rows.text(0),
                     .schedule = rows.text(1),
                     .recipe = rows.text(2),
                     .once_for = rows.text(3),
                     .time = rows.integer(4),
                     .state = rows.text(5),
                     .reason = rows.text(6),
                     .blocked_by = rows.text(7),
                     .deadline = rows.integer(8)});
  }
  return ticks;
}

}  // namespace runbook::postgres
