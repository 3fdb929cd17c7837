#include "engine/view/plain.h"

#include <fmt/format.h>

#include "engine/view/ending.h"
#include "engine/view/progress_lines.h"
#include "engine/view/prompt_line.h"
#include "engine/view/resume_table.h"
#include "engine/view/transitions.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

class PlainView final : public View {
 public:
  explicit PlainView(ViewOutput output)
      : View(output.can_ask),
        err_(output.err),
        style_(output.style),
        clock_(output.clock),
        progress_(output.style),
        ending_(output),
        transitions_(std::move(output.state_option)) {}

  void begun(const std::string& run) override {
    ending_.begun(run);
    transitions_.begun(run);
  }

  void event(const Event& event, const RunState& state) override {
    if (const auto said = transitions_.of(event, state)) {
      line(event.time, said->what, said->text, said->color);
    }
    progress_.event(event);
    ending_.event(event, state);
  }

  bool shows_progress() const override { return true; }
  void progress(const std::vector<ActiveWork>& active, Timestamp time) override {
    for (const std::string& text : progress_.update(active, time, transitions_)) {
      line(time, "progress", text);
    }
  }

  void notice(const std::string& sentence) override { line(now(), "note", sentence); }
  void log(const std::string& step, const std::string& text) override {
    line(now(), "log", fmt::format("{}{}{}", step, step.empty() ? "" : ": ", text));
  }

  void resume(const KeptSteps& kept) override {
    for (const auto& [what, text] : resume_rows(kept)) {
      line(now(), what, text);
    }
  }

  void prompt(const ShownPrompt* prompt) override {
    progress_.set_asking(prompt != nullptr);
    asked_.show(err_, prompt);
  }

  void end(const RunReport& ending) override {
    ending_.print_failure(ending);
    ending_.print_results();
  }

 private:
  Timestamp now() const { return clock_ == nullptr ? 0 : clock_->now(); }

  void line(Timestamp time, std::string_view what, std::string_view text,
            Color color = Color::none) {
    const std::string label = paint(fmt::format("{:<11}", what), color, style_);
    err_.write(fmt::format("{} {} {}\n", time == 0 ? "--:--:--" : clock_time(time), label,
                           plain_text(text)));
  }

  TextStream& err_;
  Style style_;
  Clock* clock_;
  ProgressLines progress_;
  EndingPrinter ending_;
  Transitions transitions_;
  PromptLine asked_;
};

}  // namespace

std::unique_ptr<View> make_plain_view(ViewOutput output) {
  return std::make_unique<PlainView>(std::move(output));
}

}  // namespace runbook
