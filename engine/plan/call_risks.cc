#include "engine/plan/call_risks.h"

#include <cctype>
#include <cstddef>
#include <set>
#include <sstream>
#include <string_view>

#include "engine/plan/readable_quotes.h"

namespace runbook {
namespace {

/// Returns "delete" for chainlink.delete_job.
std::string_view verb_of_primitive(std::string_view primitive) {
  const std::string_view function = primitive.substr(primitive.rfind('.') + 1);
  return function.substr(0, function.find('_'));
}

/// Returns whether the primitive passes on a command or a request that the recipe has written.
bool passes_on_command(const PlanItem& item) {
  static const std::set<std::string_view> functions{"call",    "command", "enter", "exec",
                                                    "request", "run",     "sh",    "task"};
  return item.role == CallRole::command ||
         functions.contains(item.primitive.substr(item.primitive.rfind('.') + 1));
}

/// Returns the position of the first such word, or npos.
std::size_t find_deleting_word(const std::string& line) {
  static const std::set<std::string_view> words{
      "--delete", "--prune", "--purge", "-delete", "-destroy", "delete", "destroy",  "drop",
      "dropdb",   "prune",   "purge",   "rm",      "rmdir",    "shred",  "truncate", "uninstall"};
  std::string word;
  for (std::size_t at = 0; at <= line.size(); ++at) {
    const char c = at < line.size() ? line[at] : ' ';
    const auto letter = static_cast<unsigned char>(c);
    if (std::isalnum(letter) != 0 || std::string_view("-_./").find(c) != std::string_view::npos) {
      word += static_cast<char>(std::tolower(letter));
    } else if (words.contains(word) || word.starts_with("delete-") ||
               word.starts_with("terminate-") || word.ends_with("bin/rm")) {
      return at - word.size();
    } else {
      word.clear();
    }
  }
  return std::string::npos;
}

/// Plans truncate long lines, so the text before a late deleting word is omitted.
std::vector<std::string> deleting_lines_of(const PlanEntry& entry) {
  constexpr std::size_t kLongestPrefix = 150;
  std::string text = text_with_readable_quotes(entry.item);
  for (const std::string& line : entry.sql) {
    text += '\n' + line;
  }
  std::vector<std::string> found;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines >> std::ws, line);) {
    const std::size_t word = find_deleting_word(line);
    if (!line.starts_with('#') && word != std::string::npos) {
      found.push_back(word > kLongestPrefix ? "... " + line.substr(word) : line);
    }
  }
  return found;
}

bool is_harmless_entry(const PlanItem& item) {
  if (item.type != PlanItem::Type::call || item.failure == PlanItem::Failure::certain) {
    return true;
  }
  const bool may_find_more = is_deleting_call(item) && !item.is_certain;
  return item.preview.verdict == Preview::Verdict::unchanged && !may_find_more;
}

}  // namespace

bool is_deleting_call(const PlanItem& item) {
  static const std::set<std::string_view> verbs{"delete", "destroy", "down",     "prune",
                                                "purge",  "remove",  "uninstall"};
  return verbs.contains(verb_of_primitive(item.primitive)) ||
         (item.options.contains("purge") && item.options.at("purge") == true);
}

CallRisks risks_of(const PlanEntry& entry) {
  const PlanItem& item = entry.item;
  CallRisks risks;
  if (is_harmless_entry(item)) {
    return risks;
  }
  for (const ObjectChange& change : item.changes) {
    if (change.action == ObjectChange::Action::remove) {
      risks.deletes.push_back(change.name);
    } else if (change.action == ObjectChange::Action::replace) {
      risks.replaces.push_back(change.name);
    }
  }
  if (item.preview.verdict == Preview::Verdict::unchanged) {
    risks.deleting_lines = {item.text};  // an earlier call may create something for it to delete
  } else if (item.changes.empty() && is_deleting_call(item)) {
    risks.deletes.push_back(item.text);
  } else if (item.changes.empty() && verb_of_primitive(item.primitive) == "replace") {
    risks.replaces.push_back(item.text);
  } else if (passes_on_command(item)) {
    risks.deleting_lines = deleting_lines_of(entry);
  }
  for (const OmittedContent& content : entry.omitted) {
    if (!content.is_new && content.lines > 0 && !is_deleting_call(item)) {
      risks.replaces.push_back(content.name + " with an empty file");
    }
  }
  risks.is_repeatable =
      item.is_idempotent || item.role == CallRole::convergent || item.options.contains("creates");
  return risks;
}

}  // namespace runbook
