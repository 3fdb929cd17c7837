#include "engine/view/notice_lines.h"

#include <algorithm>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/style.h"

namespace runbook {
namespace {

constexpr std::string_view kBeforeCommand = ": ";

/// Returns the position of the colon before the final command in `text`, the rendered sentence.
std::size_t final_command_colon(Sentence sentence, const std::string& text) {
  if (std::holds_alternative<ForeignText>(sentence.parts.back())) {
    const std::size_t colon = std::min(text.find(": runbook "), text.find(": git tag -d "));
    return text.find(". ", colon) == std::string::npos ? colon : std::string::npos;
  }
  if (!std::holds_alternative<CommandLine>(sentence.parts.back())) {
    return std::string::npos;
  }
  sentence.parts.pop_back();
  const std::string prose = sentence_text(sentence);
  return prose.ends_with(kBeforeCommand) ? prose.size() - kBeforeCommand.size() : std::string::npos;
}

}  // namespace

std::vector<std::string> notice_lines(const Notice& notice, const StateOption& state_option,
                                      std::size_t width) {
  const Sentence sentence = state_option.shown(notice.text) + notice.details;
  const std::string text = sentence_text(sentence);
  std::vector<std::string> lines = wrapped(notice.label() + text, width);
  if (lines.size() <= 1 || sentence.empty() || text.find('\n') != std::string::npos) {
    return lines;
  }
  if (const std::size_t colon = final_command_colon(sentence, text); colon != std::string::npos) {
    lines = wrapped(notice.label() + text.substr(0, colon + 1), width);
    lines.push_back("  " + plain_text(text.substr(colon + kBeforeCommand.size())));
  }
  return lines;
}

}  // namespace runbook
