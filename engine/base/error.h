#pragma once
// Errors: the one type of exception that the engine throws for what can go wrong. It is caught
// where something can be done about it, and else by cli.cc, which prints it.

#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// The numbers of errors, from the table error_codes.def: `Code::effect_outside_step` is RB1203.
enum class Code : int {
#define RB_ERROR(number, name, exit, sentence, hint) name = number,
#include "engine/base/error_codes.def"
#undef RB_ERROR
};

/// Whether what failed has changed anything outside. After `unknown` a once call must be examined.
enum class EffectDone { none, done, unknown };

/// The earlier step that must run again, because a resume alone would fail in the same way.
struct Repair {
  std::string step;
  bool rewinds = false;  ///< the steps after it must run again too
  std::string meaning;   ///< "plans again"
};

struct Decision;  // decision.h

struct Error : std::exception {
  Code code;
  std::string message;  ///< what happened and why, one sentence, no newline at the end
  std::string hint;     ///< what to type or do next; if none was given, that of the code's row
  Json detail;  ///< machine-readable facts: {exit, signal, command, lines, file, line, field, …};
                ///< null if none
  std::string path;  ///< the step it left, set by the step engine; empty outside steps
  bool transient = false;
  EffectDone effect = EffectDone::unknown;
  /// What `hint` was rendered from. Null if the hint is only text. to_json() omits it.
  std::shared_ptr<const Decision> decision;

  Error(Code code, std::string message, std::string hint = {}, Json detail = nullptr);
  /// Says whether the same may succeed later. Returns this error, to throw it.
  Error& with_transient(bool value = true) {
    transient = value;
    return *this;
  }
  /// Says what has changed outside. Returns this error, to throw it.
  Error& with_effect(EffectDone value) {
    effect = value;
    return *this;
  }
  /// Stores the repair in `detail`, which must be null or an object. Returns this error.
  Error& with_repair(const Repair& repair);
  std::optional<Repair> repair() const;
  /// Puts the place "file:line" into `detail` as {file, line}, unless that has a file already or is
  /// no object. A null one becomes an object. REQUIRES: such a place, or "", which changes nothing.
  void set_position(std::string_view position);
  const char* what() const noexcept override { return message.c_str(); }

  /// Returns what a recipe catches and the journal has: {code: "RB1203", message, hint, detail,
  /// path, transient}. `path` is null outside steps.
  Json to_json() const;
  /// Reads what to_json() returns; its effect is unknown. A number that this version does not know
  /// becomes Code::lua_error, and so does a value that is no object, with its text as the message.
  static Error from_json(const Json& value);
};

/// Throws an error that came before anything was done: its effect is none.
[[noreturn]] void refuse(Code code, std::string message, std::string hint = {},
                         Json detail = nullptr);

/// The row of a code in error_codes.def.
struct CodeInfo {
  Code code;
  std::string_view name;         ///< snake_case
  int exit;                      ///< of the program, if this error ends a session
  std::string_view sentence;     ///< what the number means in general
  std::string_view marked_hint;  ///< as the row has it; see default_hints.h
  std::string hint{};            ///< as it is printed and stored
};
/// Returns the row of a code. Every code has one.
const CodeInfo& code_info(Code code);
/// Returns all rows, by their numbers.
const std::vector<CodeInfo>& all_codes();
/// Returns "RB1203".
std::string code_text(Code code);
/// Returns the code of "RB1203", "rb1203" or "1203"; nothing if the text is no error's number.
std::optional<Code> parse_code(std::string_view text);

/// Throws Error(internal), by check_failed(), if the condition does not hold: for mistakes of the
/// program itself, never for what somebody gave it.
#define RB_CHECK(condition)                                    \
  do {                                                         \
    if (!(condition))                                          \
      ::runbook::check_failed(#condition, __FILE__, __LINE__); \
  } while (false)
[[noreturn]] void check_failed(const char* condition, const char* file, int line);

}  // namespace runbook
