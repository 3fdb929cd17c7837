#pragma once
// The record of a dry run: the calls that it skipped, and how far they can be trusted.
//
// A call is *certain* if the real run makes it, provided that earlier calls succeed and gates are
// approved. After the first stale read, abandoned step or use of a guessed value, every later call
// is *assumed*.

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/journal/event.h"
#include "engine/step/preview.h"

namespace runbook {

/// One entry of a plan. Its strings may still contain secrets.
struct PlanItem {
  enum class Type {
    call,        ///< a call with a side effect, which was skipped or simulated
    gate,        ///< assumed to be approved
    ask,         ///< a question with fields
    manual,      ///< a change that the operator makes
    sleep,       ///< returned at once
    stale_read,  ///< the step's first read after a skipped change
    abandoned,   ///< the rest of the step was not planned
    command,     ///< a call with `reads = true`, which was executed
    log          ///< a line of the recipe
  };
  Type type = Type::call;
  std::string step{};  ///< empty outside steps
  std::string site{};  ///< "file:line", or empty
  std::string text{};
  Preview preview{};  ///< of a call; other types use only `verdict` and `note`
  bool is_certain = true;
  std::string primitive{};
  Json options{};  ///< of a call, in stored form
};

/// Returns the stored form of a value that the dry run cannot know. `origin` names it for the
/// operator: "the result of process.run".
Json unknown_value(const std::string& origin);
/// Returns the stored form of a table of which only `fields` (an object, or null) are known. If
/// `is_guess`, reading one of them makes later calls assumed.
Json partial_table(const std::string& origin, Json fields, bool is_guess);

/// Returns the item for a step, or for the recipe, that ends at an error which the dry run caused.
PlanItem abandoned_item(const std::string& step, const Error& error);

/// Loop thread only. The planner owns it, and it outlives the session.
class DryRun {
 public:
  /// `scratch` takes the place of the run's directory.
  explicit DryRun(std::filesystem::path scratch) : scratch_(std::move(scratch)) {}

  const std::filesystem::path& scratch() const { return scratch_; }
  const std::vector<PlanItem>& items() const { return items_; }
  /// Returns why later calls are assumed; empty while they are certain.
  const std::string& assumption() const { return assumption_; }
  /// Returns whether the step ended after the plan began to rest on an assumption.
  bool is_assumed(const std::string& step) const { return assumed_steps_.contains(step); }
  bool is_abandoned(const std::string& step) const { return abandoned_steps_.contains(step); }
  /// Returns whether data from this source may lack a change that was skipped.
  bool is_stale(Source source) const;

  /// Adds an item that changes nothing, labelled with the current certainty.
  void add(PlanItem item);
  /// Adds a skipped call, whose preview got its data from `source`.
  void add_call(PlanItem item, Source source);
  /// Notes a read or a wait. `text` describes it.
  void add_read(const std::string& step, const std::string& site, const std::string& text,
                Source source);
  /// Adds a question, and returns its placeholder result in stored form.
  Json add_question(const std::string& step, Kind kind, const event::GateOpened& asked,
                    bool is_answered);
  /// Adds a sleep inside `parent`. Abandons that step if it seems to poll in a loop.
  void add_sleep(const std::string& parent, const std::string& step, const std::string& duration);
  /// Makes later calls assumed. The first reason is kept.
  void assume(std::string why);

  /// Returns whether the error may be due to the dry run, so that a real run might not have it.
  bool is_caused_by_plan(const Error& error) const;
  /// Notes that the step ended at such an error, and returns its unknown result in stored form.
  Json abandon(const std::string& step, const Error& error);
  /// Notes that the step has ended. If it `has_failed`, a real run would fail there too.
  void end_step(const std::string& step, bool has_failed);
  /// Ends the record, so that reads made for cleaning up do not affect it.
  void close() { is_closed_ = true; }

  Simulation simulation;

 private:
  std::filesystem::path scratch_;
  std::vector<PlanItem> items_;
  std::string assumption_;
  bool is_closed_ = false;
  bool has_changed_world_ = false;
  bool has_unsimulated_change_ = false;
  std::set<std::string> stale_steps_;
  std::set<std::string> assumed_steps_;
  std::set<std::string> abandoned_steps_;
  std::set<std::string> failed_steps_;
  std::map<std::string, int> sleeps_;  ///< by enclosing step
};

}  // namespace runbook
