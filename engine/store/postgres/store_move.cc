#include "engine/store/store_move.h"

#include <chrono>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/run_directory.h"
#include "engine/store/postgres/schema.h"
#include "engine/store/postgres/staging.h"
#include "engine/store/sqlite_move_source.h"

namespace runbook {
namespace {

class StoreMove {
 public:
  StoreMove(const std::filesystem::path& folder, const SharedStoreSettings& target,
            ChainFunction chain)
      : source_(folder), target_(target), chain_(chain), connection_(target) {}

  MoveOutcome run() {
    postgres::require_schema(connection_);
    connection_.policy.timeout =
        std::chrono::minutes(10);  // some statements touch the whole project
    if (!source_.mark()) {
      source_.freeze();
      transfer();
    } else if (!is_published()) {
      transfer();
    }
    outcome_.was_finished = source_.mark()->is_finished;
    finish();
    return outcome_;
  }

 private:
  /// The URL may differ from the recorded one, for example in its role, once the database shows
  /// that it is the same. REQUIRES: the source has a mark.
  bool is_published() {
    const MoveMark& mark = *source_.mark();
    const bool is_there =
        connection_.query("SELECT 1 FROM runbook.move WHERE id = $1 AND is_published", mark.id)
            .next();
    if (mark.project != target_.project ||
        (!is_there && (mark.is_finished || mark.url != target_.url))) {
      throw source_.moved_error();
    }
    return is_there;
  }

  void transfer() {
    try {
      stage_and_publish();
    } catch (Error& error) {
      if (!source_.mark()) {
        throw;
      }
      if (error.code != Code::store_not_movable) {
        error.hint += ". The local store is closed: repeat the command to finish the move";
        throw;
      }
      postgres::Result abandoned =
          connection_.query("SELECT runbook.abandon_move($1)", source_.mark()->id);
      abandoned.next();
      if (abandoned.integer(0) != 0) {
        source_.remove_mark();
        throw;
      }
      // The last statement of an interrupted attempt has published the move meanwhile.
    }
  }

  void stage_and_publish() {
    postgres::Staging staging(connection_, source_, target_, chain_);
    try {
      staging.copy(outcome_);
      if (!source_.mark()) {
        source_.write_mark({new_uuid(), target_.url, target_.project});
      }
      staging.publish(source_.mark()->id);
    } catch (const Error& error) {
      if (error.code != Code::store_unreachable) {  // then the next attempt discards it
        staging.discard();
      }
      throw;
    }
  }

  void finish() {
    const std::vector<RunRow> runs = source_.runs();
    outcome_.runs = runs.size();
    if (outcome_.was_finished) {
      return;
    }
    for (const RunRow& run : runs) {
      hand_over_directory(run.id);
    }
    for (const PrunedRecord& record : source_.pruned_records()) {
      hand_over_directory(record.run.id);
    }
    MoveMark mark = *source_.mark();
    mark.is_finished = true;
    source_.write_mark(mark);
  }

  /// The stored files have token 1, and the directory is as recent as they are.
  void hand_over_directory(const std::string& run) {
    const std::filesystem::path directory = source_.run_directory(run);
    std::error_code absent;
    if (!std::filesystem::is_directory(directory, absent)) {
      return;
    }
    postgres::mark_shared_directory(directory);
    if (postgres::current_token(directory) == 0) {
      postgres::set_current_token(directory, 1);
    }
  }

  MoveSource source_;
  const SharedStoreSettings& target_;
  ChainFunction chain_;
  postgres::Connection connection_;
  MoveOutcome outcome_;
};

}  // namespace

MoveOutcome move_store(const std::filesystem::path& state_folder, const SharedStoreSettings& target,
                       ChainFunction chain) {
  return StoreMove(state_folder, target, chain).run();
}

}  // namespace runbook
