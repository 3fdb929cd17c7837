#include "engine/view/errors/parameter_card.h"

#include <cstddef>
#include <vector>

#include "engine/view/errors/card.h"

namespace runbook {

bool is_corrected_parameter(const Error& error) {
  return error.code == Code::parameters_changed && error.detail.contains("answers");
}

// The hint has findings, and then explanations that end with a colon, above indented commands.
std::string parameter_findings(const Error& error, const Style& style) {
  const StateOption none;
  Card card(style, none);
  card.head(error.code, Color::wait, error.message);
  for (const std::string& line : wrapped(error.hint, 0)) {
    if (line.ends_with(':')) {
      break;
    }
    card.line(line);
  }
  std::string text = card.take();
  text.erase(text.rfind('\n', text.size() - 2) + 1);  // the answers replace the frame's last line
  return text;
}

std::string parameter_commands(const Error& error, const Style& style,
                               const StateOption& state_option) {
  const std::size_t width = style.width > 3 ? style.width - 3 : 0;
  std::string text;
  for (std::string& line : wrapped(state_option.put_into(error.hint), 0)) {
    if (line.starts_with("  ")) {
      text += "    " + paint(line.substr(2), Color::strong, style) + "\n";
    } else if (line.ends_with(':')) {
      line.back() = '.';
      for (const std::string& part : wrapped(line, width)) {
        text += "  " + part + "\n";
      }
    } else if (!text.empty()) {  // a value with a line break
      text += line + "\n";
    }
  }
  return "Next: choose one.\n" + text;
}

}  // namespace runbook
