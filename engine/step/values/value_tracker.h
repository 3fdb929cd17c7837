#pragma once
// Records which parameters and inherited variables each step uses, and decides which value `env`
// returns after a correction.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "engine/base/json.h"
#include "engine/journal/records/used_values.h"

namespace runbook {

struct Scope;
struct Session;

/// Loop thread only.
class ValueTracker {
 public:
  enum class Corrections : std::uint8_t {
    followed,
    /// The command answers the last session's question. A pasted command lacks the prefix
    /// `NAME=value`, so an absent variable has the value that the question was about.
    answered,
    ignored,    ///< the run keeps its recorded values
    forbidden,  ///< likewise, and nothing is recorded: a cancel or an undo
  };

  explicit ValueTracker(Session& session) : session_(session) {}
  static ValueTracker& of(Session& session);

  /// Call it before --rerun discards any record.
  void begin_session(Corrections corrections);

  /// Returns the run's value of the variable, unless the present one applies or there is none.
  std::optional<Json> kept_variable(const std::string& name) const;
  /// Returns the value that `env` has instead of its recorded result, and records a correction.
  Json corrected_variable(const std::string& name, const Json& recorded);
  /// Records the changes of all variables that the run has used, before finished work is compared.
  void record_changed_variables();
  /// Makes the corrections the run's recorded values, once the session may act.
  void apply_corrections();

  /// Starts to record the parameters of steps, even if they use none.
  void watch_parameters();
  /// `name` is nullopt for all of them. `scope` is null if the reader is unknown.
  void add_parameter(const Scope* scope, const std::optional<std::string>& name);
  /// Adds a variable that is taken from the environment without recording its value.
  void add_inherited_variable(const Scope& scope, const std::string& name);
  /// Marks the start or end of the recipe's outermost `setup`.
  void set_in_setup(bool is_inside);
  /// Call it just before the event that gives the step its result.
  void end_step(const StepState& step);

 private:
  bool keeps_variables() const { return corrections_ >= Corrections::ignored; }
  std::optional<std::string> present_variable(const std::string& name) const;
  VariableVersions valid_corrections(const std::string& name) const;
  bool record_fingerprint(const std::string& name);
  UsedValues* values_of(const Scope& scope);

  Session& session_;
  Corrections corrections_ = Corrections::followed;
  bool may_act_ = false;
  bool watches_parameters_ = false;
  std::map<std::string, Json> recorded_;  ///< by variable: a result of `env` other than a default
  std::map<std::string, bool> fingerprinted_;               ///< the results of record_fingerprint()
  std::unordered_map<std::string, UsedValues> unfinished_;  ///< by path, for all attempts
  std::set<std::string> read_in_session_;
  std::optional<UsedValues> setup_;  ///< while one runs
  std::optional<UsedValues> last_recorded_ = UsedValues();
  Sequence unattributed_read_ = 0;  ///< the last event before it
};

}  // namespace runbook
