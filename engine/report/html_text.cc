#include "engine/report/html_text.h"

#include <fmt/format.h>

namespace runbook {

std::string html_text(std::string_view text) {
  std::string escaped;
  escaped.reserve(text.size());
  for (const char c : text) {
    switch (c) {
      case '&':
        escaped += "&amp;";
        break;
      case '<':
        escaped += "&lt;";
        break;
      case '>':
        escaped += "&gt;";
        break;
      case '"':
        escaped += "&quot;";
        break;
      case '\'':
        escaped += "&#39;";
        break;
      default:
        escaped += c;
    }
  }
  return escaped;
}

std::string html_element(std::string_view tag, std::string_view style_class,
                         std::string_view text) {
  if (text.empty()) {
    return {};
  }
  return fmt::format(R"(<{0} class="{1}">{2}</{0}>)", tag, html_text(style_class), html_text(text));
}

std::string html_badge(std::string_view state) {
  return html_element("span", fmt::format("badge {}", state), state);
}

std::string html_fields(const ReportFields& fields) {
  std::string html;
  for (const auto& [name, value] : fields) {
    html += fmt::format("<dt>{}</dt><dd>{}</dd>", html_text(name), html_text(value));
  }
  return html.empty() ? html : "<dl>" + html + "</dl>";
}

}  // namespace runbook
