#include "engine/view/errors/excerpt.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <memory>

#include "engine/base/fs/installed.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/base/url.h"
#include "engine/view/text_width.h"

namespace runbook {

namespace {

constexpr long kTailBytes = 64 * 1024;

struct Closer {
  void operator()(std::FILE* file) const { std::fclose(file); }
};
using File = std::unique_ptr<std::FILE, Closer>;

/// The last kTailBytes of a file, from the beginning of a line.
std::string read_tail(const std::string& path) {
  const File file(std::fopen(path.c_str(), "re"));
  if (!file || std::fseek(file.get(), 0, SEEK_END) != 0) {
    return {};
  }
  const long size = std::ftell(file.get());
  const long begin = std::max(size - kTailBytes, 0L);
  if (size <= 0 || std::fseek(file.get(), begin, SEEK_SET) != 0) {
    return {};
  }
  std::string text(static_cast<std::size_t>(size - begin), '\0');
  text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (begin > 0) {
    text.erase(0, text.find('\n') + 1);
  }
  return text;
}

/// "2026-11-20T17:06:25.118Z err text" → "text".
std::string without_columns(std::string line) {
  for (int column = 0; column < 2; ++column) {
    const std::size_t space = line.find(' ');
    line.erase(0, space == std::string::npos ? 0 : space + 1);
  }
  return line;
}

std::string_view without_error_label(std::string_view line) {
  constexpr std::string_view kLabel = "Error: ";
  line = trimmed(line);
  return line.substr(line.starts_with(kLabel) ? kLabel.size() : 0);
}

/// Returns whether the line is a whole clause of the message, and not just part of a command in it.
bool is_quoted_in(std::string_view message, std::string_view line) {
  const std::string clause = ": " + std::string(line);
  const std::size_t at = message.find(clause);
  return at != std::string_view::npos &&
         (line.ends_with(':') ||
          message.substr(at + clause.size(), 1).find_first_not_of(":.") == std::string_view::npos);
}

}  // namespace

std::string without_overwritten_text(std::string_view text) {
  std::string kept;
  while (!text.empty()) {
    const std::string part = plain_text(take_until(text, "\r"));
    text.remove_prefix(text.empty() ? 0 : 1);
    if (!part.empty() && part.front() != '\n') {
      kept.erase(kept.rfind('\n') + 1);
    }
    kept += part;
  }
  return kept;
}

std::vector<std::string> last_log_lines(const std::string& path, std::size_t count) {
  return last_lines_in_log(read_tail(path), count);
}

std::vector<std::string> last_lines_in_log(const std::string& tail, std::size_t count) {
  std::vector<std::string> lines;
  for (std::size_t begin = 0; begin < tail.size();) {
    const std::size_t end = std::min(tail.find('\n', begin), tail.size());
    lines.push_back(without_overwritten_text(without_columns(tail.substr(begin, end - begin))));
    begin = end + 1;
  }
  if (lines.size() > count) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(count));
  }
  return lines;
}

std::vector<std::string> failure_output_lines(const Json& detail, const std::string& log) {
  constexpr std::size_t kLastLines = 20;
  std::vector<std::string> lines;
  if (detail.is_object() && detail.contains("lines") && detail["lines"].is_array()) {
    for (const Json& line : detail["lines"]) {
      const std::string text = line.is_string() ? line.get<std::string>() : value_text(line);
      lines.push_back(one_line(without_overwritten_text(text), 1000));
    }
  } else if (!log.empty()) {
    lines = last_log_lines(log, kLastLines);
  }
  if (lines.size() > kLastLines) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kLastLines));
  }
  return lines;
}

std::vector<std::string> without_repeated_end(std::vector<std::string> lines,
                                              std::string_view message) {
  std::size_t kept = lines.size();
  for (std::size_t index = lines.size(); index-- > 0;) {
    const std::string_view line = without_error_label(lines[index]);
    if (!message.ends_with(line)) {
      break;
    }
    message = trimmed(message.substr(0, message.size() - line.size()));
    kept = message.ends_with(':') ? index : kept;
  }
  lines.resize(kept);
  return lines;
}

std::string source_line(const std::string& path, std::size_t number) {
  const File file(std::fopen(path.c_str(), "re"));
  std::string line;
  std::size_t current = 1;
  for (int c = 0; file && current <= number && (c = std::fgetc(file.get())) != EOF;) {
    if (c == '\n') {
      ++current;
    } else if (current == number) {
      line.push_back(static_cast<char>(c));
    }
  }
  return line.erase(0, std::min(line.find_first_not_of(" \t"), line.size()));
}

std::vector<std::string> brief_output(std::vector<std::string> lines, std::string_view message,
                                      std::size_t rows, std::size_t columns) {
  std::erase_if(lines, [message](const std::string& line) {
    return trimmed(line).empty() || is_quoted_in(message, without_error_label(line));
  });
  auto first = lines.end();
  for (std::size_t used = 0; first != lines.begin(); --first) {
    used += text_rows(screen_text(*std::prev(first), true), columns);
    if (used > rows && first != lines.end()) {
      break;
    }
  }
  return {first, lines.end()};
}

SourceExcerpt source_at(const std::string& site, const std::string& root) {
  const std::size_t colon = site.rfind(':');
  if (colon == std::string::npos) {
    return {site, ""};
  }
  const std::size_t number = std::strtoul(site.c_str() + colon + 1, nullptr, 10);
  const std::filesystem::path file = root / find_named_file(root, site.substr(0, colon));
  const std::string shown = is_installed(file) ? file.string() + site.substr(colon) : site;
  std::string code = number == 0 ? "" : source_line(file.string(), number);
  if (code.starts_with("]]") || code.starts_with("]=")) {  // the end of a long string
    return {shown, ""};
  }
  if (code.ends_with("function()") || code.ends_with('(') || code.ends_with('{')) {
    code += " " + source_line(file.string(), number + 1);
  }
  return {shown, std::string(trimmed(code))};
}

bool is_outside_step_source(const std::string& site, const std::string& step_site) {
  const std::string file = step_site.substr(0, step_site.rfind(':') + 1);
  const auto line = [&file](const std::string& text) {
    return std::strtoul(text.c_str() + file.size(), nullptr, 10);
  };
  return !file.empty() && (!site.starts_with(file) || line(site) < line(step_site));
}

}  // namespace runbook
