#include "engine/base/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/json_exchange.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/utf8.h"
#include "engine/base/text/valid_text.h"
#include "engine/base/verbatim_scalar.h"

namespace runbook {

namespace {

struct Position {
  std::size_t line = 1;
  std::size_t column = 1;
};

Position position_of(std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, std::min(offset, text.size()));
  const auto newline = before.rfind('\n');
  return {static_cast<std::size_t>(std::ranges::count(before, '\n')) + 1,
          newline == std::string_view::npos ? before.size() + 1 : before.size() - newline};
}

/// What people take from other languages into JSON, at the place where the reader stopped; empty if
/// it is something else.
std::string_view foreign_form(std::string_view text, std::size_t offset) {
  const char found = offset < text.size() ? text[offset] : '\0';
  const std::string_view before = trimmed(text.substr(0, std::min(offset, text.size())));
  if (trimmed(text).empty()) {
    return "the input is empty";
  }
  if (before.ends_with(',') && (found == '}' || found == ']')) {
    return found == '}' ? "JSON does not allow a comma before }"
                        : "JSON does not allow a comma before ]";
  }
  if (found == '/' || found == '#') {
    return "JSON does not allow comments";
  }
  if (found == '\'') {
    return "JSON strings must use double quotes";
  }
  const std::string_view rest = text.substr(std::min(offset, text.size()));
  if (rest.starts_with("“") || rest.starts_with("”")) {
    return "found a curly quote; use a straight quote";
  }
  const bool is_word = (found >= 'a' && found <= 'z') || (found >= 'A' && found <= 'Z');
  const bool is_inside = !before.empty() && before.find_last_of("{[:,") == before.size() - 1;
  return is_word && is_inside
             ? "strings must be in double quotes; only true, false and null are unquoted"
             : "";
}

Error invalid(std::string_view text, std::string_view what, std::size_t offset,
              std::string_view reason) {
  const Position at = position_of(text, offset);
  Json detail = {{"line", at.line}, {"column", at.column}};
  std::string_view known = foreign_form(text, offset);
  if (known.empty()) {
    known = left_from_page(text, at.line);
  }
  if (!known.empty()) {
    detail["reason"] = reason = known;  // it quotes nothing
  }
  return Error(Code::json_invalid, fmt::format("{}:{}:{}: {}", what, at.line, at.column, reason),
               {}, std::move(detail))
      .with_effect(EffectDone::none);
}

/// "[json.exception.parse_error.101] parse error at line 1, column 2: syntax error while …" → the
/// part after the position.
std::string_view reason_of(std::string_view message) {
  const auto position = message.find("column ");
  const auto colon = message.find(": ", position == std::string_view::npos ? 0 : position);
  return colon == std::string_view::npos ? message : message.substr(colon + 2);
}

/// Without what it quotes of a longer text: that may be a secret, and nobody knows it yet.
std::string without_quote(std::string reason, std::string_view read) {
  constexpr std::size_t kTooLittle = 4;  // '<' helps a person, and gives nothing away
  const std::string quote = fmt::format("; last read: '{}'", read);
  const std::size_t at = reason.find(quote);
  if (read.size() > kTooLittle && at != std::string::npos) {
    reason.erase(at, quote.size());
  }
  return reason;
}

/// Builds what nlohmann's own reader would, but for two things: nesting has a limit, and an integer
/// of more than 64 bits stays its digits instead of becoming a rounded float.
class Builder {
 public:
  Builder(std::string_view text, std::size_t deepest, bool is_verbatim = false)
      : text_(text), deepest_(deepest), is_verbatim_(is_verbatim) {}

  bool is_at_depth_limit() const { return open_.size() == deepest_; }

  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(Json::number_integer_t value) { return add(value); }
  bool number_unsigned(Json::number_unsigned_t value) { return add(value); }
  bool number_float(Json::number_float_t value, const std::string& digits) {
    const bool whole = digits.find_first_not_of("-0123456789") == std::string::npos;
    return whole ? add(is_verbatim_ ? verbatim_scalar(digits) : Json(digits)) : add(value);
  }
  bool string(std::string& value) { return add(std::move(value)); }
  bool binary(Json::binary_t&) { return false; }  // JSON text has none
  bool key(std::string& value) {
    ParseBudget::charge_key(value);
    key_ = std::move(value);
    return true;
  }
  bool start_object(std::size_t) { return open(Json::object()); }
  bool start_array(std::size_t) { return open(Json::array()); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool parse_error(std::size_t offset, const std::string& read, const Json::exception& error) {
    const std::string reason = without_quote(std::string(reason_of(error.what())), read);
    refuse(offset == 0 ? 0 : offset - 1, valid_text(reason));  // it quotes bytes
    return false;
  }

  Json result(std::string_view what) {
    if (!reason_.empty()) {
      throw invalid(text_, what, offset_, reason_);
    }
    return std::move(root_);
  }

 private:
  bool add(Json value) {
    place(std::move(value));
    return true;
  }
  Json& place(Json value) {
    ParseBudget::charge_value(value);
    if (open_.empty()) {
      return root_ = std::move(value);
    }
    Json& parent = *open_.back();
    if (parent.is_array()) {
      return ParseBudget::append(parent, std::move(value));
    }
    return parent[key_] = std::move(value);
  }
  bool open(Json value) {
    if (is_at_depth_limit()) {
      refuse(deepest_bracket(), fmt::format("nested deeper than {} levels", deepest_));
      return false;
    }
    open_.push_back(&place(std::move(value)));
    return true;
  }
  bool close() {
    open_.pop_back();
    return true;
  }
  void refuse(std::size_t offset, std::string_view reason) {
    offset_ = offset;
    reason_ = reason;
  }
  /// Where the bracket is that goes too deep; the reader does not say. Brackets in strings do not
  /// count.
  std::size_t deepest_bracket() const {
    std::size_t depth = 0;
    bool in_string = false;
    for (std::size_t i = 0; i < text_.size(); ++i) {
      const char c = text_[i];
      if (in_string) {
        i += c == '\\' ? 1 : 0;
        in_string = c != '"';
      } else if (c == '[' || c == '{') {
        if (++depth > deepest_) {
          return i;
        }
      } else {
        depth -= c == ']' || c == '}' ? 1 : 0;
        in_string = c == '"';
      }
    }
    return 0;
  }

  std::string_view text_;
  std::size_t deepest_;
  bool is_verbatim_;
  Json root_;
  std::vector<Json*> open_;  ///< parents stay put while a child is open: only it grows
  std::string key_;
  std::size_t offset_ = 0;
  std::string reason_;
};

/// Path of the first string that is not UTF-8, or empty.
std::string invalid_string_path(const Json& value, const std::string& path) {
  if (value.is_string()) {
    return is_utf8(value.get_ref<const std::string&>()) ? "" : path;
  }
  if (value.is_array()) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (auto found = invalid_string_path(value[i], fmt::format("{}[{}]", path, i + 1));
          !found.empty()) {
        return found;
      }
    }
  }
  if (value.is_object()) {
    for (const auto& [key, item] : value.items()) {
      if (!is_utf8(key)) {
        return path + ": a key";
      }
      if (auto found = invalid_string_path(item, path + "." + key); !found.empty()) {
        return found;
      }
    }
  }
  return {};
}

}  // namespace

Json RawJson::parse() const {
  try {
    return parse_json(text_, "value");
  } catch (const Error& error) {
    throw Error(Code::journal_corrupt,
                fmt::format("a recorded value is not JSON: {}", error.message));
  }
}

Json parse_json(std::string_view text, std::string_view what) {
  Builder builder(text, kDeepestJson);
  Json::sax_parse(text, &builder);
  return builder.result(what);
}

Json parse_verbatim_json(std::string_view text, std::string_view what) {
  Builder builder(text, kDeepestJson, true);
  Json::sax_parse(text, &builder);
  return builder.result(what);
}

std::optional<Json> try_parse_json(std::string_view text, bool* is_too_deep) {
  Builder builder(text, kDeepestResponse);
  const bool is_valid = Json::sax_parse(text, &builder);
  if (is_too_deep != nullptr) {
    *is_too_deep = builder.is_at_depth_limit();
  }
  if (!is_valid) {
    return std::nullopt;
  }
  return std::make_optional(builder.result(""));
}

std::string dump_json(const Json& value) {
  try {
    return value.dump();
  } catch (const Json::type_error&) {
    const std::string path = invalid_string_path(value, "value");
    throw Error(Code::json_invalid, fmt::format("{} is not valid UTF-8", path),
                "encode binary data first, with crypto.base64_encode or crypto.hex_encode",
                {{"field", path}});
  }
}

void append_json_string(std::string& out, std::string_view text) {
  out += dump_json(Json(text));
}

const std::string& string_field(const Json& object, const char* name) {
  static const std::string kEmpty;
  const auto field = object.find(name);
  if (field == object.end() || !field->is_string()) {
    return kEmpty;
  }
  return field->get_ref<const std::string&>();
}

Json rename_keys(Json object, const std::function<std::string(std::string_view key)>& rename) {
  auto& fields = object.get_ref<Json::object_t&>();
  std::vector<std::pair<std::string, std::string>> renamed;
  for (const auto& [key, value] : fields) {
    if (std::string name = rename(key); name != key) {
      renamed.emplace_back(key, std::move(name));
    }
  }
  Json::object_t moved;  // apart: a new name may be the old one of another
  for (auto& [key, name] : renamed) {
    moved.insert_or_assign(std::move(name), std::move(fields.extract(key).mapped()));
  }
  fields.merge(moved);
  return object;
}

Json change_strings(Json value, const std::function<std::string(std::string_view)>& change) {
  if (value.is_string()) {
    return change(value.get_ref<const std::string&>());
  }
  if (value.is_structured()) {
    for (Json& item : value) {
      item = change_strings(std::move(item), change);
    }
  }
  if (value.is_object()) {
    return rename_keys(std::move(value), change);
  }
  return value;
}

}  // namespace runbook
