#include "engine/journal/events/valid_event.h"

#include <algorithm>
#include <variant>

#include "engine/base/error.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/events/event_fields.h"

namespace runbook {
namespace {

void make_valid(std::string& text) {
  text = valid_text(text);
}
void make_valid(std::vector<std::string>& texts) {
  std::ranges::for_each(texts, [](std::string& text) { make_valid(text); });
}
void make_valid(Json& value) {
  value = valid_json(value).parse();
}
template <typename Other>
void make_valid(Other& /*value*/) {}  // numbers, and JSON that is text already

}  // namespace

StoredEvent encode_valid(Event& event) {
  try {
    return encode(event);
  } catch (const Error& error) {
    if (error.code != Code::json_invalid) {
      throw;
    }
  }
  std::visit(
      [](auto& payload) {
        visit_fields(payload, [](std::string_view, auto& member) {
          make_valid(member);
          return false;
        });
      },
      event.payload);
  return encode(event);
}

}  // namespace runbook
