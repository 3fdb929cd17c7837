#include "engine/plan/plan_text.h"

#include <fmt/format.h>

#include <optional>

#include "engine/base/shown_text.h"
#include "engine/view/failure_card.h"
#include "engine/view/markdown.h"

namespace runbook {
namespace {

constexpr std::size_t kLabelWidth = 11;
constexpr std::size_t kMostStepsNotReached = 30;

bool is_warning(const PlanItem& item) {
  return item.type == PlanItem::Type::log && item.text.starts_with("warning");
}

bool is_shown(const PlanItem& item, bool is_verbose) {
  const bool is_detail = item.type == PlanItem::Type::log || item.type == PlanItem::Type::command;
  return is_verbose || !is_detail || is_warning(item);
}

std::string_view label_of(const PlanItem& item) {
  if (item.type == PlanItem::Type::command) {
    return "executed";
  }
  const bool shows_verdict =
      item.type == PlanItem::Type::call || item.type == PlanItem::Type::stale_read;
  return shows_verdict ? verdict_name(item) : item_type_name(item.type);
}

Color color_of(const PlanItem& item) {
  const std::string_view verdict = verdict_name(item);
  if (verdict == "change") {
    return Color::busy;
  }
  return verdict == "unknown" || is_warning(item) ? Color::wait : Color::dim;
}

std::string with_site(const PlanItem& item) {
  return item.site.empty() ? item.text : fmt::format("{}: {}", item.site, item.text);
}

std::string text_of_item(const PlanItem& item) {
  if (item.type == PlanItem::Type::stale_read) {
    return with_site(item) +
           " cannot see the changes above, so a real run may make other calls here";
  }
  return item.type == PlanItem::Type::abandoned ? with_site(item) : item.text;
}

/// Appends the lines of `text`, all but the first indented to the column of the items' texts.
void add_indented(std::string& out, std::string_view text, Color color, const Style& style) {
  std::string_view indent;
  const std::string spaces(kLabelWidth + 2, ' ');
  for (const std::string& line : wrapped(text, 0)) {
    out += indent;
    paint_onto(out, line, color, style);
    out += '\n';
    indent = spaces;
  }
}

Color color_of_diff_line(std::string_view line) {
  if (line.starts_with("--- ") || line.starts_with("+++ ") || line.starts_with("@@")) {
    return Color::dim;
  }
  if (line.starts_with('+')) {
    return Color::good;
  }
  return line.starts_with('-') ? Color::bad : Color::none;
}

void add_entry(std::string& out, const PlanEntry& entry, const Style& style) {
  const PlanItem& item = entry.item;
  const std::string indent(kLabelWidth + 2, ' ');
  out += "  " + paint(fmt::format("{:<{}}", label_of(item), kLabelWidth), color_of(item), style);
  if (!item.is_certain && item.type == PlanItem::Type::call) {
    out += paint("(assumed) ", Color::wait, style);
  }
  add_indented(out, text_of_item(item), Color::none, style);
  if (!item.preview.note.empty()) {
    out += indent;
    add_indented(out, item.preview.note, Color::dim, style);
  }
  for (const std::string& line : entry.diff) {
    out += indent + paint(line, color_of_diff_line(line), style) + '\n';
  }
}

std::string entries_text(const Plan& plan, const Style& style, bool is_verbose) {
  std::string out;
  std::optional<std::string_view> heading;
  for (const PlanEntry& entry : plan.entries) {
    const std::string& step = entry.item.step;
    if (!is_shown(entry.item, is_verbose)) {
      continue;
    }
    if (heading != step) {
      out +=
          paint(step.empty() ? "(outside any step)" : one_line(step, 1000), Color::strong, style) +
          '\n';
      heading = step;
    }
    add_entry(out, entry, style);
  }
  return out;
}

std::string not_reached_text(const Plan& plan) {
  if (plan.not_reached.empty()) {
    return plan.stop && plan.last_run.empty() ? "The remaining steps are not known, because the "
                                                "recipe has no successful run yet.\n"
                                              : "";
  }
  std::string out =
      fmt::format("Not reached, as listed from the last successful run ({}):\n", plan.last_run);
  for (std::size_t index = 0; index < plan.not_reached.size(); ++index) {
    if (index == kMostStepsNotReached) {
      return out + fmt::format("  and {} more; --output json lists all\n",
                               plan.not_reached.size() - index);
    }
    out += "  " + one_line(plan.not_reached[index], 1000) + '\n';
  }
  return out;
}

std::string stop_text(const PlanItem& stop) {
  const std::string step = stop.step.empty() ? "" : fmt::format(" in step \"{}\"", stop.step);
  const std::string note = stop.preview.note.empty() ? "" : "  " + stop.preview.note + '\n';
  return plain_text(fmt::format("The plan stops{}: {}\n{}", step, with_site(stop), note));
}

/// Returns the paragraphs between the heading and the summary, each followed by an empty line.
std::string plan_body(const Plan& plan, const Style& style, bool is_verbose) {
  std::vector<std::string> paragraphs{entries_text(plan, style, is_verbose)};
  if (plan.stop) {
    paragraphs.push_back(stop_text(*plan.stop));
  }
  paragraphs.push_back(not_reached_text(plan));
  if (plan.finally_count > 0) {
    paragraphs.push_back(
        fmt::format("Not planned: {} finally function{}, for the end of the run.\n",
                    plan.finally_count, plan.finally_count == 1 ? "" : "s"));
  }
  for (const std::string& note : plan.notes) {
    paragraphs.push_back(plain_text(note) + '\n');
  }
  if (!plan.assumption.empty()) {
    paragraphs.push_back(fmt::format("The plan rests on assumptions from the point where {}.\n",
                                     one_line(plan.assumption, 1000)));
  }
  std::string out;
  for (const std::string& paragraph : paragraphs) {
    out += paragraph.empty() ? "" : paragraph + '\n';
  }
  return out;
}

std::string summary_sentence(const Plan& plan) {
  const PlanCounts counts = plan.counts();
  const std::string numbers = fmt::format("{} to change, {} unchanged, {} unknown.", counts.change,
                                          counts.unchanged, counts.unknown);
  if (plan.failure) {
    const bool is_interrupted = plan.failure->exit > 100;
    return numbers + (is_interrupted ? " The plan was interrupted." : " The run would then fail.");
  }
  if (plan.is_incomplete()) {
    return numbers + " The plan is incomplete: a real run may make other calls.";
  }
  return counts.change + counts.unknown == 0 ? numbers + " Nothing to do." : numbers;
}

}  // namespace

std::string plan_text(const Plan& plan, const Style& style, bool is_verbose) {
  if (plan.failure && plan.steps.empty()) {
    return {};
  }
  return plan_body(plan, style, is_verbose) +
         paint("Plan: " + summary_sentence(plan), Color::strong, style) + '\n';
}

std::string plan_markdown(const Plan& plan, bool is_verbose) {
  std::string body = plan_body(plan, Style(), is_verbose);
  if (plan.failure && plan.failure->error) {
    body +=
        error_lines(*plan.failure->error, StateOption().for_plan(plan.recipe, plan.resumed_run));
  }
  body.erase(body.find_last_not_of('\n') + 1);
  const char* action = plan.is_undo ? ", undoing run " : ", resuming run ";
  const std::string run = plan.resumed_run.empty() ? "" : action + markdown_code(plan.resumed_run);
  return fmt::format("### Plan for {}{}\n\n**{}**\n{}", markdown_code(plan.recipe), run,
                     summary_sentence(plan),
                     body.empty() ? "" : "\n" + markdown_block(body + '\n'));
}

}  // namespace runbook
