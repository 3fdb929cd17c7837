#pragma once
// How recipes are listed.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct CatalogueEntry;

/// Returns what an installed recipe is started by: "crib/up" for "recipes/crib/up.lua".
std::string installed_name(const std::string& recipe);

/// What stands first is what a person wants to run: the recipes beside the folders and in recipes/.
struct Listing {
  std::vector<CatalogueEntry> recipes;
  /// How many recipes are not shown, by folder: those without a summary, where there are more than
  /// 50 of them, which would bury the others. If there are no others, none is left out.
  std::map<std::string, std::size_t> left_out;
};
/// Returns the entries in the order in which they are shown, without those that are left out.
Listing listing_of(std::vector<CatalogueEntry> entries);

/// Returns a line for each recipe: its file, its name if that says more, and its summary, or why it
/// does not load. It is wrapped if `columns` is not 0.
std::string catalogue_lines(const std::vector<CatalogueEntry>& entries, std::string_view indent,
                            std::size_t columns);

}  // namespace runbook
