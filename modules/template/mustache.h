#pragma once
// Fills in Mustache templates with JSON.

#include <string>

#include "engine/base/json.h"

namespace runbook::templates {

/// The options of a template.
struct MustacheOptions {
  bool html = false;           ///< escape {{name}} for HTML
  bool missing_empty = false;  ///< render missing variables as nothing
  Json partials;               ///< name → text, for {{> name}}; an object or null
};

/// Returns the text that the template makes of the values. Throws Error(Code::template_invalid),
/// effect none, with `name`, line and column, for a wrong tag, a missing variable, one that is
/// neither text, number nor boolean, and a partial that is missing or includes itself.
std::string render_mustache(const std::string& text, const std::string& name, const Json& values,
                            const MustacheOptions& options);

}  // namespace runbook::templates
