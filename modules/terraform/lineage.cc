#include "modules/terraform/lineage.h"

#include <fmt/format.h>

#include <filesystem>

#include "engine/base/fs/file.h"
#include "modules/terraform/saved_plan.h"
#include "modules/terraform/state.h"
#include "modules/terraform/state_file.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {
namespace {

/// Two handles may select different states with `env` alone. The journal gets only a hash of a key.
std::string lineage_key(Call& call) {
  std::string key = "terraform lineage " + workspace_key(call);
  for (const char* option : {"backend", "env"}) {
    const Json settings = call.options().value(option, Json::object());
    for (const auto& [name, value] : settings.items()) {
      const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
      key += fmt::format("\n{}={}", name, text);
    }
  }
  for (const std::string& file : backend_files(call)) {
    key += "\n" + file;
  }
  return key;
}

/// The key of the backend in which the run last saw a state of this directory and workspace.
std::string migration_source_key(Call& call) {
  const std::filesystem::path directory = folder_of(call).lexically_relative(call.host().root);
  return fmt::format("terraform source {} {}", directory.string(), call.text("workspace"));
}

/// Some backends create an empty state on first use.
bool has_state_content(const Json& state) {
  return state.is_object() &&
         !(state.value("resources", Json()).empty() && state.value("outputs", Json()).empty());
}

/// Like read_state(), but reads a local state without running terraform.
Task<Json> peek_at_state(Call& call) {
  constexpr std::size_t kLargestLocalState = std::size_t{1} << 30U;
  const std::filesystem::path name = local_state_file(call);
  if (name.empty()) {
    co_return co_await read_state(call);
  }
  const std::filesystem::path file = call.host().root / name;
  if (!std::filesystem::is_regular_file(file)) {
    co_return Json();
  }
  co_return Json::parse(read_file(file, kLargestLocalState), nullptr, false);
}

[[noreturn]] void reject_unmoved_state(Call& call, const std::string& source) {
  const std::string problem = fmt::format(
      "init did not move the state from \"{}\": \"{}\" is still empty. A state is "
      "migrated only from the backend for which the data directory was initialised",
      source, backend_of(call));
  refuse(Code::terraform_workspace, problem,
         fmt::format(
             "if these are separate states, remove -migrate-state and -force-copy\n"
             "otherwise, in a directory that is initialised for the previous backend, run: "
             "{} state pull >FILE\nthen, in this project: {} state push FILE\nthen runbook resume",
             call.text("program"), typed(call)));
}

}  // namespace

Task<void> record_lineage(Call& call, const Json& state) {
  const std::string& lineage = string_field(state, "lineage");
  const Json record = lineage.empty() ? Json() : Json(lineage);
  co_await call.remember(Memory::run, lineage_key(call), record);
  if (has_state_content(state)) {
    const Json backend = backend_of(call);
    co_await call.remember(Memory::run, migration_source_key(call), backend);
  }
}

Task<void> update_lineage(Call& call) {
  if (call.is_dry_run()) {
    co_return;
  }
  Json state;
  try {
    state = co_await peek_at_state(call);
  } catch (const Cancelled&) {
    co_return;  // the caller's finished work must still be recorded
  } catch (const Error& error) {
    call.announce("note: the lineage of terraform's state was not recorded: " + error.message);
    co_return;
  }
  co_await record_lineage(call, state);
}

bool has_recorded_lineage(Call& call) {
  return call.recall(Memory::run, lineage_key(call)).is_string();
}

Task<std::string> lineage_difference(Call& call) {
  if (!has_recorded_lineage(call)) {
    co_await update_lineage(call);
    co_return std::string();
  }
  const auto recorded = call.recall(Memory::run, lineage_key(call)).get<std::string>();
  const std::string opening = fmt::format(
      "the run used the state with lineage {}, but the backend \"{}\"", recorded, backend_of(call));
  Json state;
  try {
    state = co_await peek_at_state(call);
  } catch (const Error& error) {
    co_return fmt::format("{} cannot be read: {}", opening, error.message);
  }
  const std::string& found = string_field(state, "lineage");
  // require_known_state() reports a missing local file, and names the one to copy.
  if (found == recorded || (found.empty() && !local_state_file(call).empty())) {
    co_return std::string();
  }
  co_return fmt::format("{} now has {}", opening, found.empty() ? "no state" : "lineage " + found);
}

Task<void> require_migrated_state(Call& call) {
  const Json source = call.recall(Memory::run, migration_source_key(call));
  const Json state = co_await read_state(call);
  // The run may have destroyed the resources of the source itself.
  const bool is_source =
      source == backend_of(call) &&
      call.recall(Memory::run, lineage_key(call)) == string_field(state, "lineage");
  if (source.is_string() && !is_source && !has_state_content(state)) {
    reject_unmoved_state(call, source.get<std::string>());
  }
  co_await record_lineage(call, state);
}

}  // namespace runbook::terraform
