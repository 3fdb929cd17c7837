#pragma once
// Finds out why Git cannot read a checkout.

#include <filesystem>
#include <optional>
#include <string>

namespace runbook {

struct GitProblem {
  std::string cause, remedy;
};

/// Returns nullopt if Git works, or if the project is not in a checkout. Runs git, so a session
/// calls it only after another query has failed.
std::optional<GitProblem> find_git_problem(const std::filesystem::path& root);

}  // namespace runbook
