#include "engine/advice/suggested_commands.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "engine/base/command_text.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr std::string_view kResume = "resume";
constexpr std::string_view kProgram = "runbook ";
constexpr std::string_view kLatestRun = " @last";

bool is_command_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
}

/// Returns whether `rest` continues the word before it, as in "resume-ingest" or "resume.sh".
bool continues_word(std::string_view rest) {
  if (rest.starts_with('.') || rest.starts_with('/')) {
    rest.remove_prefix(1);
  }
  return !rest.empty() && is_command_name_character(rest.front());
}

/// Returns the lowercase word that `text` starts with; empty if it is only part of a longer name.
std::string_view leading_command(std::string_view text) {
  const auto end =
      std::find_if(text.begin(), text.end(), [](char c) { return c < 'a' || c > 'z'; });
  const auto length = static_cast<std::size_t>(end - text.begin());
  return text.substr(0, continues_word(text.substr(length)) ? 0 : length);
}

/// Returns whether the text ends inside a quoted argument after the run ID, such as a step name.
bool is_inside_argument(std::string_view text, std::string_view run) {
  const std::size_t id = text.rfind(run);
  return id != std::string_view::npos && std::ranges::count(text.substr(id), '\'') % 2 == 1;
}

/// Returns whether a command that defaults to the latest run names none. `rest` follows its name.
bool lacks_run(std::string_view command, std::string_view rest, std::string_view run) {
  if (command != "resume" && command != "status" && command != "logs" && command != "show") {
    return false;
  }
  if (rest.starts_with(" -")) {  // the ID, or another recipe's name, can follow the options
    return command == "resume" &&
           (run.empty() || rest.substr(0, rest.find(kProgram)).find(run) == std::string_view::npos);
  }
  return !rest.starts_with(' ') || rest.starts_with(" to ") || rest.starts_with(" (");
}

/// Returns what replaces a resume that names no run; empty if it stays. `is_clause` is true for
/// "then resume" without options, and false for a command in any other position.
std::string continuation_text(const SuggestionContext& context, bool is_clause) {
  switch (context.continuation) {
    case Continuation::undo:
      return command_text("undo", {context.run});
    case Continuation::start:
      return is_clause ? "start it again" : "";
    case Continuation::plan:
      if (is_clause) {
        return "plan again";
      }
      return context.run.empty() ? command_text("plan", {context.recipe}) : "";
    case Continuation::repeat_command:
      return "repeat the command";
    case Continuation::resume:
      break;
  }
  return {};
}

std::string with_continuation(std::string_view text, const SuggestionContext& context) {
  std::string done;
  for (std::size_t at = text.find(kResume); at != std::string_view::npos; at = text.find(kResume)) {
    const std::string_view rest = text.substr(at + kResume.size());
    const bool is_command = text.substr(0, at).ends_with(kProgram);
    const std::string_view before = text.substr(0, is_command ? at - kProgram.size() : at);
    const bool has_options = rest.starts_with(" -");
    const bool is_clause = !has_options && (before.ends_with("then ") ||
                                            before.ends_with("Then ") || before.ends_with(" and "));
    // Only -p means the same to every command.
    const bool is_continuation = (is_command || is_clause) && !continues_word(rest) &&
                                 lacks_run(kResume, rest, context.run) &&
                                 (!has_options || rest.starts_with(" -p "));
    const std::string replacement = is_continuation ? continuation_text(context, is_clause) : "";
    done += replacement.empty() ? text.substr(0, at + kResume.size()) : before;
    done += replacement;
    text = rest;
  }
  return done.append(text);
}

/// Returns the context's options that a command lacks. `rest` follows its run ID.
std::string missing_options(std::string_view command, std::string_view rest,
                            const SuggestionContext& context) {
  if (command != kResume && command != "undo" && command != "cancel") {
    return {};
  }
  rest = rest.substr(0, std::min(rest.find('\n'), rest.find(kProgram)));
  std::string options;
  const auto add = [&](bool is_wanted, const std::string& flag, const std::string& value) {
    if (is_wanted && rest.find(flag) == std::string_view::npos) {
      options += flag + value;
    }
  };
  add(command == kResume && !context.until.empty(), " --until ", shell_word(context.until));
  add(context.is_here, " --here", "");
  add(context.is_mocked, " --mocks", "");
  return options;
}

std::string with_store_and_run(std::string_view text, const SuggestionContext& context) {
  std::string done;
  std::size_t arguments = 0;     // where those of the previous command start in `done`
  bool follows_new_run = false;  // @last then refers to that run
  for (std::size_t at = text.find(kProgram); at != std::string_view::npos;
       at = text.find(kProgram)) {
    const std::string_view command = leading_command(text.substr(at + kProgram.size()));
    std::size_t end = at + kProgram.size() + command.size();
    if (command == "store" && text.substr(end).starts_with(' ')) {  // after its action
      end = std::min(text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-", end + 1), text.size());
    }
    done += text.substr(0, end);
    const bool names_run =
        !context.run.empty() &&
        !is_inside_argument(std::string_view(done).substr(arguments), context.run);
    arguments = done.size();
    text.remove_prefix(end);
    if (std::ranges::count(context.state_commands, command) > 0) {
      done += " --state " + shell_word(context.state);
    }
    follows_new_run = follows_new_run || command == "run";
    if (!names_run) {
      continue;
    }
    const std::string id = " " + context.run;
    const bool has_id = text.starts_with(id);
    if (has_id) {
      text.remove_prefix(id.size());
    } else if (text.starts_with(kLatestRun) && !follows_new_run) {
      text.remove_prefix(kLatestRun.size());
    } else if (!lacks_run(command, text, context.run)) {
      continue;
    }
    done += id + missing_options(command, text, context);
    if (!has_id) {  // a sentence follows, whose apostrophes are not quotes
      arguments = done.size();
    }
  }
  return done.append(text);
}

}  // namespace

std::string render_suggestions(std::string_view text, const SuggestionContext& context) {
  return with_store_and_run(with_continuation(text, context), context);
}

}  // namespace runbook
