#include "engine/step/replay/file_conversion.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>
#include <vector>

#include "engine/step/replay/rules/file_stamps.h"

namespace runbook {
namespace {

constexpr auto kConverters = std::to_array<std::string_view>(
    {"bunzip2", "bzcat", "bzip2", "cat", "gunzip", "gzip", "lz4", "lz4cat", "pigz", "unpigz",
     "unxz", "unzstd", "xz", "xzcat", "zcat", "zstd", "zstdcat"});

/// The value of an option such as `-Ddictionary` or `--files=list` may name another source.
bool is_plain_switch(std::string_view word) {
  return word.starts_with('-') &&
         word.find_first_not_of("-0123456789Tabcdefghijklmnopqrstuvwxyz") == std::string_view::npos;
}

/// Returns nothing if the call is not a conversion.
std::vector<std::filesystem::path> files_of_conversion(const MadeCall& call) {
  const Json& options = call.arguments;
  // `stdin` may have the placeholder of a secret, whose value may have changed.
  if (call.primitive != "process.run" || !options.contains("stdout_file") ||
      options.contains("stdin")) {
    return {};
  }
  const Json& argv = options.at("argv");
  if (argv.empty() || !std::ranges::all_of(argv, &Json::is_string) ||
      std::ranges::count(kConverters, argv.front().get<std::string>()) == 0) {
    return {};
  }
  std::vector<std::filesystem::path> files{string_field(options, "stdout_file")};
  if (options.contains("stdin_file")) {
    files.emplace_back(string_field(options, "stdin_file"));
  }
  const std::filesystem::path directory = string_field(options, "cwd");
  for (auto word = argv.begin() + 1; word != argv.end(); ++word) {
    if (const auto& text = word->get_ref<const std::string&>(); !is_plain_switch(text)) {
      files.push_back(directory / text);
    }
  }
  return files;
}

}  // namespace

std::string conversion_stamp(const AttemptReplay& attempt, const MadeCall& call) {
  Json summaries = Json::array();
  for (const std::filesystem::path& name : files_of_conversion(call)) {
    const std::filesystem::path file = attempt.session.settings.root / name;
    std::error_code absent;
    const std::optional<replay::FileSummary> summary =
        std::filesystem::is_regular_file(file, absent)
            ? replay::FileStamps().summarize(file.string(), 1)
            : std::nullopt;
    if (!summary) {
      return {};
    }
    summaries.push_back(summary->text);
  }
  return summaries.empty() ? "" : attempt.tracer.stored.hash_of(summaries);
}

const replay::TracedCall* find_unchanged_conversion(const AttemptReplay& attempt,
                                                    const MadeCall& call,
                                                    const replay::EarlierCall* identical) {
  const replay::TracedCall* latest = identical == nullptr ? nullptr : identical->latest;
  const bool is_unchanged = latest != nullptr && is_conversion(*latest) &&
                            latest->end.target_stamp == conversion_stamp(attempt, call);
  return is_unchanged ? latest : nullptr;
}

}  // namespace runbook
