#pragma once
// Converts formatted text to HTML.

#include <string_view>

#include "engine/web/pages/html.h"

namespace runbook::web {

/// Renders CommonMark with tables. Raw HTML stays visible as text, an image becomes a link, and a
/// link that is not http, https or mailto becomes its text and address.
Html markdown_html(std::string_view text);
/// Renders the output of runbook --color always.
Html colored_html(std::string_view text);

}  // namespace runbook::web
