#include "engine/lua/calls/store_reads.h"

#include <fmt/core.h>

#include <filesystem>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret_file.h"
#include "engine/journal/records/secret_records.h"
#include "engine/journal/run_state.h"

namespace runbook::lua {
namespace {

struct StoreReadCheck {
  bool is_due =
      true;  ///< false until the next record, because finding the records visits all values
};

bool has_stored_secrets(const std::filesystem::path& runs) {
  std::error_code failed;
  for (std::filesystem::directory_iterator run(runs, failed), end; !failed && run != end;
       run.increment(failed)) {
    try {
      if (!read_both_secret_files(run->path() / "secrets.json").empty()) {
        return true;
      }
    } catch (const Error&) {
      return true;  // the command may have been able to read it
    }
  }
  return static_cast<bool>(failed);
}

}  // namespace

void record_store_read(Session& session, Host& host, const std::string& step) {
  if (!is_ending(step) && !kStoreRead.exists(session.state(), step) &&
      has_stored_secrets(host.run_folder.parent_path())) {
    session.journal.append(kStoreRead.event(false), step);
    host.of_session<StoreReadCheck>().is_due = true;
  }
}

void accept_store_reads(Session& session) {
  for (const std::string& name : session.settings.reuse) {
    for (const auto& read : kStoreRead.all(session.state())) {
      if (!read.value && is_under(read.scope, name)) {
        session.journal.append(kStoreRead.event(true), read.scope);
      }
    }
  }
}

void check_store_reads(Session& session, Host& host) {
  bool& is_due = host.of_session<StoreReadCheck>().is_due;
  if (!is_due || session.settings.replay_only || session.dry_run != nullptr) {
    return;
  }
  for (const auto& read : kStoreRead.all(session.state())) {
    if (read.value) {
      continue;
    }
    const std::filesystem::path state = host.run_folder.parent_path().parent_path();
    Error error(Code::store_was_read,
                fmt::format("a command in step \"{}\" has read {}, so its output may contain the "
                            "secrets that are stored there",
                            read.scope, state.lexically_proximate(host.root).string()),
                "exclude that directory, for example with tar --exclude or in .dockerignore. If "
                "the command has already published its output, rotate the secrets");
    error.path = read.scope;
    throw SessionStop(RunPhase::failed, error);
  }
  is_due = false;
}

void check_store_reads(Session& session, Host& host, const Scope& scope, Effect effect) {
  if (effect != Effect::read && scope.in_step() && !is_ending(scope.attempt->path)) {
    check_store_reads(session, host);
  }
}

}  // namespace runbook::lua
