#include "engine/view/titled_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <set>
#include <utility>

#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr std::array kCommandsWithStep{"mark", "skip", "approve", "deny", "answer", "logs", "show"};
constexpr std::array kOptionsWithStep{"--to",    "--until",  "--rerun",  "--new",     "--same",
                                      "--reuse", "--repeat", "--except", "--approve", "--answer"};

/// In the engine's messages, a path follows these.
constexpr std::array kPhrasesBeforeStep{
    "warning: ", "evidence  ", "next: ",    "step \"",      "outcome of ",    "outcome of \"",
    "items of ", "call in ",   "calls in ", "question in ", "stopped after ", "Approved ",
    "Denied ",   "Answered ",  "Marked ",   "Skipped "};

/// The engine words these errors, and names steps in them.
constexpr std::array kErrorsAboutSteps{
    Code::step_timed_out,  Code::wait_timed_out,  Code::outcome_unknown, Code::items_failed,
    Code::items_tolerated, Code::gate_denied,     Code::gate_expired,    Code::input_needed,
    Code::run_suspended,   Code::replay_conflict, Code::nothing_asked,   Code::answered_already,
    Code::step_acting,     Code::step_not_found,  Code::undo_missing};

struct ShellWord {
  std::string value;
  std::size_t length = 0;  ///< as written
};

/// Reads the word at the start of the text, as shell_word() writes it.
ShellWord leading_shell_word(std::string_view text) {
  ShellWord word;
  for (;;) {
    const std::string_view rest = text.substr(word.length);
    const std::size_t close = rest.find('\'', 1);
    if (rest.starts_with('\'') && close != std::string_view::npos) {
      word.value += rest.substr(1, close - 1);
      word.length += close + 1;
    } else if (rest.starts_with("\\'")) {
      word.value += '\'';
      word.length += 2;
    } else if (word.length == 0) {
      const std::string_view plain = rest.substr(0, rest.find_first_of(" \n\t;,\"`)"));
      return {std::string(plain), plain.size()};
    } else {
      return word;
    }
  }
}

/// Returns whether the text ends with an option that takes a step, or with "runbook COMMAND RUN ".
bool is_before_step_argument(std::string_view text) {
  const auto take_last_word = [&text] {
    text.remove_suffix(text.ends_with(' ') ? 1 : 0);
    const std::string_view word = text.substr(text.find_last_of(" \n\"`(") + 1);
    text.remove_suffix(word.size());
    return word;
  };
  if (!text.ends_with(' ')) {
    return false;
  }
  if (std::ranges::count(kOptionsWithStep, take_last_word()) > 0) {
    return true;
  }
  return std::ranges::count(kCommandsWithStep, take_last_word()) > 0 &&
         take_last_word() == "runbook";
}

/// A nested step that has not started may belong to a loop, or to a recipe with other titles.
std::string titled_argument(const StepTitles& titles, const std::string& path) {
  return titles.has_path(path) || path.find('/') == std::string::npos ? titles.shown(path) : path;
}

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '/' ||
         static_cast<unsigned char>(c) >= 0x80;
}

/// Returns whether the text ends where the engine puts a step: at the start of a line, after one
/// of its phrases, or after "CALL in ".
bool is_before_step(std::string_view text) {
  const std::string_view line = text.substr(text.rfind('\n') + 1);
  if (line.find_first_not_of(' ') == std::string_view::npos) {
    return true;
  }
  if (std::ranges::count(line, '`') % 2 == 1) {  // inside a user's command
    return false;
  }
  if (std::ranges::any_of(kPhrasesBeforeStep,
                          [line](const char* phrase) { return line.ends_with(phrase); })) {
    return true;
  }
  if (!line.ends_with(" in ")) {
    return false;
  }
  std::string_view call = line.substr(0, line.size() - 4);
  call.remove_prefix(call.rfind(' ') + 1);
  return call.ends_with('`') || call.ends_with(')') || call.find('.') != std::string_view::npos;
}

/// Returns the first of the paths that begins at this position as whole words; empty if none does.
std::string_view path_at(std::string_view text, std::size_t at,
                         const std::vector<std::string_view>& paths) {
  if (at > 0 && is_name_character(text[at - 1])) {
    return {};
  }
  for (const std::string_view path : paths) {
    const std::size_t end = at + path.size();
    const bool is_file_name =
        end + 1 < text.size() && text[end] == '.' && is_name_character(text[end + 1]);
    if (text.substr(at).starts_with(path) && !is_file_name &&
        (end == text.size() || !is_name_character(text[end]))) {
      return path;
    }
  }
  return {};
}

/// In others' text, a single word counts as a step only if it is in quotes.
std::string with_step_titles(const StepTitles& titles, std::string_view text, bool is_of_engine) {
  const std::vector<std::string_view> paths = titles.titled_paths_in(text);
  if (paths.empty()) {
    return std::string(text);
  }
  std::vector<std::string> shown;
  shown.reserve(paths.size());
  for (const std::string_view path : paths) {
    shown.push_back(titles.shown(path));
  }
  const std::vector<std::string_view> shown_views(shown.begin(), shown.end());
  std::string done;
  std::set<std::string> remarks;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view path = path_at(text, at, paths);
    const std::string_view present = path_at(text, at, shown_views);  // a title may contain a name
    if (path.empty() || present.size() > path.size()) {
      const std::size_t length = std::max<std::size_t>(present.size(), 1);
      done += text.substr(at, length);
      at += length;
      continue;
    }
    at += path.size();
    const std::string title = titles.shown(path);
    if (is_of_engine && is_before_step(done)) {
      done += title;
      continue;
    }
    const bool is_quoted = done.ends_with('"') || done.ends_with('\'');
    const bool is_argument = is_of_engine && is_before_step_argument(std::string_view(done).substr(
                                                 0, done.size() - (is_quoted ? 1 : 0)));
    const bool is_step =
        is_of_engine || is_quoted || path.find_first_of(" /") != std::string_view::npos;
    if (is_step && !is_argument) {
      remarks.insert(fmt::format(R"(step "{}" has the title "{}")", path, title));
    }
    done += path;
  }
  if (!remarks.empty()) {
    done.insert(done.find_last_not_of('\n') + 1, fmt::format(" ({})", fmt::join(remarks, "; ")));
  }
  return done;
}

}  // namespace

std::string titled_commands(const StepTitles& titles, std::string_view text) {
  if (titles.empty()) {
    return std::string(text);
  }
  std::string done;
  while (!text.empty()) {
    const ShellWord word = is_before_step_argument(done) ? leading_shell_word(text) : ShellWord();
    const std::size_t length = std::max<std::size_t>(word.length, 1);
    std::size_t step_end = word.value.size();
    if (done.ends_with("--answer ")) {  // STEP.FIELD=VALUE
      step_end = std::min(word.value.rfind('.', word.value.rfind('=')), step_end);
    }
    const std::string path = word.value.substr(0, step_end);
    const std::string title = titled_argument(titles, path);
    if (title == path) {
      done += text.substr(0, length);
    } else {
      done += shell_word(title + word.value.substr(step_end));
    }
    text.remove_prefix(length);
  }
  return done;
}

std::vector<NextStep> titled_commands(const StepTitles& titles, std::vector<NextStep> steps) {
  for (NextStep& step : steps) {
    step.command = titled_commands(titles, step.command);
  }
  return steps;
}

// Commands come last: a title may contain a name.
std::string titled_message(const StepTitles& titles, std::string_view text) {
  return titled_commands(titles, with_step_titles(titles, text, true));
}

Error titled_error(const StepTitles& titles, Error error) {
  error.message = std::ranges::count(kErrorsAboutSteps, error.code) > 0
                      ? titled_message(titles, error.message)
                      : with_step_titles(titles, error.message, false);
  error.hint = titled_commands(titles, error.hint);
  return error;
}

Json titled_error(const StepTitles& titles, Json error) {
  if (titles.empty() || !error.is_object()) {
    return error;
  }
  const Error titled = titled_error(titles, Error::from_json(error));
  for (const auto& [key, text] :
       {std::pair("message", titled.message), std::pair("hint", titled.hint)}) {
    if (!string_field(error, key).empty()) {
      error[key] = text;
    }
  }
  return error;
}

}  // namespace runbook
