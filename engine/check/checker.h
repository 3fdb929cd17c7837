#pragma once
// Finds what is certainly wrong in a recipe, and in what it requires, before anything runs. The
// analysis itself is Lua (main.lua); C++ gives it the texts, and what modules declare.

#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "engine/base/error.h"
#include "engine/check/effect_site.h"
#include "engine/module/module_list.h"

namespace runbook {

struct Module;
struct Option;

/// Returns the type of the option's value, as annotations write it.
std::string annotated_type(const Option& option);

struct Mistake {
  std::string file;  ///< relative to the project's root if it lies in it
  int line = 0;      ///< from 1
  int column = 0;    ///< in characters, from 1
  Code code = Code::internal;
  std::string message;
  std::string suggestion;  ///< what was meant, as it is to be written; may be empty

  /// Returns the message with the suggestion.
  std::string sentence() const;
};

/// A finding that does not fail the check, such as a step that may end differently in a resume.
struct StepWarning {
  std::string file;
  int line = 0;
  int column = 0;
  std::string message;
  std::string advice;  ///< several lines that show how to change the step

  /// Compares locations, so that a library that several recipes use is reported once.
  bool operator<(const StepWarning& other) const {
    return std::tie(file, line, column) < std::tie(other.file, other.line, other.column);
  }
};

/// Finds mistakes in the recipes of a project, one after the other.
class Checker {
 public:
  /// Returns the definitions of a module for editors. Without a module, `name` is "data", or "" for
  /// the globals.
  using Annotations = std::function<std::string(std::string_view name, const Module* module)>;

  /// Prepares the analysis. The modules must outlive it. REQUIRES: `root` is absolute.
  Checker(std::filesystem::path root, ModuleList modules, Annotations annotations);
  ~Checker();
  Checker(const Checker&) = delete;
  Checker& operator=(const Checker&) = delete;

  /// Returns the mistakes of a recipe and of what it requires, by file, line and column; what is no
  /// Lua is one. Of a file in lib/ also those of a recipe that uses it, if there is one. Throws
  /// Error(file_not_found | file_unreadable | file_too_large). REQUIRES: `file` is absolute.
  std::vector<Mistake> check(const std::filesystem::path& file);
  /// Returns the mistakes that reject a run. Executes no library that the header does not need.
  /// With `shows_null`, the run's null fields read as data.null. Throws likewise.
  std::vector<Mistake> check_before_run(const std::filesystem::path& recipe, bool shows_null);
  /// Returns whether the results so far depend on more than Lua files, such as a sourced script.
  bool has_used_other_files() const;
  /// Returns the side effects of the recipe's steps, without its handlers. Throws likewise, and
  /// with `is_limited` also if the analysis exceeds the limits of check_before_run().
  std::vector<EffectSite> effect_sites(const std::filesystem::path& recipe,
                                       bool is_limited = false);
  /// Returns warnings about the files checked so far. They are not mistakes: the recipes can run.
  const std::set<std::string>& warnings() const;
  const std::set<StepWarning>& step_warnings() const;
  /// Saves the time to free the analysis object by object. Only for a process that is about to
  /// exit.
  void skip_cleanup();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook
