#include "engine/view/formats/plain.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/journal/shown_step.h"
#include "engine/view/resume_table.h"
#include "engine/view/wording.h"

namespace runbook {

PlainView::PlainView(ViewOutput output)
    : View(output),
      output_(std::move(output)),
      progress_(output_.style),
      ending_(output_),
      transitions_(output_.state_option) {
  if (output_.is_verbose && output_.err.can_block()) {
    output_.err.write_behind();
  }
}

void PlainView::begun(const std::string& run) {
  ending_.begun(run);
  transitions_.begun(run);
}

void PlainView::note_escaped_path(const std::string& path, const RunState& state) {
  if (path.find('%') != std::string::npos) {
    shown_paths_[path] = shown_step(state, path);
  }
}

const std::string& PlainView::shown_path(const std::string& path) const {
  const auto shown = shown_paths_.find(path);
  return shown == shown_paths_.end() ? path : shown->second;
}

void PlainView::event(const Event& event, const RunState& state) {
  note_escaped_path(event.step, state);
  if (std::holds_alternative<event::SessionStarted>(event.payload)) {
    for (const StepState& step : state.steps) {
      note_escaped_path(step.path, state);
    }
  }
  if (const auto said = transitions_.of(event, state)) {
    print_transition(format_line(event.time, said->what, said->text, said->color), event, state);
  }
  if (output_.is_verbose) {
    verbose_.event(event);
  }
  progress_.event(event);
  ending_.event(event, state);
}

// A CI system masks its own secrets line by line, so it must not get half a line.
void PlainView::output(const CommandOutput& output) {
  if (!output.is_unfinished) {
    print_output(verbose_.lines(output));
  } else if (!output_.is_ci && output_.clock != nullptr) {
    print_output(verbose_.unfinished(output, output_.clock->now()));
  }
}

void PlainView::print_output(std::string_view lines) {
  output_.err.write_output(lines, output_.backlog_directory);
}

void PlainView::progress(const std::vector<ActiveWork>& active, Timestamp time) {
  for (const std::string& text : progress_.update(active, time, transitions_)) {
    output_.err.write(format_line(time, "progress", text) + "\n");
  }
}

void PlainView::notice(const Sentence& sentence) {
  print_message("note", output_.state_option.text(sentence));
}

void PlainView::report(const Notice& notice, bool /*is_essential*/) {
  const Sentence text = output_.state_option.shown(notice.text) + notice.details;
  print_message("note", notice.label() + sentence_text(text));
}

void PlainView::log(const std::string& step, const std::string& text) {
  print_message("log", step.empty() ? text : shown_path(step) + ": " + text);
}

void PlainView::resume(const KeptSteps& kept) {
  KeptSteps shown = kept;
  shown.next = shown_path(kept.next);
  for (const auto& [label, text] : resume_rows(shown)) {
    print_message(label, text);
  }
}

void PlainView::prompt(const ShownPrompt* prompt) {
  progress_.set_asking(prompt != nullptr);
  asked_.show(output_.err, prompt, output_.style);
}

void PlainView::end(const RunReport& report) {
  ending_.print_failure(report);
  ending_.print_results();
}

void PlainView::print_transition(const std::string& line, const Event& /*event*/,
                                 const RunState& /*state*/) {
  output_.err.write(line + "\n");
}

void PlainView::print_message(std::string_view label, std::string_view text) {
  output_.err.write(format_line(output_.clock == nullptr ? 0 : output_.clock->now(), label, text) +
                    "\n");
}

std::string PlainView::format_line(Timestamp time, std::string_view label, std::string_view text,
                                   Color color) const {
  // Every step prints two lines, and fmt would take a fifth of a short step's time for them.
  constexpr std::size_t kLabelWidth = 11;
  std::string padded(label);
  padded.resize(std::max(label.size(), kLabelWidth), ' ');
  std::string line = time == 0 ? "--:--:--" : clock_time(time);
  line += ' ';
  paint_onto(line, padded, color, output_.style);
  line += ' ';
  line += plain_text(text);
  return line;
}

std::unique_ptr<View> make_plain_view(ViewOutput output) {
  return std::make_unique<PlainView>(std::move(output));
}

}  // namespace runbook
