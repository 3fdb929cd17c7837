#include "engine/cli/shared/run_check.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/command_text.h"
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

namespace runbook {
namespace {

/// Returns a hash of the sources and the build.
std::string run_check_key(const RunOptions& options, const ModuleList& modules) {
  std::error_code unknown;  // then the version alone identifies the build
  const auto built = std::filesystem::last_write_time(options.program, unknown);
  return to_hex(sha256(fmt::format("{} {} {}", RUNBOOK_VERSION, built.time_since_epoch().count(),
                                   Json(reachable_sources(options, modules)).dump())));
}

/// Returns the findings in the recipe and in those that it calls, except in installed files.
std::set<StepWarning> run_check_findings(const RunOptions& options, const ModuleList& modules,
                                         Checker& checker) {
  RecipeCalls calls(options.project(), modules);
  calls.follow(options.recipe);
  std::set<std::filesystem::path> recipes{options.recipe};
  for (const FollowedCall& call : calls.calls()) {
    recipes.insert(call.recipe);
  }
  std::set<StepWarning> findings;
  for (const Mistake& mistake : calls.mistakes()) {
    findings.insert({mistake.file, mistake.line, mistake.column, mistake.sentence(), ""});
  }
  for (const std::filesystem::path& recipe : recipes) {
    if (!is_installed(recipe)) {
      findings.merge(checker.check_before_run(recipe));
    }
  }
  std::erase_if(findings, [&options](const StepWarning& finding) {
    return is_installed(options.root / find_named_file(options.root, finding.file));
  });
  return findings;
}

std::vector<std::string> run_check_lines(const std::set<StepWarning>& findings,
                                         const std::string& recipe) {
  constexpr std::size_t kMostFindings = 3;
  std::vector<std::string> lines;
  for (const StepWarning& finding : findings) {
    if (lines.size() == kMostFindings) {
      lines.push_back(fmt::format("and {} more. To list them: {}", findings.size() - kMostFindings,
                                  command_text("check", {recipe})));
      break;
    }
    const std::string& advice = finding.advice;
    lines.push_back(one_line(fmt::format("{}:{}: {}{}{}", finding.file, finding.line,
                                         finding.message, advice.empty() ? "" : ". ", advice),
                             500));
  }
  return lines;
}

std::string key_with_findings(const std::string& key, const std::vector<std::string>& findings) {
  return to_hex(sha256(fmt::format("{}\n{}", key, fmt::join(findings, "\n"))));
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

// The cache has only a hash of the findings, because they quote the source, which may contain a
// secret. It confirms those that the run has `recorded`.
RecipeCheck check_for_run(const RunOptions& options, const ModuleList& modules,
                          const std::vector<std::string>& recorded) {
  if (is_installed(options.recipe)) {
    return {};
  }
  const std::string recipe = options.recorded_recipe();
  const std::string key = run_check_key(options, modules);
  const std::filesystem::path cache = options.state_folder / "checked" / to_hex(sha256(recipe));
  std::string cached;
  try {
    cached = read_file(cache);
  } catch (const Error&) {  // the recipe is checked
  }
  if (cached == key) {
    return {};
  }
  RecipeCheck result;
  if (cached == key_with_findings(key, recorded)) {
    result.warnings = recorded;
    return result;
  }
  std::string outcome = key;  // also after a failed check, which would only fail again
  try {
    Checker checker(options.root, modules, checker_definitions);
    result.warnings = run_check_lines(run_check_findings(options, modules, checker), recipe);
    if (!result.warnings.empty()) {
      outcome = key_with_findings(key, result.warnings);
    }
  } catch (const Error& error) {
    result.warnings = {fmt::format("{} could not be checked: {}", recipe, one_line(error.message))};
  }
  if (options.dry_run == nullptr && outcome != cached) {
    write_check_cache(cache, outcome);
  }
  return result;
}

}  // namespace

void enable_run_check(RunOptions& options, const ModuleList& modules) {
  options.check_recipe = [modules, other = std::move(options.check_recipe)](
                             const RunOptions& session, const std::vector<std::string>& recorded) {
    RecipeCheck check = check_for_run(session, modules, recorded);
    if (other) {
      const std::vector<std::string> warnings = other(session, recorded).warnings;
      check.warnings.insert(check.warnings.begin(), warnings.begin(), warnings.end());
    }
    return check;
  };
}

}  // namespace runbook
