#include "engine/files/git/git_command_line.h"

#include <algorithm>
#include <span>
#include <sstream>

#include "engine/base/text/utf8.h"

namespace runbook {
namespace {

using GitArguments = std::span<const std::string>;

/// A comparison with another commit has a result that depends on HEAD.
bool only_tests_for_changes(GitArguments arguments) {
  const GitArguments options(arguments.begin(), std::ranges::find(arguments, "--"));
  const auto is_test = [](const std::string& word) {
    return word == "--quiet" || word == "--exit-code";
  };
  const auto is_local = [](const std::string& word) {
    return word == "HEAD" || (word.starts_with('-') && !word.starts_with("--output"));
  };
  return std::ranges::any_of(options, is_test) && std::ranges::all_of(options, is_local);
}

bool selects_config_file(const std::string& word) {
  return word.starts_with("-f") || word.starts_with("--file") || word.starts_with("--blob");
}

}  // namespace

std::vector<std::string> simple_command_words(std::string_view script) {
  script = trimmed(script);
  if (script.find_first_of(";&|<>`(\\\n") != std::string_view::npos) {
    return {};
  }
  std::vector<std::string> words;
  std::istringstream text{std::string(script)};
  for (std::string word; text >> word;) {
    std::erase_if(word, [](char character) { return character == '"' || character == '\''; });
    words.push_back(word);
  }
  return words;
}

bool is_git_without_export(const std::vector<std::string>& words) {
  if (words.size() < 2 || words[0] != "git") {
    return false;
  }
  const std::string& command = words[1];
  const GitArguments arguments = GitArguments(words).subspan(2);
  if (command == "pull" || command == "fetch") {  // the remote "." copies the checkout's own refs
    return std::ranges::count(arguments, ".") == 0;
  }
  if (command == "config") {
    return std::ranges::none_of(arguments, selects_config_file);
  }
  if (command == "diff") {
    return only_tests_for_changes(arguments);
  }
  const std::string_view only = arguments.size() == 1 ? std::string_view(arguments[0]) : "";
  return command == "status" || (command == "branch" && only == "--show-current") ||
         (command == "rev-parse" && only == "--show-toplevel");
}

}  // namespace runbook
