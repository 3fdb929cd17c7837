#include "engine/web/pages/html.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/report/html_text.h"
#include "engine/report/report_text.h"
#include "engine/view/wording.h"

namespace runbook::web {

Html::Html(std::string_view text) {
  const bool is_printable = std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
  markup_ = is_printable ? html_text(text) : html_text(displayable_text(text));
}

Html Html::trusted(std::string markup) {
  Html result;
  result.markup_ = std::move(markup);
  return result;
}

Html html(const char* pattern, std::initializer_list<Html> values) {
  std::string markup;
  std::string_view rest = pattern;
  for (const Html& value : values) {
    const std::size_t slot = rest.find("{}");
    RB_CHECK(slot != std::string_view::npos);
    markup.append(rest.substr(0, slot)).append(value.markup());
    rest.remove_prefix(slot + 2);
  }
  RB_CHECK(rest.find("{}") == std::string_view::npos);
  markup += rest;
  return Html::trusted(std::move(markup));
}

Html html_if(const char* pattern, const Html& value) {
  return value.empty() ? Html() : html(pattern, {value});
}

std::string page_link(Fields query, const std::map<std::string, std::string>& changes) {
  for (const auto& [name, value] : changes) {
    query.values[name] = value;
  }
  return "?" + query.encoded();
}

Html state_icon(std::string_view state, std::string_view label) {
  return html(R"(<svg class="icon {}" role="img" aria-label="{}"><use href="#icon-{}"/></svg>)",
              {state, label.empty() ? state : label, state});
}

Html box(std::string_view title, const Html& body) {
  if (body.empty()) {
    return {};
  }
  return html(R"(<section class="box"><h2>{}</h2><div class="content">{}</div></section>)",
              {title, body});
}

Html command_line(const std::string& command) {
  return html(
      R"(<div class="command"><code>{}</code><button type="button" data-copy>Copy</button></div>)",
      {command});
}

Html relative_time(Timestamp time, Timestamp now) {
  const auto minutes = static_cast<std::size_t>(std::max<Timestamp>(now - time, 0) / 60'000);
  std::string text = "just now";
  if (minutes / 60 >= 48) {
    text = report_count(minutes / 60 / 24, "day") + " ago";
  } else if (minutes >= 60) {
    text = report_count(minutes / 60, "hour") + " ago";
  } else if (minutes > 0) {
    text = report_count(minutes, "minute") + " ago";
  }
  return html(R"(<time title="{}">{}</time>)", {date_and_time(time), text});
}

}  // namespace runbook::web
