#include "engine/view/state_option.h"

#include <algorithm>
#include <utility>

#include "engine/base/shown_text.h"

namespace runbook {

namespace {

constexpr std::string_view kProgram = "runbook ";
constexpr std::string_view kLatestRun = " @last";

/// The letters that `text` begins with.
std::string_view first_word(std::string_view text) {
  const auto end =
      std::find_if(text.begin(), text.end(), [](char c) { return c < 'a' || c > 'z'; });
  return text.substr(0, static_cast<std::size_t>(end - text.begin()));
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
           rest.substr(0, rest.find(kProgram)).find(run) == std::string_view::npos;
  }
  return !rest.starts_with(' ') || rest.starts_with(" to ") || rest.starts_with(" (");
}

}  // namespace

StateOption::StateOption(std::string_view folder, std::vector<std::string_view> commands)
    : option_(" --state " + shell_word(folder)), commands_(std::move(commands)) {}

StateOption StateOption::for_run(std::string run) const {
  StateOption option = *this;
  option.run_ = std::move(run);
  return option;
}

std::string StateOption::put_into(std::string_view text) const {
  std::string done;
  bool follows_new_run = false;  // @last then refers to that run
  for (std::size_t at = text.find(kProgram); at != std::string_view::npos;
       at = text.find(kProgram)) {
    const std::string_view command = first_word(text.substr(at + kProgram.size()));
    std::size_t end = at + kProgram.size() + command.size();
    if (command == "store" && text.substr(end).starts_with(' ')) {  // after its action
      end += 1 + first_word(text.substr(end + 1)).size();
    }
    const bool names_run = !run_.empty() && !is_inside_argument(text.substr(0, at), run_);
    done += text.substr(0, end);
    text.remove_prefix(end);
    if (std::find(commands_.begin(), commands_.end(), command) != commands_.end()) {
      done += option_;
    }
    follows_new_run = follows_new_run || command == "run";
    if (!names_run) {
      continue;
    }
    if (text.starts_with(kLatestRun) && !follows_new_run) {
      text.remove_prefix(kLatestRun.size());
      done += " " + run_;
    } else if (lacks_run(command, text, run_)) {
      done += " " + run_;
    }
  }
  return done.append(text);
}

}  // namespace runbook
