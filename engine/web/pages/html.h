#pragma once
// HTML that escapes by default, and the components that all pages use.

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

#include "engine/base/clock.h"
#include "engine/web/http/message.h"

namespace runbook::web {

/// Markup. A string converts to it implicitly, and is then escaped and stripped of control
/// characters, so that text cannot become markup by accident.
class Html {
 public:
  Html() = default;
  Html(std::string_view text);
  Html(const std::string& text) : Html(std::string_view(text)) {}
  Html(const char* text) : Html(std::string_view(text)) {}
  Html(std::uint64_t number) : markup_(std::to_string(number)) {}
  /// For the output of another renderer that escapes.
  static Html trusted(std::string markup);

  void operator+=(const Html& more) { markup_ += more.markup_; }
  bool empty() const { return markup_.empty(); }
  const std::string& markup() const { return markup_; }

 private:
  std::string markup_;
};

/// Replaces each {} of a literal with the next value.
Html html(const char* pattern, std::initializer_list<Html> values = {});
/// Does the same for one value, but returns nothing if the value is empty.
Html html_if(const char* pattern, const Html& value);

struct Page {
  std::string title;
  Html body;
  int poll_ms = 0;  ///< 0: the page is not live
};

/// Returns "?QUERY", relative to the application. An empty change removes a field.
std::string page_link(Fields query, const std::map<std::string, std::string>& changes);
/// The icon is labelled with the state, unless `label` is given.
Html state_icon(std::string_view state, std::string_view label = {});
/// Returns a titled box; nothing if the body is empty.
Html box(std::string_view title, const Html& body);
/// Returns a command with a button that copies it.
Html command_line(const std::string& command);
/// Returns "5 minutes ago", with the exact time as a tooltip.
Html relative_time(Timestamp time, Timestamp now);

}  // namespace runbook::web
