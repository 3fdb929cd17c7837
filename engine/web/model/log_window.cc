#include "engine/web/model/log_window.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>

#include "engine/base/error.h"
#include "engine/store/shared_store.h"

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

std::string read_local_log(const std::filesystem::path& file, std::uint64_t from,
                           std::uint64_t to) {
  std::string bytes(to - from, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.seekg(static_cast<std::streamoff>(from));
  if (!stream.read(bytes.data(), static_cast<std::streamsize>(bytes.size()))) {
    throw Error(Code::file_unreadable, "cannot read " + file.string());
  }
  return bytes;
}

}  // namespace

LogWindow read_log_window(Store& store, const std::string& run, const std::filesystem::path& file,
                          std::uint64_t after, std::uint64_t before) {
  SharedStore* shared = store.shared();
  const std::uint64_t stored = shared == nullptr ? 0 : shared->log_size(run, file.filename());
  std::error_code failure;
  std::uint64_t local = std::filesystem::file_size(file, failure);
  if (failure == std::errc::no_such_file_or_directory) {
    local = 0;
  }
  const std::uint64_t size = std::max(stored, local);
  LogWindow window;
  window.to = before == 0 ? size : std::min(before, size);
  window.from = std::clamp(after, window.to - std::min(window.to, kLogWindowBytes), window.to);
  if (window.from == window.to) {
    return window;
  }
  window.lines = shared != nullptr && stored > local
                     ? shared->read_log(run, file.filename(), window.from, window.to)
                     : read_local_log(file, window.from, window.to);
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
