#include "engine/view/formats/tree.h"

#include <fmt/format.h>

#include <utility>

#include "engine/base/duration.h"
#include "engine/io/terminal/terminal_mode.h"
#include "engine/journal/shown_step.h"
#include "engine/view/diff_colors.h"
#include "engine/view/ending.h"
#include "engine/view/formats/tree_lines.h"
#include "engine/view/formats/tree_screen.h"
#include "engine/view/formats/tree_steps.h"
#include "engine/view/notice_lines.h"
#include "engine/view/output/tree_output.h"
#include "engine/view/output/verbose_lines.h"
#include "engine/view/progress_meter.h"
#include "engine/view/resume_table.h"
#include "engine/view/text_width.h"
#include "engine/view/transitions.h"

namespace runbook {

namespace {

using ColoredLines = std::vector<std::pair<std::string, Color>>;

constexpr Timestamp kBetweenDraws = 100;

/// Returns the lines, each broken anywhere if it is wider than `width`. REQUIRES: width >= 2.
std::vector<std::string> broken_lines(const ColoredLines& lines, std::size_t width,
                                      const Style& style) {
  std::vector<std::string> broken;
  for (const auto& [line, color] : lines) {
    std::string_view rest = line;
    do {
      const auto part = first_columns(rest, width);
      broken.push_back(paint(part, color, style));
      rest.remove_prefix(part.size());
    } while (!rest.empty());
  }
  return broken;
}

class TreeView final : public View {
 public:
  explicit TreeView(ViewOutput output)
      : View(output),
        style_(output.style),
        screen_(output.err),
        ending_(output),
        transitions_(output.state_option),
        state_option_(output.state_option),
        output_(output, *redactor),
        backlog_directory_(output.backlog_directory) {
    if (output.is_verbose) {
      verbose_.emplace(*redactor, style_);
    }
    ending_.last_lines = [this](const std::string& step) { return output_.failure_lines(step); };
  }

  void begun(const std::string& run) override {
    run_ = run;
    ending_.begun(run);
    transitions_.begun(run);
  }

  void event(const Event& event, const RunState& state) override {
    if (std::holds_alternative<event::SessionStarted>(event.payload)) {
      begin_session(event, state);
    } else if (const auto* finished = std::get_if<event::StepFinished>(&event.payload)) {
      keep_ended(event, *finished, state);
    } else if (const auto* ended = std::get_if<event::SessionEnded>(&event.payload)) {
      if (ended->state == RunPhase::ok) {
        keep_done(event, state);
      } else if (ended->state == RunPhase::failed) {
        omit_reported_cause(ended->error, state);
      }
    } else if (!is_drawn_live(event)) {
      if (const auto said = transitions_.of(event, state)) {
        keep_said(said->what, said->text);
      }
    }
    screen_.keep(output_.event(event, state, style()));
    if (verbose_) {
      verbose_->event(event);
    }
    steps_.event(event, state);
    meter_.event(event);
    ending_.event(event, state);
    if (std::holds_alternative<event::SessionEnded>(event.payload)) {
      has_ended_ = true;  // the command may now write to the terminal itself
      screen_.keep_held();
      draw();
    }
    redraw(event.time);
  }

  void notice(const Sentence& sentence) override { keep_notice(Notice::note(sentence)); }

  void report(const Notice& notice, bool /*is_essential*/) override { keep_notice(notice); }

  void output(const CommandOutput& output) override {
    output_.add(output, now_);
    if (verbose_ && !output.is_unfinished) {
      print_output(verbose_->lines(output));
    }
  }
  bool is_live() const override { return true; }
  bool shows_progress() const override { return true; }
  void progress(const std::vector<ActiveWork>& active, Timestamp now) override {
    meter_.update(active, now);
  }
  void tick(Timestamp now) override {
    keep_terminal();
    redraw(now);
  }
  void lend_terminal(bool lent) override {
    is_lent_ = lent;
    hidden_.reset();
    suspend(lent);
  }

  void log(const std::string& step, const std::string& line) override {
    keep_said(step.empty() ? "log" : step, line);
  }

  void resume(const KeptSteps& kept) override { screen_.keep(resume_table(kept, style()) + "\n"); }

  void prompt(const ShownPrompt* prompt) override {
    if (prompt == nullptr) {
      if (prompt_ && prompt_->stays) {
        for (const std::string& line : prompt_lines(screen_.size())) {
          screen_.keep(line + "\n");
        }
      }
      prompt_.reset();
      question_.clear();
      meter_.restart();
    } else {
      if (!prompt_) {
        begin_prompt(*prompt);
      }
      prompt_ = *prompt;
    }
    draw();
  }

  void end(const RunReport& ending) override {
    hidden_.reset();
    suspended_ = false;
    screen_.clear();
    ending_.print_failure(ending);
    ending_.print_results();
  }

 private:
  void keep_notice(const Notice& notice) {
    for (const std::string& line :
         notice_lines(notice, state_option_, screen_.size().columns - 1)) {
      screen_.keep(paint(screen_text(line, style_.unicode), Color::wait, style_) + "\n");
    }
    draw();
  }

  void print_output(std::string_view lines) override {
    screen_.keep_output(lines, backlog_directory_);
  }

  /// Hides what is typed, which would be written into what is drawn. A shell that stops us has the
  /// terminal meanwhile, and leaves it otherwise than it was.
  void keep_terminal() {
    auto found = TerminalMode::Found::ours;
    if (!is_lent_) {
      if (!hidden_) {
        hidden_.emplace(Typing::hidden);
      }
      found = hidden_->look();
    }
    const bool was_background =
        std::exchange(is_background_, found == TerminalMode::Found::background);
    if (is_background_ != was_background || found == TerminalMode::Found::returned) {
      suspend(false);
      suspend(is_background_ || is_lent_);
    }
  }

  /// Draws nothing while somebody else has the terminal.
  void suspend(bool suspended) {
    if (suspended) {
      screen_.clear();
      screen_.flush();
    } else {
      screen_.forget();
    }
    suspended_ = suspended;
  }

  Style style() const {
    Style style = style_;
    style.width = screen_.size().columns;
    return style;
  }

  /// Shown while it lasts, and not said.
  static bool is_drawn_live(const Event& event) {
    return std::holds_alternative<event::StepStarted>(event.payload) ||
           std::holds_alternative<event::StepWaiting>(event.payload) ||
           std::holds_alternative<event::GateOpened>(event.payload);
  }

  void begin_session(const Event& event, const RunState& state) {
    steps_ = {};
    has_ended_ = false;
    began_ = event.time;
    StyledLine line;
    line.add(screen_text(state.created.name, style_.unicode), Color::strong);
    line.add(fmt::format("{}run {}", separator(style_), run_));
    if (state.cancel || state.sessions > 1) {
      line.add(fmt::format("{}{}", separator(style_), state.cancel ? "cancelling" : "resumed"),
               Color::dim);
    }
    // An answer at a prompt starts another session.
    if (const std::string heading = line.render(style_, 0);
        std::exchange(heading_, heading) != heading) {
      screen_.keep(heading + "\n");
    }
  }

  void keep_ended(const Event& event, const event::StepFinished& finished, const RunState& state) {
    const LiveStep* step = steps_.find(event.step);
    const std::string time =
        step == nullptr ? ""
                        : format_duration(std::chrono::milliseconds(event.time - step->started));
    std::string remark;
    if (!has_result(finished.state)) {
      remark = finished.value.empty() ? std::string(state_name(finished.state))
                                      : error_text(finished.value.parse());
    }
    const auto line = [&](std::string_view text) {
      return ended_line(finished.state, shown_step(state, event.step), time, text, style_,
                        screen_.size().columns);
    };
    if (finished.state != State::failed || finished.value.empty()) {
      screen_.keep(line(remark));
      return;
    }
    screen_.hold(event.step, line(remark), line(string_field(finished.value.parse(), "code")));
  }

  /// The report that follows states the cause, so the last lines of failed steps omit it.
  void omit_reported_cause(const Json& error, const RunState& state) {
    screen_.shorten_held([&](const std::string& path) {
      const StepState* step = state.find_step(path);
      return step != nullptr && !step->value.empty() &&
             string_field(step->value.parse(), "message") == string_field(error, "message");
    });
  }

  void keep_said(std::string_view what, std::string_view text) {
    constexpr std::size_t kIndent = 12;
    const std::size_t columns = screen_.size().columns;
    std::string label = screen_text(what, style_.unicode);
    for (const std::string& part : wrapped(text, columns - kIndent)) {
      StyledLine line;
      line.add("  ").add(label, Color::dim).to_column(kIndent);
      line.add(screen_text(part, style_.unicode));
      screen_.keep(line.render(style_, 0) + "\n");
      label.clear();
    }
  }

  /// The last line of a run that is done.
  void keep_done(const Event& event, const RunState& state) {
    const std::string counts = counts_text(steps_.progress(""), 0, style_);
    const std::string time = format_duration(std::chrono::milliseconds(event.time - began_));
    screen_.keep(ended_line(State::ok, state.created.name + " is done", time, counts, style_,
                            screen_.size().columns));
  }

  void redraw(Timestamp now) {
    now_ = std::max(now_, now);
    const bool is_due = now_ - drawn_ >= kBetweenDraws || drawn_ == 0;
    if ((is_due && !screen_.is_behind()) || screen_.has_much()) {
      draw();
    }
  }

  void draw() {
    if (suspended_) {
      if (screen_.has_much()) {
        screen_.clear();
      }
      return;
    }
    drawn_ = now_;
    TreeFrame frame{.size = screen_.measure(),
                    .now = now_,
                    .began = began_,
                    .meter = &meter_,
                    .output = &output_};
    const std::vector<std::string> asked = prompt_lines(frame.size);
    frame.taken = asked.size() + screen_.held_rows();
    std::vector<std::string> region;
    if (!has_ended_) {
      region = tree_lines(steps_, frame, style_);
    }
    region.insert(region.end(), asked.begin(), asked.end());
    screen_.draw(std::move(region), prompt_.has_value());
  }

  /// What goes on in a second line stands a little further in than the first.
  void add_wrapped(ColoredLines& lines, const std::string& text, Color color,
                   std::size_t width) const {
    const std::size_t indentation = std::min(text.find_first_not_of(' '), text.size());
    std::string before(indentation, ' ');
    for (const std::string& line :
         wrapped(text.substr(indentation), width - std::min(indentation + 4, width / 2))) {
      lines.emplace_back(before + screen_text(line, style_.unicode), color);
      before = std::string(indentation + 4, ' ');
    }
  }

  /// What is too long to be drawn stays on the screen instead: it can be scrolled to.
  void begin_prompt(const ShownPrompt& prompt) {
    const ScreenSize size = screen_.measure();
    question_.emplace_back();
    OutlineColors colors;
    for (const std::string& text : prompt.lines) {
      add_wrapped(question_, text, colors.next(text), size.columns - 1);
    }
    constexpr std::size_t kForSteps = 5;
    if (broken_lines(question_, size.columns - 1, style_).size() + kForSteps > size.rows) {
      for (const auto& [line, color] : question_) {
        screen_.keep(paint(line, color, style_) + "\n");
      }
      question_.clear();
    }
  }

  std::vector<std::string> prompt_lines(const ScreenSize& size) const {
    if (!prompt_) {
      return {};
    }
    std::vector<std::string> lines = broken_lines(question_, size.columns - 1, style_);
    const std::vector<std::string> asked = wrapped(prompt_->ask, size.columns - 1);
    for (const std::string& line : asked) {
      lines.push_back(paint(screen_text(line, style_.unicode), Color::strong, style_));
    }
    // What is typed is seen to its end.
    const std::string typed = screen_text(prompt_->typed, style_.unicode);
    const std::size_t used = text_columns(asked.back());
    const std::size_t room = size.columns - 1 - std::min(used, size.columns - 1);
    lines.back() += last_columns(typed, room);
    if (text_columns(typed) + prompt_->reminder.size() <= room && !prompt_->reminder.empty()) {
      lines.back() += paint(prompt_->reminder, Color::dim, style_);
    }
    return lines;
  }

  Style style_;
  TreeScreen screen_;
  EndingPrinter ending_;
  Transitions transitions_;
  StateOption state_option_;
  TreeOutput output_;
  std::optional<VerboseLines> verbose_;
  std::string backlog_directory_;
  TreeSteps steps_;
  ProgressMeter meter_;
  std::string run_;
  std::string heading_;  ///< of the latest session
  std::optional<ShownPrompt> prompt_;
  ColoredLines question_;  ///< what is drawn above it
  Timestamp now_ = 0, drawn_ = 0, began_ = 0;
  bool suspended_ = false;
  bool has_ended_ = false;  ///< the session, so no steps are drawn
  /// From the first tick on: the engine has to remember the terminal as it was before.
  std::optional<TerminalMode> hidden_;
  bool is_lent_ = false;        ///< to a child
  bool is_background_ = false;  ///< a shell has the terminal
};

}  // namespace

std::unique_ptr<View> make_tree_view(ViewOutput output) {
  return std::make_unique<TreeView>(std::move(output));
}

}  // namespace runbook
