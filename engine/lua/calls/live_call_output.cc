// The part of LiveCall that masks a call's output, logs it and passes it to the view.

#include <fmt/core.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "engine/io/process/unfinished_line.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/output_feed.h"
#include "engine/lua/values.h"
#include "engine/step/fingerprint.h"

namespace runbook::lua {

// The same call of a later attempt has the same name but for its number, which is higher; so has
// one that is repeated within its attempt.
CommandOrigin LiveCall::origin() const {
  if (scope_ == nullptr) {
    return {};
  }
  constexpr std::uint32_t kMostRepeats = 1'000;
  const Attempt& attempt = *scope_->attempt;
  const int failed = attempt.retries == nullptr ? 0 : attempt.retries->failed;
  const std::uint32_t number = attempt.number * kMostRepeats + static_cast<std::uint32_t>(failed);
  const Json arguments = recordable(session_.vault, escape_keys(options()));
  std::string name = fmt::format("{}.{} {}", fingerprint(arguments), number, attempt.path);
  if (!polled_ && feed_.show) {  // a command is about to start
    polled_ = std::make_shared<const LiveCall*>(this);
    session_.loop.spawn(poll_unfinished(session_.loop, polled_, name));
  }
  CommandOrigin origin{.call = std::move(name),
                       .log = session_.log_file(*scope_),
                       .is_repeated = attempt.number > 1 || failed > 0};
  if (!short_secrets_.entries.empty()) {  // the reaper cannot mask them
    origin.log.clear();
  }
  return origin;
}

void LiveCall::log(Stream stream, std::string_view line) {
  constexpr std::size_t kMostUnwritten = std::size_t{32} << 10;
  if (scope_ == nullptr) {
    return;
  }
  if (stream != unwritten_stream_ || unwritten_.size() >= kMostUnwritten) {
    flush_log();
  }
  unwritten_stream_ = stream;
  unwritten_.append(line).push_back('\n');
  if (scheduled_flush_ == nullptr) {
    scheduled_flush_ = std::make_shared<LiveCall*>(this);
    session_.loop.spawn(flush_log_soon(session_.loop, scheduled_flush_));
  }
}

Task<void> LiveCall::flush_log_soon(Loop& loop, std::weak_ptr<LiveCall*> weak_call) {
  co_await loop.sleep(std::chrono::milliseconds(0), nullptr);
  if (const std::shared_ptr<LiveCall*> call = weak_call.lock()) {
    (*call)->scheduled_flush_.reset();
    (*call)->flush_log();
  }
}

void LiveCall::flush_log() {
  if (unwritten_.empty()) {
    return;
  }
  const bool is_out = unwritten_stream_ == Stream::out;
  std::string masked = (is_out ? out_ : err_).write(unwritten_);
  unwritten_.clear();
  // Only whole lines are written, so the log does not depend on when the next line arrives.
  std::string& held = is_out ? held_out_ : held_err_;
  masked.insert(0, held);
  const std::size_t end = masked.rfind('\n') + 1;
  held = masked.substr(end);
  masked.resize(end);
  write_output(unwritten_stream_, std::move(masked));
}

void LiveCall::end_log() {
  if (scope_ != nullptr) {
    flush_log();
    write_output(Stream::out, std::exchange(held_out_, {}) + out_.finish());
    write_output(Stream::err, std::exchange(held_err_, {}) + err_.finish());
  }
  polled_.reset();
  if (output_source_) {
    output_source_->has_ended = true;
  }
}

void LiveCall::write_output(Stream stream, std::string masked) {
  masked = short_secrets_.mask(std::move(masked));
  session_.log_output(*scope_, stream == Stream::out ? "out" : "err", masked);
  (stream == Stream::out ? has_new_out_ : has_new_err_) = true;
  show_output(stream, std::move(masked), false);
}

void LiveCall::show_output(Stream stream, std::string masked, bool is_unfinished) const {
  if (masked.empty() || !feed_.show) {
    return;
  }
  if (!output_source_) {
    output_source_ = std::make_shared<OutputSource>();
  }
  output_source_->has_ended = false;  // a retry of the call has the same source
  feed_.show({scope_->attempt->path, std::move(masked), stream == Stream::out, is_unfinished,
              output_source_});
}

Task<void> LiveCall::poll_unfinished(Loop& loop, std::weak_ptr<const LiveCall*> weak_call,
                                     std::string name) {
  while (!weak_call.expired()) {
    co_await loop.sleep(std::chrono::milliseconds(200), nullptr);
    if (const std::shared_ptr<const LiveCall*> call = weak_call.lock()) {
      (*call)->show_unfinished(Stream::out, name);
      (*call)->show_unfinished(Stream::err, name);
    }
  }
}

// A copy of the stream holds back the possible start of a secret, and leaves the log unchanged.
void LiveCall::show_unfinished(Stream stream, const std::string& name) const {
  const bool has_paused =
      !std::exchange(stream == Stream::out ? has_new_out_ : has_new_err_, false);
  const std::string_view line = UnfinishedLine::of(name, stream);
  if (has_paused && !line.empty() && unwritten_.empty()) {
    Redactor::Stream copy = stream == Stream::out ? out_ : err_;
    const std::string& held = stream == Stream::out ? held_out_ : held_err_;
    show_output(stream, short_secrets_.mask(held + copy.write(line)), true);
  }
}

}  // namespace runbook::lua
