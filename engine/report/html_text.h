#pragma once
// Small HTML fragments. All of them escape their arguments.

#include <string>
#include <string_view>

#include "engine/report/report.h"

namespace runbook {

/// Returns the text escaped for element content and for quoted attribute values.
std::string html_text(std::string_view text);
/// Returns an element of a class with this text; nothing if the text is empty.
std::string html_element(std::string_view tag, std::string_view style_class, std::string_view text);
/// Returns the word for a state, in its colour.
std::string html_badge(std::string_view state);
/// Returns a description list; nothing if there are no fields.
std::string html_fields(const ReportFields& fields);

}  // namespace runbook
