#include "modules/terraform/backend_switch.h"

#include <fmt/core.h>

#include <map>
#include <optional>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/lineage.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {
namespace {

/// By switch_key().
struct SeenBackends {
  std::map<std::string, std::string> digests;  ///< of the configuration at its latest use
  std::map<std::string, std::string> targets;  ///< that the session's first handle has reported
};

std::string switch_key(Call& call) {
  return "terraform backend " + data_folder(call).lexically_relative(call.host().root).string();
}

std::string deletion_key(Call& call, const std::string& workspace) {
  return switch_key(call) + " deleted " + workspace;
}

std::string backend_block_digest(Call& call) {
  return to_hex(sha256(read_configuration(folder_of(call)).backend + backend_file_contents(call)));
}

}  // namespace

Task<void> watch_backend_block(Call& call) {
  if (call.is_dry_run()) {
    co_return;
  }
  const std::string key = switch_key(call);
  const std::string digest = backend_block_digest(call);
  auto& session = call.host().of_session<SeenBackends>();
  const std::string seen = std::exchange(session.digests[key], digest);
  if (seen.empty() || seen == digest || !session.targets.contains(key)) {
    co_return;
  }
  const Json earlier = call.recall(Memory::run, key);
  Json record{{"first", session.targets.at(key)},
              {"first_block", earlier.is_object() ? string_field(earlier, "first_block") : seen},
              {"block", digest}};
  co_await call.remember(Memory::run, key, std::move(record));
}

Task<void> forget_harmless_edit(Call& call) {
  const std::string key = switch_key(call);
  const Json record = call.recall(Memory::run, key);
  if (record.is_object() && record.at("first") == backend_of(call) &&
      record.at("block") == backend_block_digest(call)) {
    const Json nothing;
    co_await call.remember(Memory::run, key, nothing);
  }
}

Task<Json> delete_workspace(Call& call, std::string workspace, Task<Json> command) {
  const std::string key = deletion_key(call, workspace);
  const Json before = call.recall(Memory::run, key);
  const Json backend = backend_of(call);
  co_await call.remember(Memory::run, key, backend);
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    co_return co_await std::move(command);
  } catch (const Error& error) {
    failure = error;
  }
  if (failure->effect == EffectDone::none) {
    co_await call.remember(Memory::run, key, before);
  }
  throw Error(*failure);
}

Task<BackendTarget> backend_as_target(Call& call) {
  if (const Json former = call.recall(Memory::run, deletion_key(call, call.text("workspace")));
      former.is_string()) {
    co_return BackendTarget{former.get<std::string>(), ""};
  }
  co_await watch_backend_block(call);
  const std::string key = switch_key(call);
  const Json record = call.recall(Memory::run, key);
  BackendTarget target{string_field(record, "first"), ""};
  const std::string digest = record.is_null() ? "" : backend_block_digest(call);
  if (record.is_null() || record.at("block") != digest) {
    // After an init for the former backend, terraform would reject the restored edit.
    if (record.is_null() || string_field(record, "first_block") != digest) {
      co_await initialise_backend(call);
      target.backend = backend_of(call);
    }
    if (record.is_object() && record.at("first") == target.backend) {
      target.other_state = fmt::format(
          "the run has edited the backend configuration in {}, but that edit is gone, so the "
          "remaining steps would use the former backend \"{}\"",
          folder_of(call).string(), target.backend);
    } else {
      target.other_state = co_await lineage_difference(call);
    }
  }
  call.host().of_session<SeenBackends>().targets.try_emplace(key, target.backend);
  co_return target;
}

}  // namespace runbook::terraform
