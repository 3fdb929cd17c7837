#include "engine/view/formats/jsonl.h"

#include "engine/base/text/shown_text.h"
#include "engine/journal/events/event_line.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/view/ending.h"
#include "engine/view/prompt_line.h"

namespace runbook {

namespace {

/// Everything is an event, so stdout has the events and nothing else; errors stay readable on
/// stderr.
class JsonLinesView final : public View {
 public:
  explicit JsonLinesView(ViewOutput output)
      : View(output),
        out_(output.out),
        err_(output.err),
        state_option_(output.state_option),
        ending_(std::move(output)) {
    ending_.is_for_scripts = true;
  }
  void begun(const std::string& run) override { ending_.begun(run); }
  void event(const Event& event, const RunState& state) override {
    OrderedJson line = to_json_line(event, ending_.run());
    if (std::holds_alternative<event::SessionEnded>(event.payload)) {
      if (!open_requests(state).empty()) {
        line["open_requests"] = OrderedJson(open_requests_json(state));
      }
      if (const auto commits = recorded_other_commit(state)) {
        line["warnings"].push_back(commits->warning_json());
      }
    }
    out_.write(line.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n");
    ending_.event(event, state);
  }
  void report(const Notice& notice, bool is_essential) override {
    if (is_essential) {
      err_.write(plain_text(notice.label() + state_option_.text(notice.text) + notice.details) +
                 "\n");
    }
  }
  void prompt(const ShownPrompt* prompt) override { asked_.show(err_, prompt); }
  void end(const RunReport& ending) override { ending_.print_failure(ending); }

 private:
  void print_output(std::string_view lines) override { err_.write(lines); }

  TextStream& out_;
  TextStream& err_;
  StateOption state_option_;
  EndingPrinter ending_;
  PromptLine asked_;
};

}  // namespace

std::unique_ptr<View> make_jsonl_view(ViewOutput output) {
  return std::make_unique<JsonLinesView>(std::move(output));
}

}  // namespace runbook
