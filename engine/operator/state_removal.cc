#include "engine/operator/state_removal.h"

#include <fmt/format.h>
#include <unistd.h>

#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/journal/journal.h"
#include "engine/store/run_owner.h"
#include "engine/store/unused_run_id.h"

namespace runbook {
namespace {

/// Takes the place of the recipe's path, which always ends in ".lua".
constexpr const char* kRemovalRecipe = "(state remove)";

void refuse_while_executing(Store& store) {
  for (const RunRow& row : store.select_runs({.states = {static_cast<int>(RunPhase::running)}})) {
    const RunOwner owner = find_run_owner(store, row.id);
    if (owner.silent) {
      throw silent_owner_error(row.id, *owner.silent, "executing");
    }
    if (owner.driver.pid != 0) {
      refuse(Code::run_locked,
             fmt::format("cannot change the project state while run {} is executing", row.id),
             fmt::format("wait for the run to end: {}", command_text("logs", {row.id}, "-f")));
    }
  }
}

}  // namespace

void remove_state_key(Store& store, const Project& project, Clock& clock, const std::string& key) {
  refuse_while_executing(store);
  RunRow row;
  row.id = unused_run_id(store);
  row.recipe = row.name = kRemovalRecipe;
  row.created = row.updated = clock.now();
  row.state = static_cast<int>(RunPhase::running);
  const std::unique_ptr<RunLock> lock = store.lock_run(row.id, actor_name());
  store.create_run(row);

  Loop loop(clock);
  Journal journal(loop, store, row.id, Journal::Writer::on_loop);
  journal.append(event::RunCreated{.recipe = row.recipe,
                                   .name = row.name,
                                   .root = project.root.string(),
                                   .parameters = Json{{"key", key}},
                                   .user = user_name(),
                                   .host = host_name()});
  journal.append(
      event::SessionStarted{.pid = ::getpid(), .user = user_name(), .host = host_name()});
  journal.append(event::StatePut{.key = key, .value = nullptr});
  journal.append(event::SessionEnded{.state = RunPhase::ok, .exit = 0});
  journal.append(event::RunFinished{.state = RunPhase::ok});
  journal.close();
}

bool is_state_removal(const RunRow& row) {
  return row.recipe == kRemovalRecipe;
}

}  // namespace runbook
