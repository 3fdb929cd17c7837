#pragma once
// The result of a dry run. Secrets are masked in all its strings.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/notices/notice.h"
#include "engine/journal/run_observer.h"
#include "engine/step/dry_run.h"

namespace runbook {

struct OmittedContent {
  std::string name{};
  bool is_new = false;    ///< otherwise it is deleted
  std::size_t lines = 0;  ///< of a file; 0 for an object
};

struct PlanEntry {
  PlanItem item;                      ///< without the preview's differences
  std::vector<std::string> diff;      ///< those differences, as the lines of a unified diff
  std::vector<std::string> sql{};     ///< the lines of a command's standard input, if it is SQL
  std::vector<std::string> inputs{};  ///< its environment and any other input, for --verbose
  /// `diff` without the content of the objects and long files that are created or deleted
  std::vector<std::string> short_diff{};
  std::vector<OmittedContent> omitted{};  ///< what `short_diff` lacks
};

/// A side effect in the recipe's source that the plan did not evaluate.
struct UnreachedCall {
  std::string step{};  ///< with "*" for each computed part
  std::string site{};
  std::string text{};

  bool operator==(const UnreachedCall&) const = default;
};

struct PlanStep {
  enum class State {
    planned,    ///< the plan lists all its side effects
    assumed,    ///< a real run may make other calls
    abandoned,  ///< it was not planned to its end
    kept,       ///< of a resume: it finished earlier, and does not run again
    failed      ///< a real run would fail here
  };
  std::string path;
  State state = State::planned;
  Kind kind = Kind::step;
};

struct PlanCounts {
  std::size_t change = 0;
  std::size_t unchanged = 0;
  std::size_t unknown = 0;
};

struct Plan {
  std::string recipe;
  std::string resumed_run;         ///< empty for a new run
  std::vector<PlanEntry> entries;  ///< in the order of the recipe
  std::vector<PlanStep> steps;     ///< in the order in which they began
  std::string assumption;          ///< why some calls are assumed; empty if all are certain
  std::optional<PlanItem> stop;    ///< where and why the plan ended before the recipe did
  std::string last_run;            ///< the successful run that `not_reached` is taken from
  std::vector<std::string> not_reached;
  std::size_t finally_count = 0;  ///< `finally` functions, which are not planned
  std::vector<Notice> notes;      ///< paragraphs for the operator
  /// By note: its wording in the text of a plan that has not reached every call.
  std::map<std::string, std::string> partial_notes;
  std::optional<RunReport> failure;  ///< a real run would fail, or the dry run was interrupted
  bool is_undo = false;              ///< the plan is for undoing `resumed_run`
  Json parameters = Json::value_t::null;
  std::vector<UnreachedCall> may_also_run{};
  std::vector<std::string> remaining_steps{};         ///< in order; written as in `may_also_run`
  bool is_source_checked = false;                     ///< `may_also_run` has been computed
  std::map<std::string, std::string> handle_sites{};  ///< "file:line" by numbered name: "chain 2"

  PlanCounts counts() const;
  /// Returns whether a real run may have side effects that are not listed.
  bool is_incomplete() const { return !assumption.empty() || stop.has_value(); }
  /// Returns the exit code for --exit-code: 0, 4 for changes, or 5 for only unknowns.
  int drift_exit_code() const;
};

/// Returns "change", "unchanged" or "unknown" for an item that counts in the summary; else empty.
std::string_view verdict_name(const PlanItem& item);
/// Returns the name that the JSON output has: "stale_read".
std::string_view item_type_name(PlanItem::Type type);

}  // namespace runbook
