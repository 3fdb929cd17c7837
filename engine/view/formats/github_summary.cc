#include "engine/view/formats/github_summary.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstring>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/view/markdown.h"

namespace runbook {

std::string github_summary(std::string_view recipe, std::string_view run, const RunReport& ending,
                           std::string_view card) {
  std::string text = run.empty()
                         ? fmt::format("### runbook could not start\n\nExit {}.\n", ending.exit)
                         : fmt::format("### {}: {}\n\nRun {}, exit {}.\n", markdown_code(recipe),
                                       phase_name(ending.phase), markdown_code(run), ending.exit);
  std::string shown = plain_text(card);
  if (!shown.empty()) {
    shown.erase(0, shown.find_first_not_of('\n'));
    text += "\n" + markdown_block(shown);
  }
  return text + "\n";
}

std::string github_summary_links(const std::optional<CiJob>& ci, std::string_view web_url,
                                 std::string_view run) {
  std::string text;
  if (ci && !ci->actor.empty()) {
    text += fmt::format("- Started by {}\n", markdown_code(ci->actor));
  }
  if (ci && !ci->url.empty()) {
    text += fmt::format("- Job: <{}>\n", ci->url);
  }
  if (!web_url.empty() && !run.empty()) {
    text += fmt::format("- Run: <{}?run={}>\n", web_url, run);
  }
  return text.empty() ? text : text + "\n";
}

std::string append_github_summary(const std::string& file, std::string_view summary,
                                  const TextStream& err) {
  const FileDescriptor opened(
      open(file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0600));
  int failure = opened.valid() ? 0 : errno;
  if (failure == 0) {
    TextStream stream(opened.get());
    stream.mask_like(err);
    stream.write(summary);
    failure = stream.failure();
  }
  return failure == 0 ? ""
                      : fmt::format("cannot write the GitHub job summary to {}: {}", one_line(file),
                                    std::strerror(failure));
}

}  // namespace runbook
