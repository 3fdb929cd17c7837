#include "engine/view/formats/github.h"

#include <fmt/format.h>

#include <optional>

#include "engine/base/ci_job.h"
#include "engine/base/error.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/view/errors/excerpt.h"
#include "engine/view/errors/failure_card.h"
#include "engine/view/formats/github_summary.h"
#include "engine/view/formats/plain.h"
#include "engine/view/github_command.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

constexpr std::size_t kGroupLines = 200;

class GithubView final : public PlainView {
 public:
  explicit GithubView(ViewOutput output) : PlainView(std::move(output)) {
    settings().out.guard_commands();
    err_.guard_commands();
  }

  void event(const Event& event, const RunState& state) override {
    recipe_ = state.created.name;
    PlainView::event(event, state);
    if (const auto* ended = std::get_if<event::SessionEnded>(&event.payload)) {
      ci_ = recorded_ci_job(state.session.options);
      annotate(*ended, state);
      const auto commits = recorded_other_commit(state);
      if (commits && ended->state == RunPhase::ok) {
        err_.write_command(github_command("warning", "title=runbook", commits->text()));
      }
    }
  }

  void report(const Notice& notice, bool is_essential) override {
    PlainView::report(notice, is_essential);
    if (is_essential) {
      const std::string text = notice.label() + settings().state_option.text(notice.text);
      err_.write_command(github_command("warning", "title=runbook", plain_text(text)));
    }
  }

  void end(const RunReport& report) override {
    PlainView::end(report);
    if (!settings().summary_file.empty()) {
      const std::string failure = append_github_summary(
          settings().summary_file,
          github_summary(recipe_, ending().run(), report, ending().failure(report)) +
              github_summary_links(ci_, settings().web_url, ending().run()),
          err_);
      if (!failure.empty()) {
        notice(failure);
      }
    }
  }

 private:
  void print_message(std::string_view label, std::string_view text) override {
    const bool is_bare = label == "note" || label == "log";
    err_.write((is_bare ? "" : fmt::format("{:<11} ", label)) + plain_text(text) + "\n");
  }

  /// The end of what a step printed, once it ended.
  std::vector<std::string> printed(const Event& event, const RunState& state) const {
    const StepState* step = state.find_step(event.step);
    if (!std::holds_alternative<event::StepFinished>(event.payload) || step == nullptr ||
        !settings().log_file || settings().is_verbose) {
      return {};
    }
    return last_log_lines(settings().log_file(ending().run(), step->index + 1, *step), kGroupLines);
  }

  void print_transition(const std::string& line, const Event& event,
                        const RunState& state) override {
    const std::vector<std::string> folded = printed(event, state);
    if (folded.empty()) {
      err_.write(plain_text(line) + "\n");
      return;
    }
    std::string text;
    for (const std::string& inner : folded) {
      text += inner + "\n";
    }
    err_.write_command(github_command("group", "", plain_text(line)));
    err_.write(text);
    err_.write_command(github_command("endgroup", "", ""));
  }

  void annotate(const event::SessionEnded& ended, const RunState& state) {
    if (ended.error.is_null() || follows_plan(ended)) {
      return;
    }
    const Error error = Error::from_json(ended.error);
    const bool is_failure = ended.state == RunPhase::failed || ended.state == RunPhase::unknown;
    std::string properties;
    const std::string site = site_of(error.detail, state.find_step(error.path));
    if (const std::size_t colon = site.rfind(':'); colon != std::string::npos) {
      properties = fmt::format("file={},line={},", github_property(site.substr(0, colon)),
                               github_property(site.substr(colon + 1)));
    }
    const std::string title =
        code_text(error.code) +
        (error.path.empty() ? "" : " " + one_line(shown_step(state, error.path)));
    err_.write_command(github_command(is_failure ? "error" : "warning",
                                      properties + "title=" + github_property(title),
                                      plain_text(error.message)));
  }

  TextStream& err_ = settings().err;
  std::string recipe_;
  std::optional<CiJob> ci_;
};

}  // namespace

std::unique_ptr<View> make_github_view(ViewOutput output) {
  return std::make_unique<GithubView>(std::move(output));
}

}  // namespace runbook
