#include "engine/cluster/submission_record.h"

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "engine/base/identity.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/submission.h"
#include "engine/lua/calls/secrets/kept_fingerprints.h"
#include "engine/session/admission.h"
#include "engine/session/session_record.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// Returns the draft's event with placeholders for the passwords of URLs, and adds those to
/// `secrets`. A default is part of the recipe's source.
event::RunCreated protected_creation(const RunDraft& draft,
                                     std::map<std::string, std::string>& secrets) {
  Redactor redactor;
  SecretVault vault(draft.id, redactor);
  ProtectedValues values(vault, {});
  values.mask_login = [](const std::string& /*login*/) {};  // nothing is printed
  values.store = [&secrets](const std::string& name, const std::string& value) {
    return secrets.emplace(name, value).second;
  };
  event::RunCreated created = draft.created;
  for (const auto& [name, value] : created.parameters.items()) {
    if (string_field(created.sources, name.c_str()) != "default") {
      values.add_logins(value);
    }
  }
  created.parameters = values.protect_logins(std::move(created.parameters));
  return created;
}

}  // namespace

void record_submitted_run(const ClusterContext& context, const RunDraft& draft,
                          const Submission& first, const std::string& archive) {
  Store& store = context.store;
  const Timestamp now = context.clock.now();
  const RunRow row{.id = draft.id,
                   .recipe = draft.created.recipe,
                   .name = draft.created.name,
                   .created = now,
                   .updated = now,
                   .state = static_cast<int>(RunPhase::running),
                   .lock = draft.lock,
                   .once_for = draft.created.once_for.is_null()
                                   ? ""
                                   : draft.created.once_for.get<std::string>()};
  const std::filesystem::path directory = context.project.state / "runs" / row.id;
  std::unique_ptr<RunLock> lock = store.lock_run(row.id, actor_name());
  if (const std::optional<Rival> rival = admit(store, context.project,
                                               {.run = row,
                                                .alone_of_recipe = !draft.is_fresh,
                                                .is_new = true,
                                                .is_tick = draft.is_tick})) {
    lock.reset();
    std::filesystem::remove_all(directory);
    throw rival->for_start(run_environment(draft.created.profile, first.cluster))
        .refusal(draft.commands);
  }
  if (!archive.empty()) {
    store.put_blob(archive);
  }
  std::map<std::string, std::string> secrets = draft.url_secrets;
  std::vector<Payload> events{protected_creation(draft, secrets), language_rules_event()};
  if (!secrets.empty()) {
    store.shared()->fetch_files(row.id);  // the append then uploads the directory
    write_secret_file(directory / "secrets.json", secrets);
  }
  if (!draft.url_secrets.empty()) {
    Redactor redactor;
    events.emplace_back(lua::kept_fingerprints_event({row.id, redactor}, draft.url_secrets));
  }
  if (draft.parameter_files) {
    events.emplace_back(*draft.parameter_files);
  }
  events.emplace_back(submission_event(first, false));
  append_run_events(context, row.id, events);
}

event::ValueRecorded submission_event(const Submission& submission, bool continues) {
  return records::kSubmission.event({{"number", submission.number},
                                     {"cluster", submission.cluster},
                                     {"job", submission.job},
                                     {"place", submission.place},
                                     {"actor", actor_name()},
                                     {"request", submission.request},
                                     {"continues", continues}});
}

void end_submission(const ClusterContext& context, const std::string& run, const Error& cause) {
  append_run_events(context, run, {records::kSubmissionEnd.event(cause.to_json())});
}

void append_run_events(const ClusterContext& context, const std::string& run,
                       const std::vector<Payload>& payloads) {
  std::vector<Event> events;
  events.reserve(payloads.size());
  for (const Payload& payload : payloads) {
    events.push_back({.payload = payload});
  }
  append_directly(context.store, run, context.clock, events);
}

}  // namespace runbook
