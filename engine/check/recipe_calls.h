#pragma once
// Follows run_recipe() from recipe to recipe without running them, and checks each call.

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/check/analyser.h"
#include "engine/check/checker.h"
#include "engine/module/module_list.h"
#include "engine/recipe/header.h"
#include "engine/recipe/project.h"

namespace runbook {

/// A call whose recipe exists.
struct FollowedCall {
  WrittenCall written;
  std::filesystem::path recipe;  ///< absolute
  std::optional<Header> header;  ///< absent: the recipe has none, or it does not load
};

/// The calls with a literal name in some recipes, in their libraries, and in the recipes they call.
class RecipeCalls {
 public:
  /// The modules must outlive it.
  RecipeCalls(Project project, ModuleList modules);

  /// Adds the calls of a recipe, unless it was reached before. Throws as read_file() does.
  /// REQUIRES: `recipe` is canonical.
  void follow(const std::filesystem::path& recipe);

  const std::vector<FollowedCall>& calls() const { return calls_; }
  /// Returns missing recipes, cycles, and unknown or missing parameters.
  const std::vector<Mistake>& mistakes() const { return mistakes_; }

 private:
  void follow_call(const std::filesystem::path& caller, WrittenCall written);
  const std::optional<Header>& header_of(const std::filesystem::path& recipe);
  void check_parameters(const FollowedCall& call);
  void check_cycle(const FollowedCall& call);
  void check_env_files(const FollowedCall& call);

  Project project_;
  ModuleList modules_;
  std::unique_ptr<Analyser> analyser_;  ///< null until a source mentions run_recipe
  std::set<std::filesystem::path> reached_;
  std::vector<std::filesystem::path> callers_;  ///< the chain that is being followed
  std::map<std::filesystem::path, std::optional<Header>> headers_;
  std::vector<FollowedCall> calls_;
  std::vector<Mistake> mistakes_;
};

}  // namespace runbook
