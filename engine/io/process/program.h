#pragma once
// What is needed to execute a program besides system calls: its environment, its path, and the
// error when it could not be started.

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/io/process/launcher.h"

namespace runbook {

/// "NAME=value" texts, and the pointers exec wants.
class Environment {
 public:
  /// Returns a copy of this process's own environment, without RUNBOOK_LOG.
  static Environment inherited();
  /// Sets a variable, or replaces it.
  void set(std::string_view name, std::string_view value);
  /// Removes a variable, if it is there.
  void unset(std::string_view name);
  /// Returns the value of a variable; `fallback` if it is not set. Valid until the next change.
  std::string_view value_or(std::string_view name, std::string_view fallback) const;
  /// Returns the pointers that exec wants. Valid until the next change.
  const char* const* pointers();

 private:
  std::vector<std::string> entries_;
  std::vector<const char*> pointers_;
};

/// Returns the pointers that exec wants for argv; `arguments` must outlive them.
std::vector<const char*> argument_pointers(const std::vector<std::string>& arguments);

inline constexpr std::string_view kDefaultPath = "/usr/local/bin:/usr/bin:/bin";

/// Returns the absolute path of the program that this PATH has by this name; nothing if there is
/// none. Relative entries of PATH do not count: they would be another place in every folder.
std::optional<std::filesystem::path> find_program(std::string_view name,
                                                  std::string_view path_variable);
/// Returns what to execute for argv[0]: itself if it has a slash, else where it lies on PATH.
/// Throws Error(program_not_found).
std::string locate_program(const std::string& program, std::string_view path_variable);

/// Returns the name of a program without its folder: "terraform".
std::string program_name(const std::string& program);

/// Returns whether the process saves its work at the first signal, and drops it at the second:
/// terraform, tofu and helm, also as a script, or behind sudo. Returns false if it is gone.
bool is_saving_program(int pid);
/// How long they may take for that.
inline constexpr std::chrono::minutes kSavingGrace{10};

/// Returns the local time of day that it is after so long: "21:40:05".
std::string time_of_day(std::chrono::milliseconds from_now);

/// Throws Error(spawn_failed): `what`, and the errno `number`. Transient if waiting may help.
[[noreturn]] void throw_spawn_failed(const std::string& program, std::string_view what, int number);

/// Throws Error(program_not_found | spawn_failed) for a failure that launch() returned.
[[noreturn]] void throw_launch_failed(const std::string& program, const LaunchPlan& plan,
                                      const LaunchResult& launched);

}  // namespace runbook
