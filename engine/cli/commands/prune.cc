// runbook prune: removes old finished runs and compacts the store.

#include <fmt/format.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/commands/prune_removal.h"
#include "engine/cli/commands/prune_selection.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/volumes.h"
#include "engine/journal/events/event.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

PrunePolicy prune_policy(const Arguments& arguments, Timestamp now) {
  if (!arguments.has("older") && !arguments.has("keep")) {
    refuse_with_advice(
        Code::usage, "prune needs --older, --keep or both to select the runs to remove",
        format_advice(
            "to preview the removal of runs older than 30 days: {}",
            CommandLine{.command = "prune", .options = {{"--older 30d"}, {"--dry-run"}}}));
  }
  PrunePolicy policy;
  if (arguments.has("older")) {
    policy.ended_before = now - parse_duration(arguments.text("older")).count();
  }
  if (arguments.has("keep")) {
    const std::string& text = arguments.text("keep");
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), policy.keep);
    if (failed != std::errc() || end != text.data() + text.size()) {
      refuse_with_advice(
          Code::usage, fmt::format("--keep takes a number of runs, not \"{}\"", one_line(text)),
          format_advice("for example: {}",
                        CommandLine{.command = "prune", .options = {{"--keep 100"}}}));
    }
  }
  if (arguments.has("recipe")) {
    policy.recipe = arguments.text("recipe");
    if (policy.recipe.empty()) {  // an unset shell variable must not select every recipe
      refuse(Code::usage, "--recipe is empty", "name a recipe, or omit --recipe to prune them all");
    }
  }
  policy.keep_secrets = arguments.has("keep-secrets");
  policy.include_damaged = arguments.has("include-damaged");
  policy.include_keys = arguments.has("include-keys");
  return policy;
}

struct PruneTotals {
  explicit PruneTotals(const std::vector<PruneEntry>& entries) {
    for (const PruneEntry& entry : entries) {
      if (entry.kept != nullptr) {
        ++kept[entry.kept->text];
        continue;
      }
      ++removed;
      with_undo += entry.has_undo ? 1 : 0;
      with_secrets += entry.has_secrets ? 1 : 0;
      bytes += entry.bytes;
    }
  }

  std::size_t removed = 0, with_undo = 0, with_secrets = 0;
  std::uintmax_t bytes = 0;
  std::map<std::string_view, std::size_t> kept;  ///< by the reason's text
};

std::string pruned_runs_text(std::size_t count) {
  return fmt::format("{} {}", count, count == 1 ? "run" : "runs");
}

std::string prune_summary(const std::vector<PruneEntry>& entries, bool is_preview) {
  const PruneTotals totals(entries);
  std::string text = is_preview ? "No runs would be removed.\n" : "No runs were removed.\n";
  if (totals.removed > 0) {
    text = fmt::format("{} {} and {} of logs and files.\n", is_preview ? "Would remove" : "Removed",
                       pruned_runs_text(totals.removed), storage_text(totals.bytes));
    text += fmt::format("{:>7}  {} no longer be undone\n", totals.with_undo,
                        is_preview ? "could" : "can");
  }
  if (totals.with_secrets > 0) {
    text += fmt::format("{:>7}  {}\n", totals.with_secrets,
                        is_preview ? "would lose kept secrets, possibly the only copy (to keep "
                                     "these runs, add --keep-secrets)"
                                   : "had kept secrets, which were deleted");
  }
  if (!totals.kept.empty()) {
    text += fmt::format("{} {}:\n", is_preview ? "Would keep" : "Kept",
                        pruned_runs_text(entries.size() - totals.removed));
  }
  for (const auto& [reason, count] : totals.kept) {
    text += fmt::format("{:>7}  {}\n", count, reason);
  }
  return text;
}

std::string prune_listing(Store& store, const std::vector<PruneEntry>& entries, Timestamp now) {
  std::string text;
  for (const PruneEntry& entry : entries) {
    if (entry.kept == nullptr) {
      text += run_line(store, entry.row, 0, now, "");
      text.insert(text.size() - 1, fmt::format("{}{}", entry.has_undo ? "  (has undo)" : "",
                                               entry.has_secrets ? "  (has secrets)" : ""));
    }
  }
  return text;
}

std::string compaction_text(const PruneOutcome& outcome) {
  if (outcome.compaction == "done" && outcome.store_bytes_freed == 0) {
    return "Compacted the store.\n";
  }
  if (outcome.compaction == "done") {
    return fmt::format("Compacted the store, which freed {}.\n",
                       storage_text(outcome.store_bytes_freed));
  }
  if (outcome.compaction == "skipped") {
    return "The store was not compacted, because a run is executing. The next prune will do it.\n";
  }
  return {};
}

OrderedJson prune_json(const std::vector<PruneEntry>& entries, const PruneOutcome& outcome,
                       bool is_dry_run) {
  OrderedJson removed = OrderedJson::array();
  OrderedJson kept = OrderedJson::array();
  for (const PruneEntry& entry : entries) {
    OrderedJson run;
    run["run"] = entry.row.id;
    run["recipe"] = entry.row.recipe;
    run["state"] = phase_name(static_cast<RunPhase>(entry.row.state));
    run["updated"] = format_timestamp(entry.row.updated);
    if (entry.kept != nullptr) {
      run["reason"] = entry.kept->name;
      kept.push_back(std::move(run));
    } else {
      run["undo"] = entry.has_undo;
      run["secrets"] = entry.has_secrets;
      run["bytes"] = entry.bytes;
      removed.push_back(std::move(run));
    }
  }
  const PruneTotals totals(entries);
  OrderedJson json;
  json["dry_run"] = is_dry_run;
  json["removed"] = std::move(removed);
  json["kept"] = std::move(kept);
  json["lost_undo"] = totals.with_undo;
  json["bytes"] = totals.bytes + outcome.store_bytes_freed;
  json["compaction"] = is_dry_run ? OrderedJson() : OrderedJson(outcome.compaction);
  return json;
}

/// Asks only at a terminal, so that a scheduled prune needs no flag.
bool is_prune_confirmed(Context& context, const std::vector<PruneEntry>& entries) {
  if (context.arguments.has("yes") || !can_ask(context.arguments) ||
      PruneTotals(entries).removed == 0) {
    return true;
  }
  context.err.write(prune_summary(entries, true));
  return is_confirmed(context, "Remove them permanently?");
}

void warn_of_prune_problems(Context& context, const std::vector<PruneEntry>& entries,
                            const PruneOutcome& outcome) {
  for (const PruneEntry& entry : entries) {
    if (!entry.problem.empty()) {
      context.warn("unpruned_run",
                   format_sentence("keeping run {}: {}", one_line(entry.row.id),
                                   with_changed_texts(entry.problem, [](const std::string& text) {
                                     return plain_text(text);
                                   })));
    }
  }
  // The last error ends the command.
  for (std::size_t index = 0; index + 1 < outcome.errors.size(); ++index) {
    context.warn("prune_error", plain_text(outcome.errors[index].message));
  }
}

/// Comes before the removal, because only a volume whose run is known can be deleted.
void delete_volumes_of(Context& context, const Project& project,
                       const std::vector<PruneEntry>& entries) {
  std::set<std::string> clusters;
  for (const PruneEntry& entry : entries) {
    if (!entry.cluster.empty() && clusters.insert(entry.cluster).second) {
      const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
      delete_unneeded_volumes(cluster_context(context, project, *store), entry.cluster);
    }
  }
}

int prune(Context& context) {
  const Arguments& arguments = context.arguments;
  const bool json = output_format(arguments, false) == OutputFormat::json;
  const bool is_dry_run = arguments.has("dry-run");
  const Timestamp now = context.clock.now();
  const PrunePolicy policy = prune_policy(arguments, now);
  const Project project = existing_project(arguments);
  std::vector<PruneEntry> entries = select_runs_to_prune(*open_store(project, OpenMode::read_only),
                                                         project, context.clock, policy);
  PruneOutcome outcome;
  if (!is_dry_run) {
    if (!is_prune_confirmed(context, entries)) {
      context.err.write("No runs were removed.\n");
      return kNotConfirmed;
    }
    delete_volumes_of(context, project, entries);
    outcome = remove_selected_runs(project, context.clock, now, entries);
  }
  if (json) {
    context.out.write(json_line(prune_json(entries, outcome, is_dry_run)));
  } else {
    if (is_dry_run) {
      context.out.write(prune_listing(*open_store(project, OpenMode::read_only), entries, now));
    }
    context.out.write(prune_summary(entries, is_dry_run) + compaction_text(outcome));
    if (project.shared && !is_dry_run && PruneTotals(entries).with_secrets > 0) {
      context.out.write(
          "Other checkouts keep their copies of the secrets until you run prune there.\n");
    }
  }
  warn_of_prune_problems(context, entries, outcome);
  if (!outcome.errors.empty()) {
    throw Error(outcome.errors.back());
  }
  return 0;
}

}  // namespace

Command prune_command() {
  using enum CommandParameter::Count;
  return {
      "Housekeeping",
      "prune",
      "remove old finished runs with their logs and kept secrets",
      {{"--older", "DURATION", "remove only runs that ended longer ago than this, such as 30d",
        optional},
       {"--keep", "N", "keep the newest N finished runs of each recipe, profile and schedule",
        optional},
       {"--recipe", "RECIPE", "remove only runs of this recipe", optional},
       {"--keep-secrets", "", "keep all runs that have kept secrets", optional},
       {"--include-damaged", "", "also remove finished runs whose journal is damaged", optional},
       {"--include-keys", "",
        "also remove runs that may have the only copy of a generated key or password", optional},
       {"--dry-run", "", "list the runs that would be removed, and change nothing", optional},
       kYesParameter,
       kOutputParameter,
       kStateParameter},
      prune};
}

}  // namespace runbook
