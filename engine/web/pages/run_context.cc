#include "engine/web/pages/run_context.h"

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "engine/base/ci_job.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/web/model/run_inputs.h"

namespace runbook::web {

namespace {

constexpr std::size_t kScopeTargets = 4;
constexpr std::size_t kListedStepsToCome = 12;

Html scope_entry(const RunView& run, const std::string& name, const std::string& value) {
  return value.empty() ? Html()
                       : html("<div><dt>{}</dt><dd>{}</dd></div>",
                              {run.text.line(name), run.text.line(value, 200)});
}

/// Returns "Latest batch (2): web4, web5"; "" if the loop has no batches.
std::string latest_batch_text(const RunState& state, std::string_view loop) {
  std::size_t number = 0;
  while (records::kBatchMembers.exists(state, loop, std::to_string(number + 1))) {
    ++number;
  }
  const auto members = records::kBatchMembers.find(state, loop, std::to_string(number));
  return members ? fmt::format("Latest batch ({}): {}", number, fmt::join(*members, ", ")) : "";
}

}  // namespace

Html ci_job_link(const RunView& run) {
  const auto ci = recorded_ci_job(run.state.session.options);
  if (!ci) {
    return {};
  }
  const std::string name = run.text.line(ci->name());
  if (ci->url.empty()) {
    return name;
  }
  return html(R"(<a href="{}" target="_blank" rel="noreferrer">{}</a>)", {ci->url, name});
}

Html run_scope(const RunView& run) {
  const event::RunCreated& created = run.state.created;
  Html entries =
      scope_entry(run, "Profile", created.profile.is_string() ? value_text(created.profile) : "");
  entries += scope_entry(run, "Given parameters", parameters_line(given_parameters(run.state)));
  entries += scope_entry(run, "Limit", recorded_limit(run.state));
  entries += html_if("<div><dt>CI</dt><dd>{}</dd></div>", ci_job_link(run));
  Html targets;
  std::string names;
  for (const auto& [name, value] : run.report.targets) {
    targets += html(R"(<div class="target"><dt>Target {}</dt><dd>{}</dd></div>)",
                    {name, run.text.block(value, 300)});
    names += (names.empty() ? "" : ", ") + name;
  }
  const std::size_t count = run.state.targets.size();
  entries +=
      count > kScopeTargets ? scope_entry(run, report_count(count, "target"), names) : targets;
  return entries;
}

Html enclosing_loops(const RunView& run, std::string_view step) {
  Html bars;
  for (auto path = parent_path(step); !path.empty(); path = parent_path(path)) {
    const auto found = run.loops.find(path);
    if (found != run.loops.end() && found->second.total > 0) {
      const LoopProgress& loop = found->second;
      bars = html(
          R"(<label class="loop"><b>{}: {}</b><progress value="{}" max="{}"></progress><span class="muted">{}</span></label>{})",
          {run.step_name(path), loop.text(), loop.done, loop.total,
           run.text.line(latest_batch_text(run.state, path), 160), bars});
    }
  }
  return bars;
}

Html steps_to_come(const RunView& run) {
  Html names;
  std::size_t count = 0;
  for (const ExpectedSteps::Step& step : run.expected.steps) {
    if (step.items == 0 && ++count <= kListedStepsToCome) {  // a loop that has begun has a bar
      names += html("{}<b>{}</b>", {count > 1 ? ", " : "", run.text.line(step.name)});
    }
  }
  if (count == 0) {
    return {};
  }
  if (count > kListedStepsToCome) {
    names += html(" and {} more", {count - kListedStepsToCome});
  } else if (!run.expected.is_complete) {
    names += " and perhaps others";
  }
  return html(
      R"(<p>Expected next: {} <span class="muted">({})</span></p>)",
      {names, run.outline.run.empty() ? "from the source; conditions may skip some"
                                      : "as in the last successful run, " + run.outline.run});
}

}  // namespace runbook::web
