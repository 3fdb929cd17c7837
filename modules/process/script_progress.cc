#include "modules/process/script_progress.h"

#include <fmt/core.h>

#include <algorithm>
#include <fstream>
#include <span>
#include <string_view>
#include <system_error>

#include "engine/base/embedded.h"
#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/text/valid_text.h"
#include "modules/process/command.h"

namespace runbook {

std::span<const EmbeddedFile> progress_trap_files();

namespace command {

ScriptProgress::ScriptProgress(const std::filesystem::path& folder)
    : path_(folder / fmt::format("progress-{}", new_uuid())) {
  if (!std::ofstream(path_)) {
    refuse(Code::file_unwritable, fmt::format("cannot create {}", path_.string()));
  }
}

ScriptProgress::~ScriptProgress() {
  std::error_code absent;
  std::filesystem::remove(path_, absent);
}

std::string ScriptProgress::trap() const {
  constexpr std::string_view kOpening = "[==[";
  const std::string_view source = progress_trap_files().front().text;
  const std::size_t begin = source.find(kOpening) + kOpening.size();
  std::string code(source.substr(begin, source.rfind("]==]") - begin));
  std::ranges::replace(code, '\n', ' ');
  return fmt::format("runbook_progress={};{}", display({path_.string()}), code);
}

std::vector<std::string> ScriptProgress::finished_commands() const {
  constexpr std::string_view kSuccess = " 0";
  std::vector<std::string> names;
  std::ifstream file(path_);
  if (!file) {
    return {"..."};  // the script has deleted it
  }
  for (std::string line; std::getline(file, line);) {
    if (line.size() > kSuccess.size() && line.ends_with(kSuccess)) {
      names.push_back(valid_text(line.substr(0, line.size() - kSuccess.size())));
    }
  }
  return names;
}

}  // namespace command
}  // namespace runbook
