#pragma once
// Makes a line of text of the keys that are typed, where the terminal does not do so.

#include <string>

namespace runbook {

class LineEditor {
 public:
  enum class Outcome { more, done, left };

  /// Takes the next byte: text, backspace, Ctrl-W for a word, Ctrl-U for all, or return, with which
  /// it is done. Ctrl-D leaves if nothing is typed. All other keys do nothing.
  Outcome take(char byte);
  const std::string& text() const { return text_; }

 private:
  enum class Escape { none, begun, sequence };

  bool skip_escape(char byte);
  void erase_character();
  void erase_word();

  std::string text_;
  Escape escape_ = Escape::none;
};

}  // namespace runbook
