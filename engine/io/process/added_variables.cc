#include "engine/io/process/added_variables.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <deque>
#include <mutex>
#include <string_view>
#include <utility>

namespace runbook {
namespace {

struct VariableRegistry {
  std::mutex mutex;
  VariableValues values;
  std::vector<std::string> files;
  VariableValues file_values;
  // Another thread may be reading an earlier `environ`, so these only grow.
  std::deque<std::string> entries;
  std::deque<std::vector<char*>> environments;
};

VariableRegistry& variable_registry() {
  static auto* const registry = new VariableRegistry();  // exit handlers still read `environ`
  return *registry;
}

bool configures_runbook(std::string_view name) {
  return name.starts_with("PG") || name == "CI";
}

std::vector<char*> environment_without(const std::vector<std::string>& names) {
  std::vector<char*> entries;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    if (std::ranges::find(names, text.substr(0, text.find('='))) == names.end()) {
      entries.push_back(*entry);
    }
  }
  return entries;
}

/// Unlike setenv(), this is safe while other threads call getenv(). REQUIRES: the registry's mutex.
void replace_environment(std::vector<char*> entries) {
  entries.push_back(nullptr);
  std::atomic_ref(environ).store(
      variable_registry().environments.emplace_back(std::move(entries)).data());
}

}  // namespace

AddedVariables::AddedVariables(std::vector<std::string> files, const VariableValues& values) {
  for (const auto& [name, value] : values) {
    const char* present = find_variable(name);
    if (present == nullptr) {
      names_.push_back(name);
    } else if (value != present) {
      overridden_.push_back(name);
    }
  }
  VariableRegistry& registry = variable_registry();
  const std::lock_guard lock(registry.mutex);
  outer_files_ = std::exchange(registry.files, std::move(files));
  outer_file_values_ = std::exchange(registry.file_values, values);
  std::vector<char*> entries = environment_without({});
  for (const std::string& name : names_) {
    registry.values[name] = values.at(name);
    if (!configures_runbook(name)) {
      entries.push_back(registry.entries.emplace_back(name + "=" + values.at(name)).data());
    }
  }
  replace_environment(std::move(entries));
}

AddedVariables::~AddedVariables() {
  VariableRegistry& registry = variable_registry();
  const std::lock_guard lock(registry.mutex);
  registry.files = std::move(outer_files_);
  registry.file_values = std::move(outer_file_values_);
  for (const std::string& name : names_) {
    registry.values.erase(name);
  }
  replace_environment(environment_without(names_));
}

const char* find_variable(const std::string& name) {
  VariableRegistry& registry = variable_registry();
  const std::lock_guard lock(registry.mutex);
  const auto added = registry.values.find(name);
  return added == registry.values.end() ? std::getenv(name.c_str()) : added->second.c_str();
}

VariableValues added_variables() {
  const std::lock_guard lock(variable_registry().mutex);
  return variable_registry().values;
}

std::vector<std::string> added_variable_files() {
  const std::lock_guard lock(variable_registry().mutex);
  return variable_registry().files;
}

VariableValues file_variables() {
  const std::lock_guard lock(variable_registry().mutex);
  return variable_registry().file_values;
}

const char* find_file_variable(const std::string& name) {
  VariableRegistry& registry = variable_registry();
  const std::lock_guard lock(registry.mutex);
  const auto found = registry.file_values.find(name);
  return found == registry.file_values.end() ? nullptr : found->second.c_str();
}

bool is_left_to_env_files(const std::string& name) {
  VariableRegistry& registry = variable_registry();
  const std::lock_guard lock(registry.mutex);
  return !registry.files.empty() &&
         (registry.values.contains(name) || std::getenv(name.c_str()) == nullptr);
}

}  // namespace runbook
