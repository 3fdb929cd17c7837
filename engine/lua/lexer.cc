#include "engine/lua/lexer.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

namespace runbook::lua {
namespace {

bool is_word_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         static_cast<unsigned char>(c) >= 0x80;
}

class Lexer {
 public:
  explicit Lexer(std::string_view source) : source_(source) {}

  /// The next word outside strings and comments; empty at the end.
  std::string_view next_word() {
    while (at_ < source_.size()) {
      const char c = source_[at_];
      if (is_word_character(c)) {
        const std::size_t begin = at_;
        while (at_ < source_.size() && is_word_character(source_[at_])) {
          ++at_;
        }
        return source_.substr(begin, at_ - begin);
      }
      skip(c);
    }
    return {};
  }

  /// Line of the last word.
  int line() {
    line_ += static_cast<int>(std::ranges::count(source_.substr(counted_, at_ - counted_), '\n'));
    counted_ = at_;
    return line_;
  }
  std::size_t position() const { return at_; }

  /// The texts in the argument that begins here, up to its comma or the end of the call; nothing if
  /// no argument does.
  std::optional<NamePlace> argument() {
    at_ = std::min(source_.find_first_not_of(" \t\r\n", at_), source_.size());
    const char first = at_ < source_.size() ? source_[at_] : '\0';
    if (first == '"' || first == '\'') {
      return NamePlace{.texts = {quoted_text()}, .is_whole = true};
    }
    if (first != '(' && first != ',') {
      return std::nullopt;
    }
    return expression();
  }

  /// The texts of the field `name` in the table that is the next argument. REQUIRES: argument() has
  /// just returned.
  std::optional<NamePlace> field_of_next_argument(std::string_view name) {
    if (!is_next(',')) {
      return std::nullopt;
    }
    ++at_;
    return field_of_table(name);
  }

  /// Returns the field `name` of the table that follows, as in `f { … }` or `f({ … })`.
  std::optional<NamePlace> field_of_table(std::string_view name) {
    at_ += is_next('(') ? 1U : 0U;
    while (is_next('{') || is_next(',')) {
      const std::string_view field = next_word();
      if (!is_next('=')) {
        break;
      }
      if (NamePlace value = expression(); field == name) {
        return value;
      }
    }
    return std::nullopt;
  }

  /// The texts in the expression that follows the present character.
  NamePlace expression() {
    ++at_;
    NamePlace place;
    bool has_more = false;
    for (int depth = 0; at_ < source_.size();) {
      const char c = source_[at_];
      const bool closes = c == ')' || c == '}' || c == ']';
      if (depth == 0 && (c == ',' || closes)) {
        break;
      }
      if (c == '"' || c == '\'') {
        place.texts.push_back(quoted_text());
        continue;
      }
      depth += closes ? -1 : (c == '(' || c == '{' || c == '[' ? 1 : 0);
      has_more |= c != ' ' && c != '\t' && c != '\r' && c != '\n';
      skip(c);
    }
    place.is_whole = place.texts.size() == 1 && !has_more;
    return place;
  }

  /// The text of a string that stands here, as an argument with or without parentheses; empty if
  /// none does.
  std::string_view string_argument() const {
    const std::size_t begin = std::min(source_.find_first_not_of(" \t(", at_), source_.size());
    const std::string_view rest = source_.substr(begin);
    if (!rest.starts_with('"') && !rest.starts_with('\'')) {
      return {};
    }
    return rest.substr(1, rest.find(rest.front(), 1) - 1);
  }

  /// The string literals from here to the end, each followed by a NUL character.
  std::string literals() {
    std::string all;
    while (at_ < source_.size()) {
      const char c = source_[at_];
      const std::size_t begin = at_;
      if (c == '"' || c == '\'') {
        all += quoted_text() + '\0';
      } else if (c == '[' && skip_long()) {
        all.append(source_.substr(begin, at_ - begin)).push_back('\0');
      } else {
        skip(c);
      }
    }
    return all;
  }

  /// Returns the words, string literals and other characters, without comments and white space.
  std::vector<std::string_view> tokens() {
    std::vector<std::string_view> all;
    while (!is_at_end()) {
      const std::size_t begin = at_;
      const bool is_comment = source_.substr(at_).starts_with("--");
      if (is_word_character(source_[at_])) {
        next_word();
      } else {
        skip(source_[at_]);
      }
      if (!is_comment) {
        all.push_back(source_.substr(begin, at_ - begin));
      }
    }
    return all;
  }

 private:
  /// Skips white space.
  bool is_at_end() {
    at_ = std::min(source_.find_first_not_of(" \t\r\n", at_), source_.size());
    return at_ == source_.size();
  }

  /// Skips white space, and returns whether this character follows.
  bool is_next(char c) { return !is_at_end() && source_[at_] == c; }

  /// REQUIRES: a quote stands here.
  std::string quoted_text() {
    const std::size_t begin = at_ + 1;
    skip_quoted(source_[at_]);
    std::string text(source_.substr(begin, at_ - begin - 1));
    for (std::size_t at = text.find('\\'); at != std::string::npos; at = text.find('\\', at + 1)) {
      text.erase(at, 1);
    }
    return text;
  }

  void skip(char c) {
    if (c == '"' || c == '\'') {
      skip_quoted(c);
    } else if (source_.substr(at_).starts_with("--")) {
      at_ += 2;
      if (!skip_long()) {
        at_ = std::min(source_.find('\n', at_), source_.size());
      }
    } else if (c != '[' || !skip_long()) {
      ++at_;
    }
  }

  void skip_quoted(char quote) {
    for (++at_; at_ < source_.size() && source_[at_] != quote; ++at_) {
      at_ += source_[at_] == '\\' ? std::size_t{1} : 0;
    }
    at_ = std::min(at_ + 1, source_.size());
  }

  /// [[ … ]], [=[ … ]=] …; false (nothing skipped) if none begins here.
  bool skip_long() {
    const std::size_t level = source_.find_first_not_of('=', at_ + 1);
    if (source_.substr(at_, 1) != "[" || level == std::string_view::npos || source_[level] != '[') {
      return false;
    }
    std::string close(source_.substr(at_, level - at_ + 1));
    close.front() = close.back() = ']';
    const std::size_t end = source_.find(close, level + 1);
    at_ = end == std::string_view::npos ? source_.size() : end + close.size();
    return true;
  }

  std::string_view source_;
  std::size_t at_ = 0;
  std::size_t counted_ = 0;
  int line_ = 1;
};

}  // namespace

std::vector<FunctionSpan> find_functions(std::string_view source) {
  constexpr std::size_t kOther = static_cast<std::size_t>(-1);
  std::vector<FunctionSpan> functions;
  std::vector<std::size_t> open;  // index of a function, or another block
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    if (word == "function") {
      open.push_back(functions.size());
      functions.push_back({lexer.line(), lexer.position() - word.size(), source.size()});
    } else if (word == "do" || word == "if" || word == "repeat") {  // while and for have a do
      open.push_back(kOther);
    } else if ((word == "end" || word == "until") && !open.empty()) {
      if (open.back() != kOther) {
        functions[open.back()].end = lexer.position();
      }
      open.pop_back();
    }
  }
  return functions;
}

std::vector<NamePlace> find_names(std::string_view source) {
  constexpr std::array<std::string_view, 9> kNaming{
      "step", "group", "each", "parallel", "wait_until", "sleep", "gate", "ask", "manual"};
  std::vector<NamePlace> places;
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    if (std::ranges::find(kNaming, word) == kNaming.end()) {
      continue;
    }
    if (std::optional<NamePlace> place = lexer.argument()) {
      place->is_loop = word == "each";
      places.push_back(std::move(*place));
    }
  }
  return places;
}

std::vector<RequiredModule> find_recipe_calls(std::string_view source) {
  if (source.find("run_recipe") == std::string_view::npos) {
    return {};
  }
  std::vector<RequiredModule> calls;
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    if (word == "run_recipe") {
      const int line = lexer.line();
      const std::optional<NamePlace> place = lexer.argument();
      calls.push_back({line, place && place->is_whole ? place->texts.front() : std::string()});
    }
  }
  return calls;
}

std::vector<SecretVariable> find_secret_variables(std::string_view source) {
  std::vector<SecretVariable> secrets;
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    if (word != "secret") {
      continue;
    }
    Lexer call = lexer;
    const std::optional<NamePlace> name = call.argument();
    const std::optional<NamePlace> variable = call.field_of_next_argument("env");
    if (name && name->is_whole && variable && variable->is_whole) {
      secrets.push_back({name->texts.front(), variable->texts.front()});
    }
  }
  return secrets;
}

std::vector<std::string> find_secret_parameter_variables(std::string_view source) {
  std::vector<std::string> variables;
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    Lexer call = lexer;
    const auto variable = word == "secret" ? call.field_of_table("env") : std::nullopt;
    if (variable && variable->is_whole) {
      variables.push_back(variable->texts.front());
    }
  }
  return variables;
}

bool assigns_name(std::string_view source, std::string_view name) {
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    if (word != name) {
      continue;
    }
    const std::size_t next = source.find_first_not_of(" \t\r\n", lexer.position());
    const std::string_view rest = source.substr(std::min(next, source.size()));
    if (rest.starts_with('=') && !rest.starts_with("==")) {
      return true;
    }
  }
  return false;
}

std::vector<std::string_view> find_tokens(std::string_view source) {
  return Lexer(source).tokens();
}

std::string find_literals(std::string_view source) {
  return Lexer(source).literals();
}

bool names_null(std::string_view source) {
  if (source.find("null") == std::string_view::npos) {
    return false;
  }
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    const std::string_view before = source.substr(0, lexer.position() - word.size());
    const std::size_t last = before.find_last_not_of(" \t\r\n");
    if (word == "null" && last != std::string_view::npos && before[last] == '.') {
      return true;
    }
  }
  return source.find("['null']") != std::string_view::npos ||
         source.find("[\"null\"]") != std::string_view::npos;
}

std::vector<RequiredModule> find_required(std::string_view source) {
  std::vector<RequiredModule> required;
  Lexer lexer(source);
  for (auto word = lexer.next_word(); !word.empty(); word = lexer.next_word()) {
    const std::string_view name = word == "require" ? lexer.string_argument() : std::string_view();
    if (!name.empty()) {
      required.push_back({lexer.line(), std::string(name)});
    }
  }
  return required;
}

}  // namespace runbook::lua
