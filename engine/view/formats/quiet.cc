#include "engine/view/formats/quiet.h"

#include "engine/advice/suggested_commands.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/ending.h"
#include "engine/view/prompt_line.h"

namespace runbook {

namespace {

class QuietView final : public View {
 public:
  explicit QuietView(ViewOutput output)
      : View(output),
        err_(output.err),
        state_option_(output.state_option),
        ending_(std::move(output)) {
    ending_.is_for_scripts = true;
    ending_.is_quiet = true;
  }
  void begun(const std::string& run) override { ending_.begun(run); }
  void event(const Event& event, const RunState& state) override { ending_.event(event, state); }
  void report(const Notice& notice, bool is_essential) override {
    if (is_essential) {
      err_.write(plain_text(notice.label() + state_option_.text(notice.text) + notice.details) +
                 "\n");
    }
  }
  void prompt(const ShownPrompt* prompt) override { asked_.show(err_, prompt); }
  void end(const RunReport& ending) override {
    ending_.print_results();
    ending_.print_failure(ending);
  }

 private:
  void print_output(std::string_view lines) override { err_.write(lines); }

  TextStream& err_;
  StateOption state_option_;
  EndingPrinter ending_;
  PromptLine asked_;
};

}  // namespace

std::unique_ptr<View> make_quiet_view(ViewOutput output) {
  return std::make_unique<QuietView>(std::move(output));
}

}  // namespace runbook
