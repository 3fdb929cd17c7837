#include "engine/cli/shared/instruct.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/id.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/state_keys.h"
#include "engine/cli/shared/operator_secrets.h"
#include "engine/journal/load.h"
#include "engine/operator/reply.h"
#include "engine/operator/stale_instruction.h"
#include "engine/operator/typed_secrets.h"
#include "engine/store/driver_text.h"
#include "engine/store/shared_store.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

constexpr int kAnswerLookEvery = 20;       // ms
constexpr int kShortestSharedPause = 150;  // ms
constexpr int kLongestSharedPause = 1000;  // ms
constexpr std::chrono::milliseconds kLong{2'000};

class Sender {
 public:
  Sender(const InstructionContext& with, Instruction instruction)
      : with_(with), shared_(with.store.shared()), said_(std::move(instruction)) {
    if (shared_ != nullptr) {
      said_.roles = shared_->roles();
    }
  }

  InstructionResult run() {
    if (const std::unique_ptr<RunLock> lock = try_lock()) {
      return {carry_out(), false};
    }
    if (said_.seen != 0) {  // the driver checks again, unless it is an older version
      reject_stale(read_run_state(with_.store, said_.run), said_, true);
    }
    head_ = with_.store.find_run(said_.run).value().head;
    said_.reply_to = new_uuid();
    if (shared_ == nullptr) {
      return deliver(message_beside_file());
    }
    if (!shared_->keys().empty()) {
      if (std::optional<InstructionResult> done = deliver_encrypted()) {
        return std::move(*done);
      }
    }
    return deliver(plain_message());
  }

 private:
  /// Sends the message, and waits for the reply or for the driver to go away.
  InstructionResult deliver(const Json& message) {
    message_ = dump_json(message);
    with_.store.put_message(said_.run, message_);
    const auto begun = with_.clock.steady();
    bool noticed = false;
    int pause = kAnswerLookEvery;
    for (;;) {
      if (std::optional<std::string> sentence = take_reply()) {
        return {ForeignText{std::move(*sentence)}, true};
      }
      if (const std::unique_ptr<RunLock> lock = try_lock()) {
        return take_over();
      }
      const auto waited = with_.clock.steady() - begun;
      if (waited > with_.patience) {
        withdraw_if_unread();
        refuse_silence();
      }
      if (waited > kLong && !std::exchange(noticed, true)) {
        with_.notice(fmt::format("Waiting for {}, which {}.", driver(), activity()));
      }
      if (shared_ != nullptr) {
        pause = std::clamp(pause * 3 / 2, kShortestSharedPause, kLongestSharedPause);
      }
      ::poll(nullptr, 0, pause);
    }
  }

  /// Returns nullopt if the driver lacks the key, and the input can do without it.
  std::optional<InstructionResult> deliver_encrypted() {
    try {
      return deliver(message_with_typed(said_, shared_->keys()));
    } catch (const Error& error) {
      if (error.code != Code::state_key_missing || has_taken_over_) {
        throw;
      }
      if (without_secrets()) {
        return std::nullopt;
      }
      throw Error(Code::state_key_missing,
                  fmt::format("the input contains a secret, and {}, which is executing run {}, "
                              "reports: {}",
                              driver(), said_.run, error.message),
                  fmt::format("stop that process, then repeat this command, and resume the run "
                              "with the same {}",
                              kStateKeyVariable));
    }
  }

  Json plain_message() const {
    const std::optional<Instruction> plain = without_secrets();
    if (!plain) {
      require_state_key(shared_, "input that contains a secret");
    }
    return message_with_typed(plain.value(), StateKeys());
  }

  /// Returns the instruction with the secrets in its reason masked; nullopt if its answers or its
  /// result contain one. Invalid input is rejected here, since it may be a misplaced secret.
  std::optional<Instruction> without_secrets() const {
    OperatorSecrets secrets(with_.store, said_.run, with_.run_folder);
    const RunState state = read_run_state(with_.store, said_.run);
    Instruction unconditional = said_;
    unconditional.seen = 0;
    const SteeringResult steered =
        steer(state, unconditional, with_.clock.now(), false, secrets.vault());
    const Json values = Json::array({said_.answers, said_.result});
    if (!steered.secrets.empty() || recordable_typed(secrets.vault(), values) != values) {
      return std::nullopt;
    }
    Instruction plain = said_;
    plain.reason = secrets.vault().conceal(said_.reason);
    return plain;
  }

  Json message_beside_file() {
    Instruction message = said_;
    hand_over_typed(message, with_.run_folder);
    typed_file_ = with_.run_folder / "answers" / message.typed_file;
    return message.to_json();
  }

  /// Returns nothing if somebody drives the run.
  std::unique_ptr<RunLock> try_lock() const {
    if (with_.store.driver_of(said_.run).pid != 0) {
      return nullptr;
    }
    try {
      return with_.store.lock_run(said_.run, fmt::format("{}, pid {}", said_.actor, ::getpid()));
    } catch (const Error& error) {
      if (error.code != Code::run_locked) {
        throw;
      }
      return nullptr;  // somebody was quicker
    }
  }

  std::string driver() const {
    const Driver found = with_.store.driver_of(said_.run);
    return found.host.empty() ? process_text(found.pid) : "a process on " + found.host;
  }

  /// REQUIRES: the lock.
  Sentence carry_out() const {
    const RunState state = read_run_state(with_.store, said_.run);
    OperatorSecrets secrets(with_.store, said_.run, with_.run_folder);
    secrets.load();
    SteeringResult steered = steer(state, said_, with_.clock.now(), false, secrets.vault());
    secrets.keep(steered);
    append_directly(with_.store, said_.run, with_.clock, steered.events);
    return steered.sentence;
  }

  std::optional<std::string> take_reply() const {
    const std::optional<std::string> text = runbook::take_reply(with_.store, said_.reply_to);
    return text ? std::optional(read_reply(*text)) : std::nullopt;
  }

  void remove_message() const {
    for (const InboxMessage& message : with_.store.list_messages(said_.run)) {
      if (message.payload == message_) {
        with_.store.remove_message(message.id);
      }
    }
    std::error_code ignored;  // if it stays, it is removed as an old one
    fs::remove(typed_file_, ignored);
  }

  /// Only a session reads messages, and a command asks its questions before it starts one.
  bool has_had_no_reader() const {
    const RunState state = read_run_state(with_.store, said_.run);
    return !state.session_open && state.last == head_;
  }

  std::string activity() const {
    return has_had_no_reader()
               ? fmt::format("has locked run {}, and may be asking a question", said_.run)
               : "is executing run " + said_.run;
  }

  /// Otherwise any later session would carry out a request whose command has failed.
  void withdraw_if_unread() const {
    if (!has_had_no_reader()) {
      return;
    }
    remove_message();
    if (has_had_no_reader()) {  // a session records its start before it reads
      throw Error(Code::run_locked, fmt::format("{} {}. Nothing was changed", driver(), activity()),
                  "repeat this command when that question has been answered");
    }
  }

  /// The driver is gone. REQUIRES: the lock.
  InstructionResult take_over() {
    has_taken_over_ = true;
    if (std::optional<std::string> sentence = take_reply()) {
      return {ForeignText{std::move(*sentence)}, false};
    }
    remove_message();
    if (std::optional<std::string> sentence = done_by_driver()) {
      return {std::move(*sentence), false};
    }
    return {carry_out(), false};
  }

  /// The driver recorded the answer and died before it could say so.
  std::optional<std::string> done_by_driver() const {
    const RunState state = read_run_state(with_.store, said_.run);
    const auto found = state.questions.find(said_.step);
    if (found == state.questions.end() || !found->second.answer) {
      return std::nullopt;
    }
    const Question& question = found->second;
    const bool ours = question.answer->actor == said_.actor && question.answered > head_;
    return ours ? std::optional(fmt::format("{} is {}.", said_.step, question.answer->verdict))
                : std::nullopt;
  }

  [[noreturn]] void refuse_silence() const {
    throw advised_error(
        Code::run_locked,
        fmt::format("{} is executing run {} but is not responding", driver(), said_.run),
        format_advice("the request may still be processed. To check, run: {}",
                      CommandLine{"status", said_.run}));
  }

  const InstructionContext& with_;
  const SharedStore* shared_;
  Instruction said_;
  Sequence head_ = 0;  ///< of the run, before the message was sent
  bool has_taken_over_ = false;
  std::string message_;
  fs::path typed_file_;
};

}  // namespace

InstructionResult instruct(const InstructionContext& with, Instruction instruction) {
  return Sender(with, std::move(instruction)).run();
}

}  // namespace runbook
