#include "engine/lua/calls/live_call.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/inputs/read_watch.h"
#include "engine/files/kubeconfig_watch.h"
#include "engine/journal/locations/path_prefixes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/shared_rows.h"
#include "engine/lua/calls/call_inputs.h"
#include "engine/lua/calls/file_recorder.h"
#include "engine/lua/calls/secrets/outside.h"
#include "engine/lua/calls/store_reads.h"
#include "engine/lua/values.h"
#include "engine/step/fingerprint.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/recorded_deployments.h"

namespace runbook::lua {
namespace {

/// What another run reads must mean the same there: a reference would be that run's secret of the
/// same name. REQUIRES: secrets are revealed, as a primitive gets them.
void refuse_secret(const SecretVault& vault, const std::string& key, const Json& value) {
  if (vault.conceal(key) == key && recordable(vault, value) == value) {
    return;
  }
  refuse(Code::value_not_data,
         fmt::format("{}: a secret belongs to its run and cannot be saved in the project state",
                     vault.conceal(key)),
         "save the secret's location (a path or a name) instead");
}

/// Checkouts at different paths would not find each other's values, and would repeat the work.
void reject_checkout_key(const std::string& root, const std::string& key) {
  if (replace_directories(key, {{root, "."}}) == key) {
    return;
  }
  // In a checkout at /app, "services/app" is an ordinary key.
  const std::size_t start = key.find(root);
  if (root.rfind('/') == 0 && start > 0 &&
      std::isalnum(static_cast<unsigned char>(key[start - 1])) != 0) {
    return;
  }
  refuse(
      Code::option_invalid,
      fmt::format("the state key \"{}\" has no value, and contains the path of this checkout, so "
                  "it cannot find a value that another checkout has saved",
                  one_line(key)),
      "use a relative path in the key; runbook state list shows the saved keys");
}

/// State that an older runbook wrote may refer to secrets: never to those of this run.
void refuse_reference(const SecretVault& vault, const std::string& key, const Json& value) {
  if (vault.from_references(value) != value) {
    refuse(
        Code::secret_missing,
        fmt::format("the project state key {} refers to a secret of the run that wrote it", key),
        "save the key again, with the secret's location (a path or a name) instead of the secret");
  }
}

/// A module's call names its context, or has a handle that checks the target.
bool is_plain_command(const Call& call) {
  return (call.has("argv") || call.has("script")) && !call.has("context");
}

/// Returns whether the primitive runs a command or a tool whose changes its module does not report.
bool runs_command(const Primitive& primitive) {
  const Module& module = *primitive.module;
  const auto reports = [](const Function& function) { return function.read_back != nullptr; };
  return primitive.function->role == CallRole::command ||
         (!module.tools.empty() &&
          (primitive.function->name == "run" || std::ranges::none_of(module.functions, reports)));
}

}  // namespace

LiveCall::LiveCall(Session& session, Scope* scope, Host& host, Json options, CancelPtr cancel,
                   std::vector<Json> intents, CallSpec::Amend amend)
    : Call(host, std::move(options), std::move(cancel)),
      session_(session),
      scope_(scope),
      amend_(std::move(amend)),
      out_(session.vault.masked_stream()),
      err_(session.vault.masked_stream()) {
  intents_ = std::move(intents);
}

LiveCall::~LiveCall() = default;

void LiveCall::check_net(const std::string& url) const {
  RB_CHECK(net_check_ != nullptr);
  net_check_(url);
}

std::uint32_t LiveCall::attempt() const {
  return scope_ == nullptr ? 0 : scope_->attempt->number;
}

Task<void> LiveCall::remember(Memory memory, std::string key, Json value) {
  if (scope_ == nullptr || is_dry_run() || recall(memory, key) == value) {
    co_return;
  }
  key = fingerprint(recordable(session_.vault, Json(key)));
  value = recordable(session_.vault, value);
  if (memory == Memory::run) {
    session_.journal.append(records::kRunMemory.event(value, key));
  } else {
    session_.journal.append(records::kStepMemory.event(value, key), scope_->attempt->path,
                            attempt());
  }
  co_await session_.journal.durable();
}

Json LiveCall::recall(Memory memory, const std::string& key) const {
  const std::string hash = fingerprint(recordable(session_.vault, Json(key)));
  const Json* value = nullptr;
  if (memory == Memory::run) {
    value = records::kRunMemory.find(session_.state(), hash);
  } else if (scope_ != nullptr) {
    value = records::kStepMemory.find(session_.state(), scope_->attempt->path, hash);
  }
  return value == nullptr ? Json() : *value;
}

DeploymentLog* LiveCall::deployments() {
  if (!deployments_ && !is_dry_run()) {
    deployments_ = make_deployment_log(session_, scope_ == nullptr ? nullptr : scope_->attempt);
  }
  return deployments_.get();
}

bool LiveCall::resolve_conflict(const ReplayConflict& conflict) {
  RB_CHECK(scope_ != nullptr);
  ReplayConflicts& conflicts = AttemptReplay::of(session_, *scope_->attempt).conflicts;
  const std::string subject = stop_name(conflict.kind) + " " + fingerprint(Json(conflict.call));
  return conflicts.resolve_external(conflict, subject);
}

void LiveCall::announce(const std::string& message) {
  session_.show(Notice::note("announcement", ForeignText{message}));
}

void LiveCall::notice(const std::string& message) {
  session_.notice(ForeignText{message});
}

void LiveCall::warn(const std::string& kind, const std::string& text) {
  if (scope_ == nullptr || !scope_->in_step() || session_.settings.replay_only) {
    session_.show(Notice::warning(kind, ForeignText{text}));
  } else {
    session_.warn(kind, ForeignText{text}, scope_->attempt->path);
  }
}

void LiveCall::waits(const std::string& why, Timestamp until) {
  if (scope_ != nullptr) {
    session_.show_wait(*scope_, why, until);
  }
}

void LiveCall::report_progress(WorkProgress progress) {
  if (scope_ != nullptr && session_.progress) {
    progress.path = scope_->attempt->path;
    session_.progress(progress);
  }
}

void LiveCall::begin(const Primitive& primitive, NetCheck check, Leases& leases) {
  set_net_check(std::move(check));
  set_leases(leases);
  const bool has_effect = declared_effect(*primitive.function, options()) != Effect::read;
  if (has_effect || primitive.module->name == "process" || !primitive.module->tools.empty()) {
    running_ = session_.inputs.begin_running_call(has_effect);
  }
}

Task<void> LiveCall::record_if_command(const Primitive& primitive) {
  if (!is_dry_run() && runs_command(primitive) &&
      declared_effect(*primitive.function, options()) != Effect::read) {
    co_await record_command(session_);
  }
}

void LiveCall::begin_observing_reads() {
  if (observed_step(session_, scope_, *this) != nullptr) {
    reads_ =
        host().of_session<ReadWatch>().begin_command(session_.loop, host().root, host().run_folder);
    if (is_plain_command(*this)) {
      host().of_session<KubeconfigWatch>().begin_command();
    }
    earlier_store_reads_ = host().of_session<ReadWatch>().store_reads();
  }
}

void LiveCall::end_observing_reads() {
  if (reads_ && is_plain_command(*this) && host().of_session<KubeconfigWatch>().end_command() &&
      !records::kDefaultKubeconfigUsed.exists(session_.state())) {
    session_.journal.append(records::kDefaultKubeconfigUsed.event(true));
  }
  if (const StepState* step = reads_ ? observed_step(session_, scope_, *this) : nullptr) {
    auto& watch = host().of_session<ReadWatch>();
    watch.drain();
    CommandReads reads = counted_reads(*scope_, *this, std::move(*reads_));
    track_variables_of_scripts(session_, *scope_, *this, reads);
    session_.inputs.add_reads(*step, std::move(reads));
    if (watch.store_reads() > earlier_store_reads_) {
      record_store_read(session_, host(), step->path);
    }
  }
  reads_.reset();
}

Task<void> LiveCall::record_file(std::filesystem::path path) {
  return record_written(std::move(path), false);
}

Task<void> LiveCall::record_state_file(std::filesystem::path path) {
  return record_written(std::move(path), true);
}

Task<void> LiveCall::record_written(std::filesystem::path path, bool is_state) {
  if (is_dry_run()) {
    co_return;
  }
  session_.inputs.note_action();
  FileRecorder::Writer writer{.step = scope_ == nullptr ? std::string() : scope_->attempt->path,
                              .is_once = !intents_.empty(),
                              .creates = has("creates"),
                              .is_state = is_state};
  FileRecorder& recorder = host().of_session<FileRecorder>();
  co_await recorder.record(session_, host(), std::move(path), std::move(writer));
}

Task<void> LiveCall::record_key_file(std::filesystem::path path) {
  if (host().workspace == JobWorkspace::none) {
    co_return;
  }
  FileRecorder::Writer writer{.step = scope_ == nullptr ? std::string() : scope_->attempt->path,
                              .is_once = true,
                              .is_key = true};
  FileRecorder& recorder = host().of_session<FileRecorder>();
  co_await recorder.record(session_, host(), std::move(path), std::move(writer));
}

Task<void> LiveCall::amend(Json intent) {
  RB_CHECK(amend_ != nullptr);
  intents_.push_back(intent);
  co_await amend_(stored_from_outside(session_.vault, std::move(intent)));
  held_.clear();  // what they protected is recorded
}

Task<std::vector<OpenIntent>> LiveCall::open_intents(std::string resource_prefix) {
  co_await session_.journal.durable();
  std::vector<OpenIntent> found;
  std::function<void(Store&)> read = [&](Store& store) {
    found = store.open_intents(resource_prefix);
  };
  co_await session_.journal.on_store(std::move(read));
  co_return found;
}

Task<std::vector<SignedNonce>> LiveCall::signed_nonces(std::string account, std::uint64_t from) {
  std::vector<SignedNonce> found;
  std::function<void(Store&)> read = [&](Store& store) {
    found = store.signed_nonces(account, from);
  };
  co_await session_.journal.on_store(std::move(read));
  co_return found;
}

Task<std::optional<SignedNonce>> LiveCall::payment_before(std::string account,
                                                          std::uint64_t nonce) {
  std::optional<SignedNonce> found;
  std::function<void(Store&)> read = [&](Store& store) {
    found = store.payment_before(account, nonce);
  };
  co_await session_.journal.on_store(std::move(read));
  co_return found;
}

Task<void> LiveCall::keep_nonce(SignedNonce nonce) {
  std::function<void(Store&)> write = [&](Store& store) { store.keep_nonce(nonce); };
  co_await session_.journal.on_store(std::move(write));
}

Task<void> LiveCall::lease(std::string name, std::chrono::milliseconds timeout) {
  RB_CHECK(holder_ != nullptr);
  held_.push_back(co_await holder_->hold(std::move(name), host().run_id, timeout, cancel()));
}

void LiveCall::set_source(Source source) {
  if (source_ != nullptr) {
    *source_ = source;
  }
}

// A dry run has a copy of the project state, which was checked when it was made.
Task<std::optional<Json>> LiveCall::state_get(std::string key) {
  const auto own = session_.state().state_puts.find(key);
  if (own != session_.state().state_puts.end()) {
    refuse_reference(session_.vault, key, own->second);
    co_return own->second;
  }
  std::optional<StateEntry> entry;
  StateCheck& check = host().of_session<StateCheck>();
  std::function<void(Store&)> read = [&](Store& store) {
    entry = store.read_state(key);
    if (entry && !is_dry_run()) {
      check.check(store, *entry);
    }
  };
  co_await session_.journal.on_store(std::move(read));
  if (!entry && session_.journal.shared_store() != nullptr &&
      (scope_ == nullptr || !is_ending(scope_->path))) {
    reject_checkout_key(host().root.string(), key);
  }
  if (!entry || is_removed(*entry)) {
    co_return std::nullopt;
  }
  Json value = parse_json(entry->value, "project state");
  refuse_reference(session_.vault, key, value);
  co_return value;
}

Task<std::vector<StateEntry>> LiveCall::state_list(std::string prefix) {
  co_await session_.journal.durable();
  std::vector<StateEntry> entries;
  StateCheck& check = host().of_session<StateCheck>();
  std::function<void(Store&)> read = [&](Store& store) {
    entries = store.list_state(prefix);
    for (const StateEntry& entry : entries) {
      if (!is_dry_run()) {
        check.check(store, entry);
      }
    }
  };
  co_await session_.journal.on_store(std::move(read));
  std::erase_if(entries, is_removed);
  for (const StateEntry& entry : entries) {
    refuse_reference(session_.vault, entry.key, parse_json(entry.value, "project state"));
  }
  co_return entries;
}

void LiveCall::state_put(std::string key, Json value) {
  refuse_secret(session_.vault, key, value);
  event::StatePut put{.key = std::move(key), .value = std::move(value)};
  session_.journal.append(std::move(put), scope_ == nullptr ? std::string() : scope_->attempt->path,
                          scope_ == nullptr ? 0 : scope_->attempt->number);
}

}  // namespace runbook::lua
