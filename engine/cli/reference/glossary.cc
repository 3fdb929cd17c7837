#include "engine/cli/reference/glossary.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <sstream>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/embedded.h"

namespace runbook {

std::span<const EmbeddedFile> glossary_files();  // generated from docs/glossary.md

namespace {

constexpr std::string_view kTermPrefix = "## ";
constexpr std::string_view kAliasesPrefix = "- Related terms: ";
constexpr std::string_view kPagePrefix = "- Manual: ";

void add_glossary_line(GlossaryEntry& entry, const std::string& line) {
  if (line.starts_with(kAliasesPrefix)) {
    std::istringstream aliases(line.substr(kAliasesPrefix.size()));
    for (std::string alias; std::getline(aliases >> std::ws, alias, ',');) {
      entry.aliases.push_back(alias);
    }
  } else if (line.starts_with(kPagePrefix)) {
    const std::size_t begin = line.rfind('(') + 1;  // [title](page)
    entry.page = line.substr(begin, line.rfind(')') - begin);
  } else if (!line.empty()) {
    entry.definition += line + "\n";
  }
}

std::vector<GlossaryEntry> parse_glossary(std::string_view markdown) {
  std::vector<GlossaryEntry> entries;
  std::istringstream lines{std::string(markdown)};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(kTermPrefix)) {
      entries.emplace_back().term = line.substr(kTermPrefix.size());
    } else if (!entries.empty()) {
      add_glossary_line(entries.back(), line);
    }
  }
  return entries;
}

std::string glossary_key(std::string_view term) {
  std::string key = boost::to_lower_copy(std::string(term));
  std::erase_if(key, [](char c) { return c == ' ' || c == '-' || c == '_'; });
  if (key.ends_with('s')) {
    key.pop_back();
  }
  return key;
}

}  // namespace

const std::vector<GlossaryEntry>& glossary() {
  static const std::vector<GlossaryEntry> entries = parse_glossary(glossary_files().front().text);
  return entries;
}

std::optional<std::string> glossary_page(std::string_view term) {
  const std::string key = glossary_key(term);
  const auto matches = [&key](const std::string& name) { return glossary_key(name) == key; };
  for (const GlossaryEntry& entry : glossary()) {
    if (matches(entry.term) || std::ranges::any_of(entry.aliases, matches)) {
      return fmt::format("{}\n\n{}\nManual: docs/{}\n", entry.term, entry.definition, entry.page);
    }
  }
  return std::nullopt;
}

}  // namespace runbook
