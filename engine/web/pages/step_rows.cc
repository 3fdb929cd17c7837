#include "engine/web/pages/step_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/shown_step.h"
#include "engine/report/html_steps.h"
#include "engine/view/run_page.h"
#include "engine/web/model/search_text.h"

namespace runbook::web {

namespace {

constexpr std::size_t kSmallTree = 40;    ///< nodes; such a tree starts fully expanded
constexpr std::size_t kFirstSteps = 100;  ///< at the top level
constexpr std::size_t kFirstChildren = 20;
constexpr std::size_t kMoreChildren = 200;
constexpr std::size_t kMaxRows = 2000;

bool path_matches(std::string_view path, const std::string& filter) {
  return search_text(std::string(path)).find(filter) != std::string::npos;
}

/// Returns the last segment of the path. An item has its key as the recipe wrote it.
std::string node_name(const StepNode& node) {
  const std::string_view segment = last_segment(node.path);
  const bool is_item = node.step != nullptr && node.step->kind == Kind::item;
  return is_item ? unescape_key(segment) : std::string(segment);
}

class StepRows {
 public:
  StepRows(const RunView& run, const Fields& query, const StepState* selected)
      : run_(run), query_(query), selected_(selected) {
    const auto node = std::ranges::find(run.tree, selected, &StepNode::step);
    for (auto at = static_cast<std::size_t>(node - run.tree.begin());
         at > 0 && at < run.tree.size(); at = run.tree[at].parent) {
      selected_path_.insert(at);
    }
  }

  /// Returns the first children, and those that are selected, need attention or are the last.
  Html children(std::size_t parent) {
    const std::vector<std::size_t>& all = run_.tree[parent].children;
    const std::size_t limit = shown_children(parent);
    Html rows;
    std::size_t hidden = 0;
    std::size_t urgent = 0;
    for (std::size_t position = 0; position < all.size(); ++position) {
      const std::size_t index = all[position];
      const bool is_wanted =
          position < limit || (urgency(run_.tree[index].state) > 0 && ++urgent <= kFirstChildren);
      if (!(is_wanted && rows_ < kMaxRows) && !selected_path_.contains(index) &&
          index != all.back()) {
        ++hidden;
        continue;
      }
      if (hidden > 0) {
        rows += more_row(parent, std::exchange(hidden, 0));
      }
      rows += subtree(index);
    }
    const auto loop = run_.loops.find(run_.tree[parent].path);
    if (loop != run_.loops.end() && loop->second.started < loop->second.total) {
      rows += html(
          R"(<li><div class="step muted">{}{} not started</div></li>)",
          {state_icon("pending"), report_count(loop->second.total - loop->second.started, "item")});
    }
    return html_if("<ul>{}</ul>", rows);
  }

  Html matches() {
    const std::string filter = search_text(query_.text("filter"));
    Html rows;
    std::size_t count = 0;
    for (const StepNode& node : run_.tree) {
      const std::string name = shown_step(run_.state, node.path);
      const bool is_match = state_label(node) == filter || path_matches(name, filter) ||
                            (name != node.path && path_matches(node.path, filter));
      if (node.step != nullptr && is_match && ++count <= kMoreChildren) {
        rows += html("<li>{}</li>", {step_link(node, name)});
      }
    }
    return html(R"(<ul>{}<li class="more muted">{}{}</li></ul>)",
                {rows, report_count(count, "matching step"),
                 count > kMoreChildren ? "; narrow the filter to see the rest" : ""});
  }

 private:
  static std::string node_field(std::size_t index) { return "n" + std::to_string(index); }

  std::string resize_link(std::size_t index, std::size_t count) const {
    return page_link(query_, {{node_field(index), std::to_string(count)}});
  }

  std::size_t shown_children(std::size_t index) const {
    if (query_.has(node_field(index))) {
      return query_.number(node_field(index));
    }
    if (index == 0 || run_.tree.size() <= kSmallTree) {
      return kFirstSteps;
    }
    return urgency(run_.tree[index].state) > 0 || selected_path_.contains(index) ? kFirstChildren
                                                                                 : 0;
  }

  Html more_row(std::size_t parent, std::size_t hidden) const {
    if (rows_ >= kMaxRows) {
      return html(R"(<li class="more muted">{} more; use the filter to find them</li>)", {hidden});
    }
    return html(R"(<li class="more"><a href="{}">Show more ({} hidden)</a></li>)",
                {resize_link(parent, shown_children(parent) + kMoreChildren), hidden});
  }

  /// A group has not succeeded while a loop in it has items that have not started.
  std::string shown_state(const StepNode& node) const {
    if (node.step != nullptr || urgency(node.state) > 0) {
      return node.state;
    }
    for (auto loop = run_.loops.lower_bound(node.path);
         loop != run_.loops.end() && loop->first.starts_with(node.path); ++loop) {
      if (is_under(loop->first, node.path) && loop->second.started < loop->second.total) {
        return "pending";
      }
    }
    return node.state;
  }

  std::string state_label(const StepNode& node) const {
    const bool has_conflict = node.step != nullptr && is_in_conflict(run_.state, *node.step);
    return has_conflict ? "conflict" : shown_state(node);
  }

  Html cells(const StepNode& node, std::string_view name, const ReportStep& shown) const {
    return html(
        R"({}<span class="name">{} <span class="muted">{}</span></span><span class="duration">{}</span>{})",
        {state_icon(shown_state(node), state_label(node)), run_.text.line(name), shown.remark,
         shown.duration, Html::trusted(html_track(shown.bars))});
  }

  Html step_link(const StepNode& node, std::string_view name) const {
    ReportStep shown = report_step_summary(run_.source, *node.step);
    shown.remark.clear();
    if (node.step->attempts > 1 || only_waits(node.step->kind)) {
      ReportSource without_logs = run_.source;
      without_logs.logs.clear();
      add_report_attempts(shown, without_logs, *node.step);
      shown.remark = only_waits(node.step->kind) ? std::string(kind_name(node.step->kind))
                                                 : report_count(node.step->attempts, "attempt");
    }
    return html(
        R"(<a class="step" href="{}" aria-current="{}" data-reveal>{}</a>)",
        {page_link(query_, {{"step", std::to_string(shown.number)}, {"attempt", ""}, {"tab", ""}}),
         node.step == selected_ ? "true" : "false", cells(node, name, shown)});
  }

  /// The size of a plain group is not known in advance.
  std::string group_count(const StepNode& node) const {
    const auto found = run_.loops.find(node.path);
    if (found == run_.loops.end()) {
      return report_count(node.children.size(), "step");
    }
    const LoopProgress& loop = found->second;
    return loop.total == 0 ? loop.text() : fmt::format("{}/{}", loop.done, loop.total);
  }

  Html group_cells(const StepNode& node) const {
    return cells(node, last_segment(node.path),
                 {.duration = report_duration(node.time.from, node.time.to),
                  .remark = group_count(node),
                  .bars = {run_.axis.bar(node.time, shown_state(node), "")}});
  }

  Html subtree(std::size_t index) {
    ++rows_;
    const StepNode& node = run_.tree[index];
    Html row = node.step == nullptr ? Html() : step_link(node, node_name(node));
    if (!node.children.empty()) {
      const bool is_open = shown_children(index) > 0;
      const Html toggle =
          html(R"(href="{}" aria-expanded="{}")",
               {resize_link(index, is_open ? 0 : kFirstSteps), is_open ? "true" : "false"});
      row += node.step == nullptr
                 ? html(R"(<a class="step" {}>{}</a>)", {toggle, group_cells(node)})
                 : html(R"(<a class="toggle" {} aria-label="Steps in {}"></a>)",
                        {toggle, run_.step_name(node.path)});
      row += is_open ? children(index) : Html();
    }
    return html(R"(<li id="node-{}">{}</li>)", {index, row});
  }

  const RunView& run_;
  const Fields& query_;
  const StepState* selected_;
  std::set<std::size_t> selected_path_;  ///< the selected node and its ancestors
  std::size_t rows_ = 0;
};

}  // namespace

Html step_rows(const RunView& run, const Fields& query, const StepState* selected) {
  StepRows rows(run, query, selected);
  return query.has("filter") ? rows.matches() : rows.children(0);
}

const StepState* selected_step(const RunView& run, const Fields& query) {
  if (query.has("step")) {
    return &run.step(query.number("step"));
  }
  if (!run.driven && !run.report.errors.empty() && run.report.errors.front().step != 0) {
    return &run.step(run.report.errors.front().step);
  }
  const StepNode* node = &run.tree.front();
  while (!node->children.empty()) {
    const StepNode* best = &run.tree[node->children.front()];
    for (const std::size_t index : node->children) {
      const std::size_t highest = urgency(best->state);
      const bool is_cleanup = is_under(run.tree[index].path, "finally");
      if ((highest == 0 && !is_cleanup) || urgency(run.tree[index].state) > highest) {
        best = &run.tree[index];
      }
    }
    if (urgency(best->state) < urgency(node->state)) {
      break;
    }
    node = best;
  }
  return node->step;
}

}  // namespace runbook::web
