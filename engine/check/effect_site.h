#pragma once
// A call in a recipe's source that may have a side effect, or that creates a step.

#include <string>
#include <string_view>

namespace runbook {

/// For a step, `primitive` is a global such as "gate", and `arguments` is its path. The path of a
/// `run_recipe` without the option `name` has an empty last segment.
struct EffectSite {
  /// The `primitive` of code that the checker cannot follow, and that may create steps.
  static constexpr std::string_view kUnfollowed = "?";
  /// The `primitive` of a call that registers a `finally` handler.
  static constexpr std::string_view kFinally = "finally";

  std::string primitive{};
  std::string step{};         ///< its path, with "*" for each computed part
  std::string site{};         ///< "file:line" in the step's function
  std::string arguments{};    ///< with "…" for each computed part; not masked
  std::string lines{};        ///< each "file:line" that a run may report for it, between newlines
  std::string methods{};      ///< of a JSON-RPC request, separated by spaces; not masked
  std::string recipe{};       ///< the first argument of `run_recipe`
  bool is_temporary = false;  ///< the primitive has CallRole::temporary
  /// Of a question: the names of its option `by`, one on each line, with "…" for a computed one.
  std::string approvers{};
  bool excludes_starter = false;  ///< of a question: its `self_approval` may be false

  bool is_effect() const { return primitive.find('.') != std::string::npos; }
};

}  // namespace runbook
