#pragma once
// The manual's glossary (docs/glossary.md), embedded so that `runbook explain` can print it.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct GlossaryEntry {
  std::string term;                  ///< the heading: "dry run"
  std::vector<std::string> aliases;  ///< other terms that find this entry
  std::string definition;            ///< one or more lines, each ending in a newline
  std::string page;                  ///< relative to docs/: "testing.md#dry-run"
};

/// Returns all entries, in the order of the page.
const std::vector<GlossaryEntry>& glossary();

/// Returns the text that `runbook explain` prints for a term or alias, or nullopt if there is no
/// such entry. Ignores case, a plural "s", and the difference between space, "-" and "_".
std::optional<std::string> glossary_page(std::string_view term);

}  // namespace runbook
