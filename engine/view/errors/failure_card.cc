#include "engine/view/errors/failure_card.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "engine/advice/after_failure.h"
#include "engine/advice/command_scanner.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/first_line.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/shown_step.h"
#include "engine/view/errors/error_observer.h"
#include "engine/view/errors/excerpt.h"
#include "engine/view/resume_table.h"

namespace runbook {

namespace {

constexpr std::size_t kOtherFailures = 20;
constexpr std::size_t kOpenCalls = 8;

/// Returns a list of arguments as a command line, or the first line of a script.
std::string failed_command_text(const Json& command) {
  if (command.is_string()) {
    return first_line(command.get<std::string>(), 2000);
  }
  std::string text;
  for (const Json& word : command) {
    text += (text.empty() ? "" : " ") +
            (word.is_string() ? shell_word(word.get<std::string>()) : value_text(word));
  }
  return text;
}

/// Adds the command, unless the message has it.
void add_command(Card& card, const Error& error) {
  const Json& detail = error.detail;
  if (!detail.is_object() || !detail.contains("command")) {
    return;
  }
  std::string text = failed_command_text(detail["command"]);
  if (error.message.find(text.substr(0, text.rfind(" …"))) != std::string::npos) {
    return;
  }
  if (detail.contains("exit") && !detail["exit"].is_null()) {
    text += "    exit " + value_text(detail["exit"]);
  } else if (detail.contains("signal") && !detail["signal"].is_null()) {
    text += "    signal " + value_text(detail["signal"]);
  }
  card.exact("command", text);
}

/// The paths of the failures that the message lists by itself.
std::set<std::string> listed_failures(const Error& error) {
  std::set<std::string> paths;
  if (error.detail.is_object() && error.detail.contains("failures")) {
    for (const Json& failure : error.detail["failures"]) {
      paths.insert(Error::from_json(failure).path);
    }
  }
  return paths;
}

/// The other steps that failed in this session: a failing finally, what failed below an item.
void add_other_failures(Card& card, const CardFacts& facts) {
  const RunState& state = facts.state;
  const Error& why = facts.error;
  const std::string& path = why.path;
  const std::set<std::string> listed = listed_failures(why);
  std::size_t count = 0;
  for (const StepState& step : state.steps) {
    const bool failed = step.state == State::failed || step.state == State::unknown;
    if (!failed || step.handled || step.session != state.sessions || step.path == path ||
        is_under(path, step.path) || step.value.empty() || is_in_tolerated_item(state, step.path)) {
      continue;
    }
    const Error error = Error::from_json(step.value.parse());
    if (listed.contains(step.path) || listed.contains(error.path)) {
      continue;
    }
    if (++count <= kOtherFailures) {
      card.block(count == 1 ? "also" : "",
                 fmt::format("{}  {} {}", shown_step(facts.state, step.path), code_text(error.code),
                             one_line(error.message)));
    }
  }
  if (count > kOtherFailures) {
    card.block("", fmt::format("and {} more", count - kOtherFailures));
  }
}

/// Names the tolerated failures that the error does not list. They did not cause it.
void add_tolerated_failures(Card& card, const CardFacts& facts) {
  const Error& why = facts.error;
  constexpr std::size_t kNamedItems = 5;
  const std::set<std::string> listed = listed_failures(why);
  std::vector<const StepState*> items = tolerated_items(facts.state);
  std::erase_if(items, [&](const StepState* item) { return listed.contains(item->path); });
  if (items.empty() || why.code == Code::items_failed) {
    return;
  }
  std::string text =
      "failed earlier within max_failures: " + shown_step(facts.state, items.front()->path);
  for (std::size_t i = 1; i < std::min(items.size(), kNamedItems); ++i) {
    text += ", " + shown_step(facts.state, items[i]->path);
  }
  if (items.size() > kNamedItems) {
    text += fmt::format(" and {} more", items.size() - kNamedItems);
  }
  card.block("note", text);
}

/// Warns about what another attempt of the failed step would do.
void add_resume_notes(Card& card, const CardFacts& facts, bool is_partly_done) {
  constexpr std::size_t kNamedCalls = 8;
  const Json& detail = facts.error.detail;
  if (detail.contains("replayed")) {
    card.block("note",
               "this attempt used only recorded results, so a resume fails in the same way");
  }
  if (detail.contains("kept_reaction")) {
    card.block("note",
               "the reaction to this failure has not run, because it had finished after an "
               "earlier one: " +
                   string_field(detail["kept_reaction"], "work"));
  }
  if (detail.contains("script") && !is_partly_done) {
    card.block("note", "a resume runs this script again from its first line");
  }
  if (!detail.contains("repeats") || !detail["repeats"].is_array() || detail["repeats"].empty()) {
    return;
  }
  const Json& calls = detail["repeats"];
  card.block("note",
             "a resume would repeat these finished changes, which may revert the step's later "
             "work. If they are still in place (not rolled back), you can skip them, and keep the "
             "earlier results of the step's reads, with --reuse " +
                 shell_word(typed_step(facts.state, facts.error.path)));
  for (std::size_t i = 0; i < std::min(calls.size(), kNamedCalls); ++i) {
    card.exact("", value_text(calls[i]));
  }
  if (calls.size() > kNamedCalls) {
    card.block("", fmt::format("and {} more", calls.size() - kNamedCalls));
  }
}

/// Returns whether the hint would only repeat the message, the log's row or the next commands.
bool has_redundant_hint(const Error& error) {
  const bool is_default = has_default_hint(error);
  const bool points_to_output =
      error.code == Code::process_failed && (error.hint.starts_with(code_info(error.code).hint) ||
                                             error.hint.starts_with("see the last lines"));
  return error.hint.empty() || error.code == Code::items_tolerated || points_to_output ||
         (is_default && (error.code == Code::recipe_failed || error.code == Code::gate_denied ||
                         error.code == Code::run_stopped));
}

/// Adds the failed line of a script, unless the message has it as the script's first line.
void add_failed_line(Card& card, const Error& error) {
  const std::string line = first_line(string_field(error.detail, "failed_line"));
  if (!line.empty() && error.message.find("[[" + line + " …") == std::string::npos) {
    card.exact("line", line);
  }
}

std::string failure_title(const CardFacts& facts, const StepState* step) {
  std::string title(code_info(facts.error.code).sentence);
  if (step != nullptr) {
    title += fmt::format(" (step \"{}\"{})", shown_step(facts.state, step->path),
                         step->attempts > 1 ? fmt::format(", attempt {}", step->attempts) : "");
  }
  return title;
}

/// Adds the step's own line if the error is in a helper.
void add_calling_step(Card& card, const CardFacts& facts, const StepState* step) {
  const Json& detail = facts.error.detail;
  const std::string site = site_of(Json(), step);
  if (is_outside_step_source(site_of(detail, step), site) && !detail.contains("stored_line")) {
    const SourceExcerpt source = source_at(site, facts.state.created.root);
    card.source("in step", source.site, source.code);
  }
}

/// Adds the heading and the blocks, each in at most `rows` rows; 0: no limit.
void add_failure(Card& card, const CardFacts& facts, const std::vector<std::string>& output,
                 const Decision& decision, std::size_t rows) {
  const Error& error = facts.error;
  const StepState* step = facts.state.find_step(error.path);
  card.head(error.code, Color::bad, failure_title(facts, step));
  card.limit_blocks(std::min<std::size_t>(rows, 1));
  add_site(card, facts, step);
  const bool is_full_report = rows == 0 && !facts.is_for_scripts;
  if (!facts.is_for_scripts) {
    add_calling_step(card, facts, step);
  }
  card.limit_blocks(rows);
  card.block("why", error.message);
  add_command(card, error);
  add_failed_line(card, error);
  card.quote(is_full_report ? without_repeated_end(output, error.message) : output);
  add_other_failures(card, facts);
  add_tolerated_failures(card, facts);
  add_open_calls(card, facts, {});
  if (step != nullptr && !is_ended_next(facts.state, error.to_json())) {
    add_resume_notes(card, facts, partly_done_call(facts.state, *step) != nullptr);
  }
  add_next_session(card, facts,
                   !decision.answers.empty() && decision.answers.front().repeats_failed_command);
  if (!has_redundant_hint(error)) {
    card.limit_blocks(commands_in(error.hint).empty() ? rows : 0);  // half a command is dangerous
    card.block("hint", facts.state_option.put_into(error.hint));
    for (const std::string& sentence :
         repeats_in_hint(facts.state, facts.run, Error::from_json(facts.state.error).hint)) {
      card.block("warning", sentence);
    }
  }
  card.limit_blocks(0);
}

}  // namespace

std::string site_of(const Json& detail, const StepState* step) {
  if (detail.is_object() && detail.contains("file") && detail.contains("line")) {
    return fmt::format("{}:{}", value_text(detail["file"]), value_text(detail["line"]));
  }
  return step == nullptr ? "" : std::string(step->site.text());
}

std::string error_lines(const Error& error, const StateOption& state_option) {
  if (error_observer()) {
    error_observer()(error);
  }
  std::string text =
      fmt::format("error {}: {}\n", code_text(error.code), plain_text(error.message));
  if (const std::string site = site_of(error.detail, nullptr); !site.empty()) {
    text += fmt::format("at: {}\n", site);
  }
  Error hinted = error;
  if (hinted.hint.empty()) {
    hinted.hint = code_info(error.code).hint;
  }
  if (!hinted.hint.empty()) {
    std::string lines = plain_text(state_option.completed(std::move(hinted)).hint);
    for (std::size_t end = lines.find('\n'); end != std::string::npos;
         end = lines.find('\n', end + 1)) {
      lines.insert(end + 1, "      ");
    }
    text += fmt::format("hint: {}\n", lines);
  }
  return text;
}

void add_step(Card& card, const CardFacts& facts, const StepState* step) {
  if (step != nullptr) {
    card.exact("step", fmt::format("{}    attempt {}", shown_step(facts.state, step->path),
                                   step->attempts));
  }
  add_site(card, facts, step);
}

void add_site(Card& card, const CardFacts& facts, const StepState* step) {
  if (const std::string site = site_of(facts.error.detail, step); !site.empty()) {
    const std::string stored(string_field(facts.error.detail, "stored_line"));
    const SourceExcerpt source =
        stored.empty() ? source_at(site, facts.state.created.root) : SourceExcerpt{site, stored};
    card.source("at", source.site, source.code);
    if (!stored.empty()) {
      card.block("note", "this line is from the stored copy of the file, which has changed since");
    }
  }
}

void add_open_calls(Card& card, const CardFacts& facts, std::string_view except) {
  const RunState& state = facts.state;
  std::size_t count = 0;
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (call.step != except && ++count <= kOpenCalls) {
      card.block(count == 1 ? "unknown" : "", open_call_text(call));
    }
  }
  if (count > kOpenCalls) {
    card.block("", fmt::format("and {} more", count - kOpenCalls));
  }
}

DecisionFacts decision_facts(const CardFacts& facts) {
  return {.run = facts.run,
          .phase = facts.phase,
          .now = facts.now,
          .can_ask = facts.can_ask,
          .is_for_scripts = facts.is_for_scripts};
}

void add_answers(Card& card, const CardFacts& facts, const Decision& decision) {
  card.next(with_typed_steps(decision, facts.state));
}

void add_next_session(Card& card, const CardFacts& facts, bool omits_failed_command) {
  const StepState* step = facts.state.find_step(facts.error.path);
  const CallState* failed = step == nullptr ? nullptr : partly_done_call(facts.state, *step);
  const bool is_shown =
      failed != nullptr && string_field(failed->error, "message") == facts.error.message;
  const std::string shown =
      is_shown ? call_command(*failed) + " in " + shown_step(facts.state, step->path) : "";
  for (auto& [label, text] : next_session_rows(facts.state, facts.now)) {
    if (const std::size_t at = text.find(shown); is_shown && at != std::string::npos) {
      if (omits_failed_command && string_field(failed->error.at("detail"), "progress").empty()) {
        continue;
      }
      text.replace(at, shown.size(), "this command");  // a long command is printed only once
    }
    card.block(label, text);
  }
}

std::string log_of(const CardFacts& facts, const StepState* step) {
  if (step == nullptr || !facts.log_file) {
    return {};
  }
  std::string log = facts.log_file(facts.run, step->index + 1, *step);
  std::error_code missing;
  return std::filesystem::exists(log, missing) ? log : "";
}

std::string failure_section(const CardFacts& facts) {
  const Style plain;
  Card card(plain, facts.state_option);
  add_failure(card, facts, {}, {}, 0);
  std::string text = card.take();
  text.pop_back();
  return text;
}

std::string failure_card(const CardFacts& facts, const Style& style, bool is_brief) {
  constexpr std::size_t kBlockRows = 4;
  constexpr std::size_t kOutputRows = 8;
  constexpr std::size_t kMargin = 16;  // at least that of a block
  const Error& error = facts.error;
  const StepState* step = facts.state.find_step(error.path);
  const std::string log = log_of(facts, step);
  std::vector<std::string> output = failure_output_lines(error.detail, log);
  const bool has_output = !log.empty() || !output.empty();
  const Decision decision = is_ended_next(facts.state, error.to_json())
                                ? Decision()
                                : decision_of(facts.state, decision_facts(facts));
  const bool shortens = is_brief && style.width >= 80 && !decision.answers.empty();
  if (shortens) {
    const bool has_whole_message =
        wrapped(error.message, style.width - kMargin).size() <= kBlockRows;
    output = brief_output(output, has_whole_message ? error.message : std::string(), kOutputRows,
                          style.width - 4);
  }
  Card card(style, facts.state_option);
  add_failure(card, facts, output, decision, shortens ? kBlockRows : 0);
  const std::vector<CommandLine> looks = look_commands(facts.state, facts.run, facts.phase);
  if (!looks.empty() && (step == nullptr || has_output)) {
    card.exact("log", facts.state_option.line(with_shown_steps(looks.front(), facts.state)));
  } else if (!card.is_shortened()) {
    card.exact("more", "runbook explain " + code_text(error.code));
  }
  if (card.is_shortened()) {
    card.exact("in full", facts.state_option.line({"status", facts.run, {{"--all"}}}));
  }
  add_answers(card, facts, decision);
  return card.take();
}

}  // namespace runbook
