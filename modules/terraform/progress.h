#pragma once
// Follows an apply by what terraform prints while it works.

#include <map>

#include "engine/base/json.h"

namespace runbook::terraform {

/// The progress of an apply.
class Progress {
 public:
  /// Takes the `changes` that `plan` returns.
  explicit Progress(const Json& changes);

  /// Reads a line of stdout, or of stderr, which needs a Progress of its own. Returns false for one
  /// not to be logged: it is of the state, which terraform prints on stderr if it cannot store it.
  bool hear(std::string_view line);

  /// Returns how many changes are done; imports, moves and what is forgotten never count.
  std::size_t done() const { return done_; }
  /// Returns how many changes the plan has.
  std::size_t all() const { return changes_.size(); }
  /// Returns "3 of 12: making aws_db.main"; empty before the first change.
  const std::string& text() const { return text_; }
  /// Returns, by address, the id of everything that terraform has begun to make; empty if it had no
  /// answer yet.
  const std::map<std::string, std::string>& made() const { return made_; }
  /// Returns whether terraform has started a provider action.
  bool has_started_action() const { return has_started_action_; }
  /// Returns the state that terraform has printed on this stream; empty if it has stored it.
  const std::string& printed_state() const { return printed_state_; }

 private:
  std::map<std::string, std::string> changes_;  ///< address → action
  std::map<std::string, std::string> made_;
  std::size_t done_ = 0;
  std::string text_, printed_state_;
  bool prints_state_ = false;
  bool has_started_action_ = false;
};

}  // namespace runbook::terraform
