#include "engine/lua/json_reader.h"

#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "engine/base/text/utf8.h"
#include "engine/lua/value_builder.h"

namespace runbook::lua {
namespace {

/// The ASCII characters that stand for themselves in a string.
constexpr std::array<bool, 256> kIsPlainInJson = [] {
  std::array<bool, 256> table{};
  for (std::size_t c = ' '; c < 0x80; ++c) {
    table[c] = c != '"' && c != '\\';
  }
  return table;
}();

/// Each function that returns a bool reads one part of the grammar, or fails.
class JsonReader {
 public:
  JsonReader(std::string_view text, ValueBuilder& builder) : text_(text), builder_(builder) {}

  std::size_t offset() const { return at_; }

  bool document(std::size_t deepest) { return value(deepest) && at_ == text_.size(); }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }

  bool take(char wanted) {
    const bool is_there = peek() == wanted;
    at_ += is_there ? 1U : 0U;
    return is_there;
  }

  bool take(std::string_view wanted) {
    const bool is_there = text_.substr(at_).starts_with(wanted);
    at_ += is_there ? wanted.size() : 0U;
    return is_there;
  }

  void skip_blanks() {
    for (char c = peek(); c == ' ' || c == '\n' || c == '\t' || c == '\r'; c = peek()) {
      ++at_;
    }
  }

  bool value(std::size_t levels) {
    skip_blanks();
    bool is_valid = false;
    if (take('"')) {
      is_valid = string();
      builder_.string(string_);
    } else if (take('{')) {
      is_valid = levels > 0 && object(levels - 1);
    } else if (take('[')) {
      is_valid = levels > 0 && array(levels - 1);
    } else {
      is_valid = peek() >= 'a' ? literal() : number();
    }
    skip_blanks();
    return is_valid;
  }

  bool object(std::size_t levels) {
    builder_.start_object();
    skip_blanks();
    if (!take('}')) {
      do {
        if (!key() || !value(levels)) {
          return false;
        }
      } while (take(','));
      if (!take('}')) {
        return false;
      }
    }
    builder_.end_object();
    return true;
  }

  bool key() {
    skip_blanks();
    if (!take('"') || !string()) {
      return false;
    }
    builder_.key(string_);
    skip_blanks();
    return take(':');
  }

  bool array(std::size_t levels) {
    builder_.start_array();
    skip_blanks();
    if (!take(']')) {
      do {
        if (!value(levels)) {
          return false;
        }
      } while (take(','));
      if (!take(']')) {
        return false;
      }
    }
    builder_.end_array();
    return true;
  }

  bool literal() {
    if (take("null")) {
      builder_.null();
    } else if (take("true")) {
      builder_.boolean(true);
    } else if (take("false")) {
      builder_.boolean(false);
    } else {
      return false;
    }
    return true;
  }

  bool digits() {
    const std::size_t begin = at_;
    while (peek() >= '0' && peek() <= '9') {
      ++at_;
    }
    return at_ > begin;
  }

  bool number() {
    const std::size_t begin = at_;
    take('-');
    if (!take('0') && !digits()) {
      return false;
    }
    const std::size_t end_of_whole = at_;
    if (take('.') && !digits()) {
      return false;
    }
    if (take('e') || take('E')) {
      at_ += peek() == '+' || peek() == '-' ? 1U : 0U;
      if (!digits()) {
        return false;
      }
    }
    return add_number(text_.substr(begin, at_ - begin), at_ == end_of_whole);
  }

  bool add_number(std::string_view text, bool is_whole) {
    const char* end = text.data() + text.size();
    if (std::int64_t whole = 0;
        is_whole && std::from_chars(text.data(), end, whole).ec == std::errc()) {
      builder_.number_integer(whole);
      return true;
    }
    double number = 0;
    if (std::from_chars(text.data(), end, number).ec != std::errc()) {
      number = std::strtod(std::string(text).c_str(), nullptr);  // rounds to zero or infinity
    }
    if (std::isinf(number)) {
      return false;
    }
    if (is_whole) {
      builder_.verbatim(text);
    } else {
      builder_.number_float(number);
    }
    return true;
  }

  /// Returns the characters up to the next quote, escape or invalid byte.
  std::string_view unescaped_run() {
    const std::size_t begin = at_;
    std::size_t end = begin;
    bool is_ascii = true;
    for (; end < text_.size(); ++end) {
      const auto c = static_cast<unsigned char>(text_[end]);
      if (!kIsPlainInJson[c]) {
        if (c < 0x80) {
          break;
        }
        is_ascii = false;
      }
    }
    std::string_view run = text_.substr(begin, end - begin);
    run = is_ascii ? run : run.substr(0, invalid_utf8(run));
    at_ += run.size();
    return run;
  }

  /// Behind the opening quote. Sets `string_`.
  bool string() {
    string_ = unescaped_run();
    if (take('"')) {
      return true;
    }
    buffer_ = string_;
    while (take('\\')) {
      if (!escape()) {
        return false;
      }
      buffer_ += unescaped_run();
    }
    string_ = buffer_;
    return take('"');
  }

  bool escape() {
    constexpr std::string_view kLetters = "\"\\/bfnrt";
    constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
    if (const std::size_t found = kLetters.find(peek()); found != std::string_view::npos) {
      buffer_ += kMeanings[found];
      ++at_;
      return true;
    }
    std::uint32_t code = 0;
    if (!code_unit(code) || (code & 0xFC00U) == 0xDC00U) {
      return false;
    }
    if ((code & 0xFC00U) == 0xD800U) {
      std::uint32_t low = 0;
      if (!take('\\') || !code_unit(low) || (low & 0xFC00U) != 0xDC00U) {
        return false;
      }
      code = 0x10000U + ((code & 0x3FFU) << 10U) + (low & 0x3FFU);
    }
    append_utf8(buffer_, code);
    return true;
  }

  /// "u" and four hex digits.
  bool code_unit(std::uint32_t& code) {
    if (!take('u') || text_.size() - at_ < 4) {
      return false;
    }
    const char* begin = text_.data() + at_;
    at_ += 4;
    return std::from_chars(begin, begin + 4, code, 16).ptr == begin + 4;
  }

  std::string_view text_;
  ValueBuilder& builder_;
  std::size_t at_ = 0;
  std::string_view string_;  ///< the latest, in the text or in `buffer_`
  std::string buffer_;
};

}  // namespace

std::optional<std::size_t> read_json(std::string_view text, std::size_t deepest,
                                     ValueBuilder& builder) {
  JsonReader reader(text, builder);
  return reader.document(deepest) ? std::nullopt : std::optional(reader.offset());
}

}  // namespace runbook::lua
