#pragma once
// A Call in a run that is driven. module.h says what its functions do.

#include <filesystem>
#include <functional>
#include <memory>
#include <vector>

#include "engine/journal/command_output.h"
#include "engine/lua/calls/leases.h"
#include "engine/lua/calls/output_feed.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/calls/secrets/short_secrets.h"
#include "engine/module/module.h"
#include "engine/module/payment_history.h"
#include "engine/step/calls.h"
#include "engine/step/session.h"

namespace runbook::lua {

class LiveCall final : public Call, public PaymentHistory {
 public:
  /// Logs into the step of `scope`, where the call is made. Null: a probe asks what became of a
  /// call, and nothing is logged.
  LiveCall(Session& session, Scope* scope, Host& host, Json options, CancelPtr cancel,
           std::vector<Json> intents, CallSpec::Amend amend);
  /// Gives its leases back.
  ~LiveCall() override;

  /// Sets what check_net() asks. REQUIRES: before a primitive goes to the network.
  using NetCheck = std::function<void(const std::string& url)>;
  void set_net_check(NetCheck check) { net_check_ = std::move(check); }
  void check_net(const std::string& url) const override;
  /// Sets where lease() asks. REQUIRES: before a primitive takes one.
  void set_leases(Leases& leases) { holder_ = &leases; }
  /// Does both for a real call of this primitive, which may change files until it is destroyed.
  void begin(const Primitive& primitive, NetCheck check, Leases& leases);
  /// Records that the run executes a command with a side effect, if this call is one.
  Task<void> record_if_command(const Primitive& primitive);
  /// Sets what failed_intents() asks.
  void set_failed_intents(std::function<std::vector<Json>()> read) { failed_ = std::move(read); }
  std::vector<Json> failed_intents() const override {
    return failed_ ? failed_() : std::vector<Json>();
  }
  /// Sets what was_begun_before() returns.
  void set_begun_before(bool value) { begun_before_ = value; }
  bool was_begun_before() const override { return begun_before_; }
  /// Sets what is_probed() returns.
  void set_probed(bool value) { probed_ = value; }
  bool is_probed() const override { return probed_; }
  CommandOrigin origin() const override;
  std::uint32_t attempt() const override;
  Task<void> remember(Memory memory, std::string key, Json value) override;
  Json recall(Memory memory, const std::string& key) const override;
  bool resolve_conflict(const ReplayConflict& conflict) override;
  /// Sets the variable that set_source() writes. It must outlive the call.
  void keep_source_in(Source& source) { source_ = &source; }
  void set_source(Source source) override;
  /// Sets what own_bytes() returns.
  void set_own_bytes(std::string bytes) { own_bytes_ = std::move(bytes); }
  std::string own_bytes() const override { return own_bytes_; }
  /// Lines that arrive within one turn of the loop are masked and written together. A line whose
  /// end may be the beginning of a secret is held back until the next line arrives.
  void log(Stream stream, std::string_view line) override;
  void set_output_source(std::shared_ptr<OutputSource> source) {
    output_source_ = std::move(source);
  }
  /// They are masked in the log.
  void set_short_secrets(const ShortSecrets& secrets) { short_secrets_ = secrets; }
  /// Logs what was held back. The destructor does not: a call may outlive the session.
  void end_log();
  void announce(const std::string& message) override;
  void notice(const std::string& message) override;
  void warn(const std::string& kind, const std::string& text) override;
  void waits(const std::string& why, Timestamp until) override;
  void report_progress(WorkProgress progress) override;
  void begin_observing_reads() override;
  void end_observing_reads() override;
  /// With the project's root, notes that a command may have changed any recorded file.
  Task<void> record_file(std::filesystem::path path) override;
  Task<void> record_state_file(std::filesystem::path path) override;
  Task<void> record_key_file(std::filesystem::path path) override;
  Task<void> amend(Json intent) override;
  Task<std::vector<OpenIntent>> open_intents(std::string resource_prefix) override;
  Task<std::vector<SignedNonce>> signed_nonces(std::string account, std::uint64_t from) override;
  Task<std::optional<SignedNonce>> payment_before(std::string account,
                                                  std::uint64_t nonce) override;
  Task<void> keep_nonce(SignedNonce nonce) override;
  Task<void> lease(std::string name, std::chrono::milliseconds timeout) override;
  void give_back_leases() override { held_.clear(); }
  Task<std::optional<Json>> state_get(std::string key) override;
  Task<std::vector<StateEntry>> state_list(std::string prefix) override;
  void state_put(std::string key, Json value) override;
  DeploymentLog* deployments() override;

  std::string step_path() const override;
  std::vector<AbandonedPayment> abandoned_payments() const override;
  std::vector<AbandonedPayment> orphaned_payments() const override;
  std::vector<Json> finished_calls(const std::string& primitive) const override;
  bool has_replaced_call(const std::string& run, std::uint64_t call) const override;
  bool is_declared_new() const override;
  [[noreturn]] void stop_session(Error error) const override;

 private:
  Task<void> record_written(std::filesystem::path path, bool is_state);
  void flush_log();
  static Task<void> flush_log_soon(Loop& loop, std::weak_ptr<LiveCall*> weak_call);
  void write_output(Stream stream, std::string masked);
  void show_output(Stream stream, std::string masked, bool is_unfinished) const;
  void show_unfinished(Stream stream, const std::string& name) const;
  static Task<void> poll_unfinished(Loop& loop, std::weak_ptr<const LiveCall*> weak_call,
                                    std::string name);

  Session& session_;
  Scope* scope_;
  const OutputFeed& feed_ = host().of_session<OutputFeed>();
  CallSpec::Amend amend_;
  NetCheck net_check_;
  std::function<std::vector<Json>()> failed_;
  bool begun_before_ = false;
  bool probed_ = false;
  std::string own_bytes_;
  Source* source_ = nullptr;
  Leases* holder_ = nullptr;
  std::unique_ptr<DeploymentLog> deployments_;
  std::shared_ptr<CommandReads> reads_;  ///< while they are observed
  std::shared_ptr<void> running_;        ///< see InputTracker::begin_running_call()
  int earlier_store_reads_ = 0;
  std::vector<std::shared_ptr<Leases::Held>> held_;
  ShortSecrets short_secrets_;
  Redactor::Stream out_, err_;       ///< secrets may go on from one line to the next
  std::string held_out_, held_err_;  ///< the masked start of a line whose end may be a secret
  std::string unwritten_;            ///< lines of `unwritten_stream_` that wait for flush_log()
  Stream unwritten_stream_ = Stream::out;
  std::shared_ptr<LiveCall*> scheduled_flush_;  ///< null unless flush_log_soon() is waiting
  // For the view:
  mutable std::shared_ptr<OutputSource> output_source_;
  mutable std::shared_ptr<const LiveCall*> polled_;  ///< poll_unfinished() runs while this is set
  mutable bool has_new_out_ = false, has_new_err_ = false;  ///< since the last poll
};

}  // namespace runbook::lua
