#pragma once
// The declaration of a primitive's options, and the options that several modules share. Modules
// get this header through module.h.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/step/effect.h"

namespace runbook {

/// What an option may be, and what Call::options() has for it.
enum class Type {
  string,
  bytes,  ///< a string whose bytes count
  integer,
  number,
  boolean,
  path,      ///< absolute text
  duration,  ///< valid text: "30s"
  url,
  secret,
  list,     ///< an array
  strings,  ///< an array of strings
  table,    ///< an object
  data      ///< anything that can be recorded
};
/// Returns the type in the words of messages: "a whole number".
std::string_view type_name(Type type);

enum class Required { no, yes };

/// The program and the URL that the fields of a table option name. Either may be empty.
struct OptionReach {
  std::string program{};
  std::string url{};
};

/// Returns the files and directories that a tool reads when it is given the absolute `path`. They
/// need not exist. It must not throw for a missing or invalid file, which the call reports. The
/// result includes the targets of links to directories that the tool follows.
using InputExpansion = std::vector<std::filesystem::path> (*)(const std::filesystem::path& root,
                                                              const std::filesystem::path& path,
                                                              const Json& options);

struct Option {
  std::string_view name;
  Type type = Type::string;
  Required required = Required::no;
  std::string_view help;
  std::vector<std::string_view> one_of{};  ///< the only words that it takes; empty: any
  /// Filled by position, in the order of the declaration: fs.write(path, content).
  bool positional = false;
  /// Takes the list part of the table: process.run { "git", "push", cwd = … }.
  bool rest = false;
  Json fallback = nullptr;  ///< its value if it is not given; null: none
  /// Returns what recipe{ allow } must list for this value, whose fields are not validated yet.
  OptionReach (*reaches)(const Json& value) = nullptr;
  /// As with Type::secret, a probe runs without the option if one of its secrets is missing.
  bool is_credential = false;
  bool is_input = false;                  ///< see as_input()
  InputExpansion expand_input = nullptr;  ///< null: the tool reads exactly the given path
};

/// Declares that the call reads the files or directories that the option names, so that a resume
/// notices their changes. A relative path starts at the call's `cwd` or `folder`, if it has one.
inline Option as_input(Option option, InputExpansion expand = nullptr) {
  option.is_input = true;
  option.expand_input = expand;
  return option;
}

/// Lets a call produce secrets: `keep = "name"`, or `keep = { name = "/pointer/into/value" }` with
/// `*` and `-` as kept_secrets.h says, or a list of pointers. The adapter takes them out of the
/// result. A module that sees call.keeps() does not log the output.
inline const Option kKeepOption{.name = "keep",
                                .type = Type::data,
                                .help =
                                    "store stdout (or the body) as a secret with this name, or "
                                    "select fields with { name = \"/json/pointer into value\" }"};

/// With these two the recipe says what a command of its own does to the world.
inline const Option kReadsOption{
    .name = "reads",
    .type = Type::boolean,
    .help = "true: the call is read-only and can be repeated at any time"};
inline const Option kIdempotentOption{
    .name = "idempotent",
    .type = Type::boolean,
    .help = "true: repeating the call has the same effect as making it once"};
/// Returns what these two say, `reads` first; without them, `once`. Fits Function::effect_of.
Effect effect_by_options(const Json& options);

inline const Option kCheckOption{
    .name = "check",
    .type = Type::boolean,
    .help = "false: return a non-zero exit status as a result instead of raising an error",
    .fallback = true};
inline const Option kDecodeOption{
    .name = "decode",
    .type = Type::string,
    .help = "parse stdout in this format into the result's value field",
    .one_of = {"json", "yaml", "lines"}};

/// With these two a module that is written in Lua settles a once call of its own. The adapter does
/// the work.
inline const Option kAsOption{
    .name = "as",
    .type = Type::string,
    .help =
        "the call's name in the journal, such as \"git.push\"; after an interruption, "
        "probe.push(call) in the git module checks whether it took effect"};
inline const Option kIntentOption{
    .name = "intent",
    .type = Type::table,
    .help =
        "data for the probe, recorded before the call starts; its text field is shown to the "
        "operator, and its optional identity field identifies the call in place of the arguments"};

}  // namespace runbook
