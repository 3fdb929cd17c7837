#include "engine/session/run_reporter.h"

#include <utility>

namespace runbook {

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

void RunReporter::notice(const std::string& sentence) {
  observer.notice(observer.redactor->redact(sentence));
}

void RunReporter::log(const std::string& step, const std::string& line) {
  waiting_.push_back({journal_->state().last, step, line});
  pass_lines(told_);
}

void RunReporter::pass_lines(Sequence durable) {
  for (; !waiting_.empty() && waiting_.front().after <= durable; waiting_.pop_front()) {
    observer.log(waiting_.front().step, observer.redactor->redact(waiting_.front().text));
  }
}

// Only the last of what may be a million lines between two ticks is redacted, and whole: a cut
// might go through a secret.
void RunReporter::output(const std::string& step, std::string_view line) {
  if (observer.is_live()) {
    output_[step].assign(line);
  }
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
  constexpr std::size_t kLongest = 400;
  for (const auto& [step, line] : output_) {
    observer.output(step, observer.redactor->redact(line).substr(0, kLongest));
  }
  output_.clear();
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

}  // namespace runbook
