#include "engine/base/error.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "engine/base/advice_text.h"
#include "engine/base/default_hints.h"
#include "engine/base/text/shown_text.h"

namespace runbook {

namespace {

Json text_or_null(const std::string& text) {
  return text.empty() ? Json(nullptr) : Json(text);
}

/// The text for people. In the journal, one that is a secret and nothing else is a reference.
std::string words_at(const Json& value, const char* key) {
  const auto found = value.find(key);
  return found != value.end() && found->is_object() ? value_text(*found) : string_field(value, key);
}

std::vector<CodeInfo> with_printed_hints(std::vector<CodeInfo> rows) {
  for (CodeInfo& row : rows) {
    row.hint = sentence_text(read_marked_hint(row.marked_hint));
  }
  return rows;
}

}  // namespace

Error::Error(Code code_, std::string message_, std::string hint_, Json detail_)
    : code(code_),
      message(std::move(message_)),
      hint(std::move(hint_)),
      detail(std::move(detail_)) {
  if (hint.empty()) {
    hint = code_info(code).hint;
  }
}

Error& Error::with_repair(const Repair& repair) {
  detail["repair"] = {{"command", repair.rewinds ? "rewind" : "rerun"},
                      {"step", repair.step},
                      {"meaning", repair.meaning}};
  return *this;
}

std::optional<Repair> Error::repair() const {
  if (!detail.contains("repair")) {
    return std::nullopt;
  }
  const Json& fields = detail.at("repair");
  return Repair{string_field(fields, "step"), string_field(fields, "command") == "rewind",
                string_field(fields, "meaning")};
}

void Error::set_position(std::string_view position) {
  const std::size_t colon = position.rfind(':');
  if (colon == std::string_view::npos || !(detail.is_null() || detail.is_object()) ||
      detail.contains("file")) {
    return;
  }
  detail["file"] = position.substr(0, colon);
  detail["line"] = std::stoi(std::string(position.substr(colon + 1)));
}

Json Error::to_json() const {
  return {{"code", code_text(code)}, {"message", message},         {"hint", hint},
          {"detail", detail},        {"path", text_or_null(path)}, {"transient", transient}};
}

Error Error::from_json(const Json& value) {
  if (!value.is_object()) {
    return {Code::lua_error, value.is_string() ? value.get<std::string>() : value.dump()};
  }
  // A number this version does not know (a newer journal) keeps its text; only the number is lost.
  const Code code = parse_code(string_field(value, "code")).value_or(Code::lua_error);
  const auto detail = value.find("detail");
  Error error(code, words_at(value, "message"), words_at(value, "hint"),
              detail != value.end() ? *detail : Json(nullptr));
  error.path = string_field(value, "path");
  const auto transient = value.find("transient");
  error.transient = transient != value.end() && transient->is_boolean() && transient->get<bool>();
  return error;
}

const std::vector<CodeInfo>& all_codes() {
  static const std::vector<CodeInfo> codes = with_printed_hints({
#define RB_ERROR(number, name, exit, sentence, hint) {Code{number}, #name, exit, sentence, hint},
#include "engine/base/error_codes.def"
#undef RB_ERROR
  });
  return codes;
}

const CodeInfo& code_info(Code code) {
  const auto& codes = all_codes();
  const auto found = std::ranges::lower_bound(codes, code, {}, &CodeInfo::code);
  return found != codes.end() && found->code == code ? *found : codes.front();
}

std::string code_text(Code code) {
  return fmt::format("RB{:04}", static_cast<int>(code));
}

std::optional<Code> parse_code(std::string_view text) {
  if (text.starts_with("RB") || text.starts_with("rb")) {
    text.remove_prefix(2);
  }
  int number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc() || end != text.data() + text.size()) {
    return std::nullopt;
  }
  const Code code{number};
  const auto& codes = all_codes();
  const auto found = std::ranges::lower_bound(codes, code, {}, &CodeInfo::code);
  return found != codes.end() && found->code == code ? std::optional(code) : std::nullopt;
}

void refuse(Code code, std::string message, std::string hint, Json detail) {
  throw Error(code, std::move(message), std::move(hint), std::move(detail))
      .with_effect(EffectDone::none);
}

void check_failed(const char* condition, const char* file, int line) {
  throw Error(Code::internal, fmt::format("{}:{}: assertion failed: {}", file, line, condition));
}

}  // namespace runbook
