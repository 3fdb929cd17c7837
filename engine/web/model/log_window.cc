#include "engine/web/model/log_window.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>

#include "engine/base/error.h"

namespace runbook::web {

namespace {

/// Returns how many bytes to skip to start at a line, or at least at a character.
std::size_t partial_start(std::string_view bytes) {
  if (const std::size_t newline = bytes.find('\n'); newline < bytes.size() - 1) {
    return newline + 1;
  }
  std::size_t count = 0;
  while (count < 3 && (static_cast<unsigned char>(bytes[count]) & 0xC0U) == 0x80U) {
    ++count;
  }
  return count;
}

}  // namespace

LogWindow read_log_window(const std::filesystem::path& file, std::uint64_t after,
                          std::uint64_t before) {
  std::error_code failure;
  const std::uint64_t size = std::filesystem::file_size(file, failure);
  if (failure == std::errc::no_such_file_or_directory) {
    return {};
  }
  LogWindow window;
  window.to = before == 0 ? size : std::min(before, size);
  window.from = std::clamp(after, window.to - std::min(window.to, kLogWindowBytes), window.to);
  window.lines.resize(window.to - window.from);
  std::ifstream stream(file, std::ios::binary);
  stream.seekg(static_cast<std::streamoff>(window.from));
  if (!stream.read(window.lines.data(), static_cast<std::streamsize>(window.lines.size()))) {
    throw Error(Code::file_unreadable, "cannot read " + file.string());
  }
  if (window.from > after) {
    const std::size_t skipped = partial_start(window.lines);
    window.lines.erase(0, skipped);
    window.from += skipped;
  }
  if (before == 0) {
    const std::size_t whole = window.lines.rfind('\n') + 1;
    window.partial = window.lines.substr(whole);
    window.lines.resize(whole);
    window.to = window.from + whole;
  }
  return window;
}

}  // namespace runbook::web
