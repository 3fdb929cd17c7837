#pragma once
// A card: what a session says when it stops and somebody has to act. A head, named blocks, and
// below them what to type.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/base/decision.h"
#include "engine/base/error.h"
#include "engine/view/style.h"

namespace runbook {

class Card {
 public:
  /// Refers to both, which must outlive it. head() comes first; say() and next() end the blocks.
  Card(const Style& style, const StateOption& state_option)
      : style_(style), state_option_(state_option) {}

  /// Begins the card: "RB0612  a command ended with an error". `sentence` replaces that of the
  /// code.
  void head(Code code, Color color, std::string_view sentence = {});
  /// Adds a name, and beside it prose, which is wrapped.
  void block(std::string_view name, std::string_view text, Color color = Color::none);
  /// Adds the same for what has to be copied or recognised: on one line, of 2000 bytes at most.
  void exact(std::string_view name, std::string_view text);
  /// Adds "FILE:LINE" and as much of its code as fits beside it, or else below it.
  void source(std::string_view name, const std::string& site, const std::string& code);
  /// Adds what a program has printed, as it is. REQUIRES: lines without control characters.
  void quote(const std::vector<std::string>& lines);
  /// Adds prose without a name.
  void line(std::string_view text);
  /// Adds a sentence below all that.
  void say(std::string_view sentence);
  /// Adds "Next:" and the answers. Unless it `prints_all`, it omits the minor ones, and names the
  /// command that lists them.
  void next(const Decision& decision, bool prints_all = false);
  /// Adds a heading such as "Next:" directly below the blocks.
  void begin_answers(std::string_view heading);
  /// Ends each later name's blocks with an ellipsis after this many rows; 0: no limit.
  /// REQUIRES: a width of at least 60.
  void limit_blocks(std::size_t rows) { most_rows_ = rows; }
  /// Returns whether limit_blocks() has omitted text.
  bool is_shortened() const { return is_shortened_; }

  /// Returns the card, behind an empty line, once.
  std::string take() {
    close();
    return std::move(text_);
  }

 private:
  std::size_t room_beside(std::size_t indentation) const;
  void framed(std::string_view line);
  void row(std::string_view name, std::string_view text);
  std::string shortened(const std::string& line);
  void answer(Answer shown);
  void close();

  const Style& style_;
  const StateOption& state_option_;
  std::string text_;
  bool open_ = false;  ///< blocks may follow
  std::size_t most_rows_ = 0;
  std::size_t block_rows_ = 0;  ///< since the last name
  bool is_shortened_ = false;
};

/// Applies with_shown_steps() to each command.
Decision with_typed_steps(Decision decision, const RunState& state);

/// Returns "Next:", and the command below it.
std::string next_command_lines(std::string_view command);
/// Returns "Next:" and the commands, without a card. A single command has no explanation.
std::string next_lines(const Decision& decision, const RunState& state,
                       const StateOption& state_option);
/// Returns "3 steps are done and kept. State saved.", or that none is done yet.
std::string kept_sentence(const RunState& state);

}  // namespace runbook
