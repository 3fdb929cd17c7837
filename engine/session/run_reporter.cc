#include "engine/session/run_reporter.h"

#include <utility>

#include "engine/io/terminal/signals.h"
#include "engine/journal/notices/notice_kinds.h"

namespace runbook {
namespace {

Task<void> await_choice(Loop& loop, RunReporter& reporter, Prompt prompt, CancelPtr cancel,
                        std::optional<std::string>& choice) {
  choice = co_await reporter.ask(loop, std::move(prompt), std::move(cancel));
  loop.stop();
}

}  // namespace

Sentence redacted(const Redactor& redactor, const Sentence& sentence) {
  return with_changed_texts(sentence,
                            [&redactor](const std::string& text) { return redactor.redact(text); });
}

void RunReporter::follow(Journal& journal) {
  journal_ = &journal;
  told_ = journal.state().last;
  active_.clear();
  report_.reset();
  journal.observe([this](const Event& event) {
    told_ = event.sequence;
    observer.event(event, journal_->state());
    pass_lines(event.sequence);
    pass_progress();
  });
}

void RunReporter::notice(const Sentence& sentence) {
  observer.notice(redacted(*observer.redactor, sentence));
}

void RunReporter::report(Notice notice) {
  notice.text = redacted(*observer.redactor, notice.text);
  notice.details = observer.redactor->redact(notice.details);
  if (notice.kind.empty()) {
    observer.notice(notice.label() + notice.text + notice.details);
  } else {
    observer.report(notice, notice_kind(notice.kind).is_in_quiet_output);
  }
}

void RunReporter::log(const std::string& step, const std::string& line) {
  waiting_.push_back({journal_->state().last, {step, line}});
  pass_lines(told_);
}

void RunReporter::pass_lines(Sequence durable) {
  for (; !waiting_.empty() && waiting_.front().after <= durable; waiting_.pop_front()) {
    const CommandOutput& content = waiting_.front().content;
    if (waiting_.front().is_output) {
      waiting_bytes_ -= content.text.size();
      waiting_ticks_ = 0;
      observer.output(content);
    } else {
      observer.log(content.step, observer.redactor->redact(content.text));
    }
  }
}

void RunReporter::output(CommandOutput output) {
  constexpr std::size_t kMostWaitingBytes = std::size_t{4} << 20;
  waiting_bytes_ += output.text.size();
  waiting_.push_back({journal_->state().last, std::move(output), true});
  pass_lines(told_);
  if (waiting_bytes_ > kMostWaitingBytes) {
    pass_waiting_output();
  }
}

void RunReporter::pass_waiting_output() {
  for (const Line& line : waiting_) {
    if (line.is_output) {
      observer.output(line.content);
    }
  }
  std::erase_if(waiting_, [](const Line& line) { return line.is_output; });
  waiting_bytes_ = 0;
  waiting_ticks_ = 0;
}

void RunReporter::progress(const WorkProgress& progress) {
  auto known = active_.find(progress.path);
  if (known == active_.end()) {
    known = active_.emplace(progress.path, ActiveWork{.path = {}, .id = ++last_work_id_}).first;
  }
  if (progress.has_ended) {
    active_.erase(known);
    return;
  }
  ActiveWork& work = known->second;
  work.unit = progress.unit;
  work.done = progress.done;
  work.total = progress.total;
  work.failed = progress.failed;
  work.kept = progress.kept;
}

// A report that still waits is not replaced: in a fast loop, the newest counts are never durable.
void RunReporter::collect_progress(Timestamp now) {
  if (report_ || journal_ == nullptr) {
    return;
  }
  std::erase_if(active_, [this](const auto& entry) {  // a failed download may not report its end
    const StepState* step = journal_->state().find_step(entry.first);
    return entry.second.unit == WorkProgress::Unit::bytes && step != nullptr &&
           step->state != State::running && step->state != State::waiting;
  });
  report_ = ProgressReport{.after = journal_->state().last, .time = now, .active = {}};
  for (const auto& [path, work] : active_) {
    report_->active.emplace_back(work).path = observer.redactor->redact(path);
  }
  pass_progress();
}

void RunReporter::pass_progress() {
  if (report_ && report_->after <= told_) {
    observer.progress(report_->active, report_->time);
    report_.reset();
  }
}

void RunReporter::tick(Timestamp now) {
  constexpr int kMostWaitingTicks = 10;
  if (waiting_bytes_ > 0 && ++waiting_ticks_ > kMostWaitingTicks) {
    pass_waiting_output();
  }
  collect_progress(now);
  observer.tick(now);
}

Task<std::optional<std::string>> RunReporter::ask(Loop& loop, Prompt prompt, CancelPtr cancel) {
  for (std::string& line : prompt.lines) {
    line = observer.redactor->redact(line);
  }
  prompt.label = observer.redactor->redact(prompt.label);
  return observer.ask(loop, std::move(prompt), std::move(cancel));
}

std::optional<std::string> ask_before_session(RunReporter& reporter, Prompt prompt) {
  SystemClock clock;
  Loop loop(clock);
  const CancelPtr cancel = Cancel::root();
  const Signals signals(loop, [&cancel](StopLevel /*level*/, int /*signal*/) {
    cancel->request(CancelReason::stop);
  });
  std::optional<std::string> choice;
  loop.spawn(await_choice(loop, reporter, std::move(prompt), cancel, choice));
  loop.run();
  return choice;
}

}  // namespace runbook
