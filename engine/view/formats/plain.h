#pragma once
// Shows one line for each transition: what a log of a run looks like.

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/view/ending.h"
#include "engine/view/output/verbose_lines.h"
#include "engine/view/progress_lines.h"
#include "engine/view/prompt_line.h"
#include "engine/view/transitions.h"
#include "engine/view/view.h"

namespace runbook {

class PlainView : public View {
 public:
  explicit PlainView(ViewOutput output);

  void begun(const std::string& run) override;
  void event(const Event& event, const RunState& state) override;
  bool is_live() const override { return output_.is_verbose; }
  void output(const CommandOutput& output) override;
  void lend_terminal(bool /*lent*/) override { output_.err.flush(); }
  bool shows_progress() const override { return true; }
  void progress(const std::vector<ActiveWork>& active, Timestamp time) override;
  void notice(const Sentence& sentence) override;
  void report(const Notice& notice, bool is_essential) override;
  void log(const std::string& step, const std::string& text) override;
  void resume(const KeptSteps& kept) override;
  void prompt(const ShownPrompt* prompt) override;
  void end(const RunReport& report) override;

 protected:
  void print_output(std::string_view lines) override;
  /// Prints the formatted line of an event.
  virtual void print_transition(const std::string& line, const Event& event, const RunState& state);
  /// Prints a line that is not an event: a "note", a "log" line or a row of the resume table.
  virtual void print_message(std::string_view label, std::string_view text);
  const ViewOutput& settings() const { return output_; }
  const EndingPrinter& ending() const { return ending_; }

 private:
  void note_escaped_path(const std::string& path, const RunState& state);
  const std::string& shown_path(const std::string& path) const;
  std::string format_line(Timestamp time, std::string_view label, std::string_view text,
                          Color color = Color::none) const;

  ViewOutput output_;
  ProgressLines progress_;
  EndingPrinter ending_;
  Transitions transitions_;
  /// The result of shown_step() for each path with an escape, for lines that come without a state.
  std::map<std::string, std::string> shown_paths_;
  PromptLine asked_;
  VerboseLines verbose_{*redactor, output_.style};
};

/// Returns such a view.
std::unique_ptr<View> make_plain_view(ViewOutput output);

}  // namespace runbook
