#pragma once
// How a module declares its primitives, and the call that a primitive is given. From one
// declaration come the check of arguments, the rules for effects, the documentation, `runbook
// explain` and completion. This is the only header of engine/lua that a module includes; a
// primitive never sees a lua_State.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/job_workspace.h"
#include "engine/io/loop.h"
#include "engine/io/process/process.h"
#include "engine/io/process/tool_program.h"
#include "engine/journal/progress.h"
#include "engine/module/option.h"
#include "engine/module/session_objects.h"
#include "engine/step/effect.h"
#include "engine/step/preview.h"
#include "engine/step/replay/rules/traits.h"
#include "engine/store/store.h"

namespace runbook {

class CallAnswers;
class DeploymentLog;
class HttpClient;
class SecretVault;
class Services;
struct ReplayConflict;

/// What all calls of a session share.
struct Host {
  Loop& loop;
  Processes& processes;
  HttpClient& http;
  Services* services;                ///< null where no run is driven
  std::filesystem::path root;        ///< of the project: relative paths start here
  std::filesystem::path run_folder;  ///< .runbook/runs/<id>
  std::string run_id;
  const SecretVault* secrets = nullptr;  ///< of the run; null in tests of modules
  SessionObjects objects{};
  CallAnswers* answers = nullptr;  ///< in a tested run: answers the calls that reach outside
  /// Null in a real run. In a dry run `run_folder` is a temporary directory.
  Simulation* simulation = nullptr;
  /// .runbook/runs, with the directories of the project's real runs. A dry run may only read them.
  std::filesystem::path runs_folder{};
  /// Null unless the run is recorded in a shared store. Only its thread-safe functions may be used.
  const SharedStore* shared_store = nullptr;
  JobWorkspace workspace = JobWorkspace::none;  ///< the storage of `root` in a cluster job

  /// Returns the session's object of this type.
  template <typename T>
  T& of_session() {
    return objects.get<T>();
  }
};

/// Which calls can recall a value. A rewind or --rerun discards the values of a step.
enum class Memory : std::uint8_t { step, run };

/// Lives until the primitive has returned. Loop thread only.
class Call {
 public:
  Call(Host& host, Json options, CancelPtr cancel)
      : host_(host), options_(std::move(options)), cancel_(std::move(cancel)) {}
  virtual ~Call() = default;
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  Host& host() { return host_; }
  /// Returns the options, checked and with their defaults. Secrets are values. To a pure primitive
  /// that does not `reveal` them they are placeholders, and values if it is called again.
  const Json& options() const { return options_; }
  const CancelPtr& cancel() const { return cancel_; }  ///< may be null in a pure one

  /// Returns whether the option has a value: the one that was given, or Option::fallback.
  bool has(std::string_view name) const;
  /// Returns a text option. REQUIRES: has().
  std::string text(std::string_view name) const;
  /// Returns a text option; `fallback` if it has no value.
  std::string text_or(std::string_view name, std::string_view fallback) const;
  /// Returns whether a switch has a value, and that is true.
  bool flag(std::string_view name) const;
  /// Returns a whole number; `fallback` if it has no value.
  std::int64_t integer_or(std::string_view name, std::int64_t fallback) const;
  /// Returns a duration; `fallback` if it has no value.
  std::chrono::milliseconds duration_or(std::string_view name,
                                        std::chrono::milliseconds fallback) const;
  /// Returns whether the call produces secrets (kKeepOption): then its output must not be logged.
  bool keeps() const { return has("keep"); }
  /// Returns whether a secret stands in `text`, also as base64 or in part: no argv may have it.
  bool holds_secret(std::string_view text) const;
  /// Returns how many bytes of a text that was cut off stand before what may be half a secret.
  std::size_t whole_length(std::string_view beginning) const;

  /// Returns whether the call is part of a dry run. Then it must not change anything outside
  /// Host::run_folder, and must not wait for a change: see abandon_step().
  bool is_dry_run() const { return host_.simulation != nullptr; }
  /// Says where a read or a preview gets its data, if not from Source::world.
  virtual void set_source(Source /*source*/) {}

  /// Returns whether the step began an equal call before; in run, this very one, in this attempt.
  virtual bool was_begun_before() const { return false; }
  /// Returns whether the probe of kAsOption will be asked if the call's end proves nothing. In run.
  virtual bool is_probed() const { return false; }
  /// Returns the intents of the step's calls of this primitive that did not succeed, whatever their
  /// options were: a person may have corrected them. Only in prepare.
  virtual std::vector<Json> failed_intents() const { return {}; }
  /// Returns 32 bytes that no other call of any run has, and that this call has again if it must be
  /// prepared anew. Empty outside prepare.
  virtual std::string own_bytes() const { return {}; }
  /// Returns ProcessSpec::origin for the commands of this call: so they are found when the engine
  /// has died.
  virtual CommandOrigin origin() const { return {}; }

  /// Returns the number of the step's attempt; 0 in a probe.
  virtual std::uint32_t attempt() const { return 0; }
  /// Durably records a value for later calls. The key starts with the module's name. Does nothing
  /// in a probe or a dry run.
  virtual Task<void> remember(Memory /*memory*/, std::string /*key*/, Json /*value*/) { co_return; }
  /// Returns the value that remember() last recorded, or null.
  virtual Json recall(Memory /*memory*/, const std::string& /*key*/) const { return nullptr; }
  /// Reports that the call would repeat or destroy the work of an earlier attempt. Returns true if
  /// that work must be kept, or stops the session with a question. If it cannot be reused,
  /// on_replay = 'reuse' repeats it. REQUIRES: in prepare, or in the run of an idempotent call.
  virtual bool resolve_conflict(const ReplayConflict& /*conflict*/) { return false; }

  /// Throws Error(permission_refused), effect none, if recipe{ allow = { net = } } does not have
  /// the host. Options of Type::url are checked before the call; this is for URLs that it is led
  /// to.
  virtual void check_net(const std::string& url) const = 0;
  /// Writes a line into the step's log, with secrets masked. Does nothing in a probe.
  virtual void log(Stream stream, std::string_view line) = 0;
  /// Shows a note that the operator must see, even in a probe or in quiet output.
  virtual void announce(const std::string& /*message*/) {}
  /// Like announce(), but quiet output omits the message.
  virtual void notice(const std::string& message) { announce(message); }
  /// Prints a warning. The row of `kind` in journal/notices/notice_kinds.cc says whether quiet
  /// output shows it, and whether it is recorded for `runbook status` and the end of the run.
  virtual void warn(const std::string& /*kind*/, const std::string& text) {
    announce("warning: " + text);
  }
  /// Shows why the call is not done yet, and when it gives up (0: nobody knows), until the next
  /// call of this. waits({}, 0) says that it goes on. It is recorded, if it is new.
  virtual void waits(const std::string& /*why*/, Timestamp /*until*/) {}

  /// Shows how far a transfer has come. WorkProgress::path is ignored. Call it as often as the
  /// numbers change, and once with `has_ended`.
  virtual void report_progress(WorkProgress /*progress*/) {}

  /// The project files that are read between these two calls count as inputs of the step.
  virtual void begin_observing_reads() {}
  virtual void end_observing_reads() {}

  /// Records the present state of a file or directory that the call has written or removed, so that
  /// a resume in another working directory can compare it. Ignores paths outside the project.
  virtual Task<void> record_file(std::filesystem::path /*path*/) { co_return; }
  /// Does the same for a tool's state file, which repeating the call updates and does not replace.
  virtual Task<void> record_state_file(std::filesystem::path path) {
    return record_file(std::move(path));
  }
  /// In a cluster job, records a file that is the only copy of a generated private key.
  virtual Task<void> record_key_file(std::filesystem::path /*path*/) { co_return; }

  /// Returns the newest intent of a once call. REQUIRES: in run or probe.
  const Json& intent() const { return intents_.back(); }
  /// Returns the first intent and then what was amended; empty in prepare.
  const std::vector<Json>& intents() const { return intents_; }
  /// Adds an alternative to the intent of a once call. It is durable when this returns; leases are
  /// given back. REQUIRES: in run or probe.
  virtual Task<void> amend(Json intent) = 0;

  /// Returns the open intents of all runs whose resource begins with `resource_prefix`.
  virtual Task<std::vector<OpenIntent>> open_intents(std::string resource_prefix) = 0;
  /// Returns what Store::signed_nonces() does.
  virtual Task<std::vector<SignedNonce>> signed_nonces(std::string /*account*/,
                                                       std::uint64_t /*from*/) {
    co_return std::vector<SignedNonce>();
  }
  /// Returns what Store::payment_before() does.
  virtual Task<std::optional<SignedNonce>> payment_before(std::string /*account*/,
                                                          std::uint64_t /*nonce*/) {
    co_return std::nullopt;
  }
  /// Does what Store::keep_nonce() does.
  virtual Task<void> keep_nonce(SignedNonce /*nonce*/) { co_return; }

  /// Takes a lease of the whole store and holds it until the call ends; in prepare, until the
  /// intent is durable. Waits for other calls and runs. After `timeout` throws Error(lock_held),
  /// which says who has it.
  virtual Task<void> lease(std::string name, std::chrono::milliseconds timeout) = 0;
  /// Gives all leases back before the call ends.
  virtual void give_back_leases() {}

  /// Returns a value of the project's state, which outlives runs; nullopt if there is none. Throws
  /// Error(secret_missing) if it refers to a secret of the run that wrote it.
  virtual Task<std::optional<Json>> state_get(std::string key) = 0;
  /// Returns the newest value of each key that begins with `prefix`, by key. Throws likewise.
  virtual Task<std::vector<StateEntry>> state_list(std::string prefix) = 0;
  /// Records a new value, which is durable before the next effect. Throws Error(value_not_data) if
  /// a secret is in it.
  virtual void state_put(std::string key, Json value) = 0;

  /// Returns where the call reports its deployments. Null in a dry run and outside a run.
  virtual DeploymentLog* deployments() { return nullptr; }

 protected:
  std::vector<Json> intents_;

 private:
  Host& host_;
  Json options_;
  CancelPtr cancel_;
};

/// A field of a result.
struct Field {
  std::string_view name;
  /// As editors write it: "string", "integer", "bigint", "string[]"; with ? if it may be absent.
  std::string_view type;
  std::string_view help{};
};

/// What a function returns.
struct Result {
  Result() = default;
  Result(const char* in_words) : words(in_words) {}
  Result(std::string_view in_words) : words(in_words) {}
  Result(std::string_view of_type, std::string_view in_words, std::vector<Field> with = {})
      : type(of_type), words(in_words), fields(std::move(with)) {}

  /// As the type of a field; also "table", "table[]" and "table<string, table>", which have
  /// `fields`.
  std::string_view type = "any";
  std::string_view words;     ///< what type and fields do not say
  std::vector<Field> fields;  ///< all that it can have; empty: nobody knows
};

/// A primitive. It has exactly one of `compute`, `run` and `in_lua`.
struct Function {
  std::string_view name;
  Effect effect = Effect::pure;
  /// Returns the effect where it depends on the options. Null: it is always `effect`.
  Effect (*effect_of)(const Json& options) = nullptr;
  std::string_view summary;
  std::vector<Option> options;
  Result returns;
  std::vector<Code> errors;
  std::string_view example{};  ///< filled in from modules/<module>/examples/<name>.lua
  /// Pure, and looks at the text itself: it gets the values of secrets, and its result is a secret.
  bool reveals = false;
  bool result_public = false;  ///< with `reveals`: the result gives nothing away (a hash)
  /// Its result is in stored form (engine/lua/values.h): {"$bigint": digits} comes back as a
  /// bigint, and a key that begins with $ has another.
  bool tagged = false;
  /// Its result is live configuration. Credentials in it become protected values of the run.
  bool returns_configuration = false;
  /// Returns what makes a once call this very call, if the options have more than that: the URL of
  /// a node, a limit on fees. May read local files. Null: the options.
  Json (*identity)(Call& call) = nullptr;
  bool takes_tagged = false;   ///< its options are in stored form; else a bigint is its digits
  bool is_local = false;       ///< reaches only files and the run: tests do not answer it
  bool in_lua = false;         ///< its body is a function of the module's Lua …
  bool probed_in_lua = false;  ///< … and so is its probe
  /// Returns the result at once. For pure primitives.
  Json (*compute)(Call& call) = nullptr;
  /// Does the work, and may wait. Throws Error.
  Task<Json> (*run)(Call& call) = nullptr;
  /// Once: finds out, without acting, what the intent has to say. Null: the intent is empty.
  Task<Intent> (*prepare)(Call& call) = nullptr;
  /// Once: finds out what became of a call that was cut off. Null: a person is asked.
  Task<Outcome> (*probe)(Call& call) = nullptr;
  Evidence evidence = Evidence::local;  ///< of the probe

  /// Returns the command or request that the call would be, for a plan. Secrets in the options are
  /// placeholders. Must not throw or wait. Null: the call is shown in Lua's notation.
  std::string (*describe)(Call& call) = nullptr;
  /// In a dry run: predicts the call without making it. Throws only errors that the call would
  /// have. Null: a once call counts as a change, and an idempotent call as unknown.
  Task<Preview> (*preview)(Call& call) = nullptr;
  bool previewed_in_lua = false;  ///< the module's Lua has `preview.NAME`
  /// A dry run makes the call although it is not a read, because later reads need its result.
  bool executes_in_dry_run = false;
  /// The primitive checks Simulation::changed_files itself. Otherwise the engine neither previews
  /// nor executes a call whose options name an overlaid file.
  bool handles_overlay = false;

  /// Making the call again in a new attempt is never a conflict, whatever it returns.
  bool reverts_nothing = false;
  ReplayTraits replay{};
  /// Predicts the result's field `changed` or `removed`, so that it survives a crash in the call.
  bool (*will_change)(Call& call) = nullptr;

  /// It uses only the names of the objects in its input, so a masked value there does no harm.
  bool uses_only_names = false;
  /// It starts a service, which is named by its option `name` or else `object`.
  bool starts_service = false;
  /// Returns the present content of a deployment that it has reported to Call::deployments().
  Task<std::string> (*read_back)(Call& call) = nullptr;
  CallRole role = CallRole::other;
  /// Returns the patterns of glob_files() whose matches it lists, relative to `root` or absolute.
  std::vector<std::string> (*listed_patterns)(const std::filesystem::path& root,
                                              const Json& options) = nullptr;
};

inline Effect declared_effect(const Function& function, const Json& options) {
  return function.effect_of != nullptr ? function.effect_of(options) : function.effect;
}

struct Module {
  /// What `require` takes; in the journal the prefix of the functions: "process.run".
  std::string_view name;
  std::string_view summary;
  std::vector<Function> functions;
  /// The module's own Lua, modules/<name>/<name>.lua. It gets the table of the functions and
  /// stdlib/core/handles.lua as `...`, and returns what `require` gives. Empty: that table.
  std::string_view lua{};
  std::vector<ToolProgram> tools{};  ///< command line tools that its functions run
  bool is_local = false;             ///< so are all its functions
};

}  // namespace runbook
