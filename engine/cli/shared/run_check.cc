#include "engine/cli/shared/run_check.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstddef>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/check/checker.h"
#include "engine/check/recipe_calls.h"
#include "engine/cli/reference/definitions.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

/// Returns a hash of the sources and the build.
std::string run_check_key(const RunOptions& options, const ModuleList& modules) {
  std::error_code unknown;  // then the version alone identifies the build
  const auto built = std::filesystem::last_write_time(options.program, unknown);
  return to_hex(sha256(fmt::format("{} {} {}", RUNBOOK_VERSION, built.time_since_epoch().count(),
                                   Json(reachable_sources(options, modules)).dump())));
}

/// By file, line and column, so that a library that several recipes use is reported once.
using Mistakes = std::map<std::tuple<std::string, int, int>, Mistake>;

/// Returns the mistakes in the recipe and in those that it calls, except in installed files.
Mistakes run_check_mistakes(const RunOptions& options, const ModuleList& modules,
                            Checker& checker) {
  Mistakes mistakes;
  const auto add = [&](const std::vector<Mistake>& found) {
    for (const Mistake& mistake : found) {
      if (!is_installed(options.root / find_named_file(options.root, mistake.file))) {
        mistakes.try_emplace({mistake.file, mistake.line, mistake.column}, mistake);
      }
    }
  };
  RecipeCalls calls(options.project(), modules);
  calls.follow(options.recipe);
  add(calls.mistakes());
  std::set<std::filesystem::path> recipes{options.recipe};
  for (const FollowedCall& call : calls.calls()) {
    recipes.insert(call.recipe);
  }
  for (const std::filesystem::path& recipe : recipes) {
    if (!is_installed(recipe)) {
      add(checker.check_before_run(recipe, options.shows_null));
    }
  }
  return mistakes;
}

Error rejection_of_mistakes(const Mistakes& mistakes, const RunOptions& options) {
  constexpr std::size_t kListedMistakes = 3;
  const std::size_t count = mistakes.size();
  std::string message =
      fmt::format("{} was not executed, because it has {}:", options.recorded_recipe(),
                  count == 1 ? "a mistake" : fmt::format("{} mistakes", count));
  std::size_t listed = 0;
  for (const auto& [place, mistake] : mistakes) {
    if (++listed <= kListedMistakes) {
      message += "\n  " + one_line(fmt::format("{}:{}: {} {}", mistake.file, mistake.line,
                                               code_text(mistake.code), mistake.sentence()),
                                   500);
    }
  }
  return advised_error(
      Code::recipe_mistake, std::move(message),
      format_advice("correct the recipe, or end a line that is right with the comment -- runbook: "
                    "ignore. To list all mistakes: {}",
                    CommandLine{.command = "check", .words = {typed_recipe(options)}}));
}

/// Does not sync or report errors: after a lost or partial write, the next session checks again.
void write_check_cache(const std::filesystem::path& cache, const std::string& hash) {
  try {
    make_private_directory(cache.parent_path());
  } catch (const Error&) {
    return;
  }
  const FileDescriptor file(::open(cache.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (file.valid()) {
    std::ignore = ::write(file.get(), hash.data(), hash.size());
  }
}

void check_for_run(const RunOptions& options, const Context& context) {
  if (is_installed(options.recipe)) {
    return;
  }
  const std::string recipe = options.recorded_recipe();
  const std::string key = run_check_key(options, context.modules);
  const std::filesystem::path cache = options.state_folder / "checked" / to_hex(sha256(recipe));
  try {
    if (read_file(cache) == key) {
      return;
    }
  } catch (const Error&) {  // the recipe is checked
  }
  Mistakes mistakes;
  bool may_cache = options.dry_run == nullptr && !options.shows_null;
  try {
    Checker checker(options.root, context.modules, checker_definitions);
    mistakes = run_check_mistakes(options, context.modules, checker);
    may_cache = may_cache && !checker.has_used_other_files();
  } catch (const Error& error) {  // cached too, because the check would only fail again
    context.warn("unchecked_recipe",
                 fmt::format("{} could not be checked: {}", recipe, one_line(error.message)));
  }
  if (!mistakes.empty()) {
    throw rejection_of_mistakes(mistakes, options);
  }
  if (may_cache) {
    write_check_cache(cache, key);
  }
}

}  // namespace

void enable_run_check(RunOptions& options, const Context& context) {
  options.check_recipe = [&context](const RunOptions& session) { check_for_run(session, context); };
}

}  // namespace runbook
