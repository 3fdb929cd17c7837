#pragma once
// Every kind of value.recorded event. README.md describes their keys and values. Functions, key
// prefixes and member names are stored, and must not change.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/journal/records/record.h"

namespace runbook::records {

using StringMap = std::map<std::string, std::string>;

/// The results of the recipe function now, random, uuid or env. `function` is not copied.
constexpr ScopedRecord<Json> results_of(std::string_view function) {
  return ScopedRecord<Json>(function);
}
/// Whether the result of `env` with this key was its default.
inline constexpr ScopedRecord<bool> kEnvDefault{"later sources", "env default "};

// The run and its inputs

inline constexpr RunRecord<std::string> kSource{"source"};
inline constexpr RunRecord<StringMap> kLaterSources{"later sources"};
inline constexpr RunRecord<std::string> kNullFields{"language", "null fields"};
inline constexpr RunRecord<Json> kParameter{"parameter"};
// Released versions would count a new function as progress, and the last failure as handled.
inline constexpr RunRecord<Json> kGitAtEnd{"later sources", "git"};
inline constexpr RunRecord<std::string> kOpenRequest{"later sources", "request "};
inline constexpr RunRecord<Json> kRunMemory{"later sources", "memory "};
inline constexpr RunRecord<Json> kHandle{"later sources", "handle "};
inline constexpr RunRecord<std::string> kKubeconfigTarget{"later sources", "kubeconfig"};
inline constexpr RunRecord<bool> kMayChange{"may_change"};
inline constexpr RunRecord<Json> kLocations{"locations"};
inline constexpr RunRecord<bool> kUndoIncludesFailed{"undo", "include failed"};
inline constexpr RunRecord<int> kCancelExit{"later sources", "cancel exit"};

// Secrets

struct SecretSource {
  std::string source;      ///< "env NAME", "file PATH" or "profile NAME"
  std::string step;        ///< that declared the secret
  bool is_shared = false;  ///< the run has used the name without a recorded source
};
void to_json(Json& json, const SecretSource& value);
void from_json(const Json& json, SecretSource& value);

/// For each value of a secret: the last call that began before it, and its fingerprint.
using Rotations = std::vector<std::pair<Sequence, std::string>>;

inline constexpr RunRecord<std::string> kSecretFingerprint{"secret", "="};
inline constexpr RunRecord<SecretSource> kSecretSource{"secret", "@"};
inline constexpr RunRecord<Rotations> kSecretRotations{"secret", "<"};
inline constexpr RunRecord<std::string> kPlainField{"secret", "~"};
inline constexpr RunRecord<bool> kReplacementReported{"secret", "!"};
inline constexpr RunRecord<StringMap> kKeptSecrets{"kept_secrets"};

// Steps and calls

struct Warning {
  std::string kind, call, text;
  std::string notice{};  ///< its row in notice_kinds.cc, if that has another name than `kind`
};
void to_json(Json& json, const Warning& value);
void from_json(const Json& json, Warning& value);

/// `hashed`: the file has keyed hashes in place of results.
enum class TraceProtection : std::uint8_t { none, encrypted, hashed };
struct TraceRecord {
  std::string id{};
  TraceProtection protection = TraceProtection::none;
  std::size_t lines = 0;  ///< the file has at least this many
};
void to_json(Json& json, const TraceRecord& value);
void from_json(const Json& json, TraceRecord& value);

inline constexpr ScopedRecord<TraceRecord> kTrace{"trace"};
inline constexpr ScopedRecord<bool> kChanged{"changed"};
inline constexpr ScopedRecord<Json> kStepMemory{"changed", "memory "};
inline constexpr ScopedRecord<bool> kDroppedCall{"dropped call"};
inline constexpr ScopedRecord<std::uint32_t> kMovedCall{"moved call"};
inline constexpr ScopedRecord<bool> kUnattended{"unattended"};
inline constexpr ScopedRecord<Warning> kReplayWarning{"replay warning"};

struct Suspension {
  Timestamp since = 0;  ///< of the first check
  Sequence opened = 0;  ///< the start of that check's attempt
  Json shown = Json::value_t::null;
};
void to_json(Json& json, const Suspension& value);
void from_json(const Json& json, Suspension& value);

inline constexpr ScopedRecord<Suspension> kSuspension{"suspension"};

// Loops

inline constexpr ScopedRecord<std::vector<std::string>> kBatchMembers{"batch"};
inline constexpr ScopedRecord<std::uint32_t> kTolerated{"tolerated"};
inline constexpr RunRecord<std::string> kLimitPattern{"limit", "pattern"};
inline constexpr RunRecord<bool> kLimitMatched{"limit", "matched"};

// Called recipes

struct CalledRecipe {
  std::string file;
  std::string prefix;  ///< lua::ChildRecipe::prefix
  Json parameters = Json::object();
  std::vector<std::string> passed;  ///< the names of the parameters that the caller passed
  std::string arguments;            ///< a fingerprint of their values
  bool operator==(const CalledRecipe&) const = default;
};
void to_json(Json& json, const CalledRecipe& value);
void from_json(const Json& json, CalledRecipe& value);

/// As in lua::ChildEnding.
struct FinallyOrder {
  std::size_t after = 0;
  Sequence order = 0;
};
void to_json(Json& json, const FinallyOrder& value);
void from_json(const Json& json, FinallyOrder& value);

inline constexpr RunRecord<std::string> kChildFile{"child file"};
inline constexpr ScopedRecord<CalledRecipe> kChildCall{"child"};
inline constexpr ScopedRecord<Json> kChildOutputs{"child outputs"};
inline constexpr ScopedRecord<FinallyOrder> kChildFinally{"child finally"};

// Project files

struct FileWriter {
  bool is_once = false;   ///< a once call changed the file, which another attempt does not repeat
  bool creates = false;   ///< the file is the `creates` path of a command
  bool is_state = false;  ///< see Call::record_state_file()
  bool operator==(const FileWriter&) const = default;
};
void to_json(Json& json, const FileWriter& value);
void from_json(const Json& json, FileWriter& value);

inline constexpr RunRecord<Json> kFileState{"file"};
inline constexpr ScopedRecord<FileWriter> kFileWriter{"file writer"};
inline constexpr RunRecord<bool> kFilesUnverified{"files unverified"};

// Clusters

inline constexpr RunRecord<Json> kSchedule{"schedule"};
// fold_submission() applies these to the run's state. They are not kept, so they have no find().
inline constexpr TypedRecord<Json> kSubmission{"submission"};
inline constexpr TypedRecord<Json> kSubmissionEnd{"submission end"};
inline constexpr TypedRecord<Json> kCompletedInputs{"inputs"};

}  // namespace runbook::records
