#pragma once
// A Decision as the resume form offers it. The form submits only the ID of an answer, and the
// server looks up its options.

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/decision.h"
#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/view/run_page.h"

namespace runbook::web {

/// Returns the name of the field that decides an entry of a plan, or a placeholder of a command.
inline std::string plan_field(std::size_t position) {
  return "verdict." + std::to_string(position + 1);
}

inline constexpr const char* kRenamePlaceholder = "NEW=OLD";

struct OfferedAnswer {
  using Options = std::vector<std::pair<std::string, std::string>>;  ///< names and unquoted values

  std::string meaning{};
  std::string command{};             ///< as it is printed, without --state; may be empty
  std::optional<Options> options{};  ///< of its `resume`; nothing if the form cannot give it

  /// Changes with the meaning and the command, so an outdated form selects nothing.
  [[nodiscard]] std::string id() const;
  /// Returns whether it has --same NEW=OLD. The form's field `renamed` replaces that value.
  [[nodiscard]] bool needs_names() const;
};

struct OfferedAnswers {
  std::string heading{};
  std::vector<std::string> findings{};
  std::vector<OfferedAnswer> answers{};
  bool is_choice = false;

  /// Returns whether the form can give any of the answers.
  [[nodiscard]] bool has_selectable() const;
};

/// Returns the answers to the stop that the journal has recorded. Returns none if the form can only
/// give a plain resume, or if the stop has controls of its own.
OfferedAnswers recorded_answers(const RunState& state, const RunFacts& facts);

/// Encodes the decision of an error that has rejected a resume of `run`; null if it has none.
Json rejection_json(const Error& error, const std::string& run);
OfferedAnswers read_rejection(const Json& rejection);

}  // namespace runbook::web
