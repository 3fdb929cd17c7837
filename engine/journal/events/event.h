#pragma once
// Events: what the journal of a run is made of. The state of a run is what follows from them
// (fold.h).
//
// Journal format 1. An event is a StoredEvent: sequence, time, type, state, kind, attempt, body and
// step are columns, the rest of the variant is the payload, a JSON object with the field names
// below (absent = default). For step.finished the payload *is* the result (state ok, skipped) or
// the error (other states), so that it can be kept unparsed. Chain: hash(n) = sha256(hash(n-1) ‖
// u64 sequence ‖ i64 time ‖ i32 type ‖ i32 state ‖ i32 kind ‖ u32 attempt ‖ i64 body ‖
//        u32 length ‖ step ‖ u32 length ‖ payload), little endian; hash(0) = 32 zero bytes. A row
// keeps link(n), the first 8 bytes of hash(n) as a little endian i64, so that damage is found where
// it is; the run's row keeps the whole hash of its last event.
//
// The numbers of types, State, RunPhase and Kind, and the names of members, are on disk: DO NOT
// CHANGE OR REUSE THEM. A new event: its struct and its line here, its place at the end of Payload,
// and its case in fold.cc.

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/json.h"
#include "engine/store/store.h"

namespace runbook {

/// The states of a step.
enum class State : std::uint8_t {
  pending = 0,
  running = 1,
  ok = 2,
  failed = 3,
  interrupted = 4,
  unknown = 5,
  waiting = 6,
  skipped = 7,
  cancelled = 8,
};
/// Returns whether a step of this state has ended with a result.
constexpr bool has_result(State state) {
  return state == State::ok || state == State::skipped;
}
/// The states of a run.
enum class RunPhase : int {
  running = 1,
  interrupted = 2,
  waiting = 3,
  failed = 4,
  unknown = 5,
  cancelled = 6,
  ok = 7,
  undone = 8,
};
/// Returns the word for a state: "ok".
std::string_view state_name(State state);
/// Returns the word for a phase: "running".
std::string_view phase_name(RunPhase phase);

/// Which function of a recipe made the step.
enum class Kind : std::uint8_t {
  step = 1,
  item = 2,  ///< an item of each or parallel: its parent prefix is a fan-out, its siblings are
             ///< concurrent
  wait = 3,  ///< wait_until
  sleep = 4,
  gate = 5,
  ask = 6,
  manual = 7,
  finally = 8,
  on_fail = 9,
  undo = 10,
};
/// Returns the word for a kind: "step".
std::string_view kind_name(Kind kind);
/// Returns whether a step of this kind does nothing but wait: wait, sleep, gate, ask or manual.
bool only_waits(Kind kind);

namespace event {

/// Says what an event is called, and lists its members in their order. The journal, the JSON lines
/// and the check of text from outside are made of this: an event without its line, or a line
/// without a member, does not compile.
template <typename Event>
struct Layout;
#define RB_EVENT(Event, type, ...)                             \
  template <>                                                  \
  struct Layout<Event> {                                       \
    static constexpr std::string_view kType = type;            \
    static constexpr std::string_view kMembers = #__VA_ARGS__; \
    static constexpr auto members(auto& event) {               \
      auto& [__VA_ARGS__] = event;                             \
      return std::tie(__VA_ARGS__);                            \
    }                                                          \
  }

struct RunCreated {
  std::string recipe, name, root;
  Json parameters, sources, limits;
  Json secrets;  ///< HMAC fingerprints of the secret parameters, by name
  std::string user, host;
  Json mocked{};    ///< true if mocks answer its calls; otherwise null, so that no output shows it
  Json profile{};   ///< the name given with --profile, or null
  Json once_for{};  ///< the value given with --once-for, or null
  Json item_limit{};  ///< the pattern given with --limit, or null
};
RB_EVENT(RunCreated, "run.created", recipe, name, root, parameters, sources, limits, secrets, user,
         host, mocked, profile, once_for, item_limit);

struct SessionStarted {
  bool resumed = false;
  int pid = 0;
  std::string user, host, boot;
  Json options, sources;
};
RB_EVENT(SessionStarted, "session.started", resumed, pid, user, host, boot, options, sources);

/// `error` is what ended it; its `path` tells which step failed and was not handled.
struct SessionEnded {
  RunPhase state = RunPhase::failed;
  int exit = 0;
  Json error;
};
RB_EVENT(SessionEnded, "session.ended", state, exit, error);

struct RunFinished {
  RunPhase state = RunPhase::ok;
};
RB_EVENT(RunFinished, "run.finished", state);

/// The results of `forgotten`, and no others, are gone. `kind` is "rewind", "rerun" or "question".
struct RunRewound {
  std::string kind, to, reason, actor;
  std::vector<std::string> forgotten;
};
RB_EVENT(RunRewound, "run.rewound", kind, to, reason, actor, forgotten);

/// An attempt begins. `body` is the hash of the body's source lines, 0 if it has none, and `site`
/// its "file:line"; only versions up to 0.7.0 have set `inputs`.
struct StepStarted {
  Kind kind = Kind::step;
  std::int64_t body = 0;
  std::string site;
  std::string inputs;
  bool has_undo = false;
  std::uint32_t items = 0;  ///< the size of its loop; set for one item in each session
};
RB_EVENT(StepStarted, "step.started", kind, body, site, inputs, has_undo, items);

/// An attempt ended. `value` is its result, or the error if it has none.
struct StepFinished {
  State state = State::ok;
  RawJson value;
};
RB_EVENT(StepFinished, "step.finished", state, value);

/// The limit of a step's result, in bytes of JSON.
inline constexpr std::size_t kLargestResult = std::size_t{128} << 20U;

struct StepRetrying {
  Json error;
  std::int64_t delay_ms = 0;
};
RB_EVENT(StepRetrying, "step.retrying", error, delay_ms);

/// A step waits until a time, 0 if nobody knows; `why` is shown. A step whose call waits for
/// something is still running: an empty `why` says that it goes on.
struct StepWaiting {
  std::string why;
  Timestamp until = 0;
};
RB_EVENT(StepWaiting, "step.waiting", why, until);

/// A person says how a step ended. With `renamed_from` it has another name now, and `value` is the
/// result that it had.
struct StepMarked {
  State state = State::ok;
  RawJson value;
  std::string reason, actor, renamed_from;
};
RB_EVENT(StepMarked, "step.marked", state, value, reason, actor, renamed_from);

struct StepSkipped {
  std::string reason, actor;
  RawJson value;
};
RB_EVENT(StepSkipped, "step.skipped", reason, actor, value);

/// A once call is about to act. Primitive, fingerprint and occurrence tell it from others of its
/// step.
struct CallBegun {
  std::string primitive, fingerprint, resource;
  std::uint32_t occurrence = 0;
  Json arguments, intent;
  std::string description{};  ///< as in a plan, with secrets masked; may be empty
};
RB_EVENT(CallBegun, "call.begun", primitive, fingerprint, resource, occurrence, arguments, intent,
         description);

struct CallAmended {
  Sequence call = 0;
  Json intent;
};
RB_EVENT(CallAmended, "call.amended", call, intent);

/// A once call has a result or an error, never both. `settled` says what ended it, if not the call
/// itself: "probe", "step probe", "idempotent", "on_unknown", "mark", "skip" or "rerun".
struct CallEnded {
  Sequence call = 0;
  RawJson result;
  Json error;
  std::string settled;
};
RB_EVENT(CallEnded, "call.ended", call, result, error, settled);

/// A value that a replay must see again, or a record of the engine (records/kinds.h). The event's
/// step is the scope in which `key` counts.
struct ValueRecorded {
  std::string function, key;
  Json value;
};
RB_EVENT(ValueRecorded, "value.recorded", function, key, value);

/// A gate, ask or manual step asks a person. `fields` declares what is to be answered, by name, as
/// recipe{ params } does; null: yes or no. `by` has the users and "@group"s who may answer; empty:
/// anybody. `expires` is 0 if the question does not. `digest` is that of text, shown and fields.
struct GateOpened {
  Json shown;
  std::string text, digest;
  Json fields;
  std::vector<std::string> by;
  Timestamp expires = 0;
  Json self_approval = Json::value_t::null;  ///< false if the run's starter may not approve

  bool excludes_starter() const { return self_approval == false; }
};
RB_EVENT(GateOpened, "gate.opened", shown, text, digest, fields, by, expires, self_approval);

/// `verdict` is "approved", "denied" or "answered"; then `answer` has the values by field, and
/// secrets as references.
struct AnswerRecorded {
  Json answer;
  std::string verdict, actor, comment;
  Json role{};  ///< in a shared store: the actor's authenticated database role
};
RB_EVENT(AnswerRecorded, "answer.recorded", answer, verdict, actor, comment, role);

struct TargetRecorded {
  std::string name;
  Json value;
};
RB_EVENT(TargetRecorded, "target.recorded", name, value);

struct ServiceStarted {
  std::string name;
  Json service;
};
RB_EVENT(ServiceStarted, "service.started", name, service);

struct ServiceEnded {
  std::string name;
  Json status;
};
RB_EVENT(ServiceEnded, "service.ended", name, status);

struct StatePut {
  std::string key;
  Json value;
};
RB_EVENT(StatePut, "state.put", key, value);

struct OutputSet {
  Json values;
};
RB_EVENT(OutputSet, "output.set", values);

struct AttachmentAdded {
  std::string name, blob, caption;
  std::uint64_t size = 0;
};
RB_EVENT(AttachmentAdded, "attachment.added", name, blob, caption, size);

struct NoteAdded {
  std::string text;
};
RB_EVENT(NoteAdded, "note.added", text);

/// The run is to end for good: only its `finally` steps run from now on.
struct CancelRequested {
  std::string reason, actor;
};
RB_EVENT(CancelRequested, "cancel.requested", reason, actor);

/// A person says whether a call that was cut off happened; `result` is what it returns if it did.
struct CallMarked {
  Sequence call = 0;
  bool done = false;
  RawJson result;
  std::string reason, actor;
};
RB_EVENT(CallMarked, "call.marked", call, done, result, reason, actor);

}  // namespace event

/// The alternatives are in the order of their frozen numbers: type = index + 1.
using Payload =
    std::variant<event::RunCreated, event::SessionStarted, event::SessionEnded, event::RunFinished,
                 event::RunRewound, event::StepStarted, event::StepFinished, event::StepRetrying,
                 event::StepWaiting, event::StepMarked, event::StepSkipped, event::CallBegun,
                 event::CallAmended, event::CallEnded, event::ValueRecorded, event::GateOpened,
                 event::AnswerRecorded, event::TargetRecorded, event::ServiceStarted,
                 event::ServiceEnded, event::StatePut, event::OutputSet, event::AttachmentAdded,
                 event::NoteAdded, event::CancelRequested, event::CallMarked>;

struct Event {
  Sequence sequence = 0;
  Timestamp time = 0;
  std::string step;  ///< path, or the scope of a recorded value; empty = the run itself
  std::uint32_t attempt = 0;
  Payload payload;
};

/// Returns "step.finished", as the JSON lines have it.
std::string_view event_name(const Payload& payload);
/// Returns the event as a store keeps it, but for `link`, which link_events() sets. Throws
/// Error(json_invalid) if a text of the payload is not UTF-8.
StoredEvent encode(const Event& event);
/// Reads what encode() returns. Throws Error(journal_corrupt), which names the sequence: for an
/// unknown type, a wrong field or malformed JSON. What is RawJson is not looked at, and fields that
/// this version does not know are left out.
Event decode(StoredEvent&& stored);
/// Returns the hash of an event that follows the one with the hash `previous`.
Digest chain(const Digest& previous, const StoredEvent& event);
/// Returns the part of a hash that the event's own row keeps.
std::int64_t link_of(const Digest& hash);

}  // namespace runbook
