#include "engine/session/run_reporter.h"

#include <utility>

namespace runbook {

void RunReporter::follow(Journal& journal) {
  journal_ = &journal;
  told_ = journal.state().last;
  journal.observe([this](const Event& event) {
    told_ = event.sequence;
    observer.event(event, journal_->state());
    pass_lines(event.sequence);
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

void RunReporter::tick(Timestamp now) {
  constexpr std::size_t kLongest = 400;
  for (const auto& [step, line] : output_) {
    observer.output(step, observer.redactor->redact(line).substr(0, kLongest));
  }
  output_.clear();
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
