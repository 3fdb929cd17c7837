#include "engine/io/process/line_splitter.h"

namespace runbook {

void LineSplitter::feed(std::string_view chunk, const Sink& sink) {
  while (!chunk.empty()) {
    const std::size_t newline = chunk.find('\n');
    if (newline == std::string_view::npos) {
      pending_.append(chunk);
      break;
    }
    if (pending_.empty()) {
      deliver(chunk.substr(0, newline), sink);
    } else {
      pending_.append(chunk.substr(0, newline));
      deliver(pending_, sink);
      pending_.clear();
      is_cut_ = false;
    }
    chunk.remove_prefix(newline + 1);
  }
  while (pending_.size() > kLongestPiece) {
    sink(std::string_view(pending_).substr(0, kLongestPiece));
    pending_.erase(0, kLongestPiece);
    is_cut_ = true;
  }
}

void LineSplitter::finish(const Sink& sink) {
  if (!pending_.empty()) {
    deliver(pending_, sink);
    pending_.clear();
  }
}

std::string_view LineSplitter::unfinished() const {
  const std::size_t start = is_cut_ ? pending_.find('\r') : 0;
  return start == std::string::npos ? std::string_view() : std::string_view(pending_).substr(start);
}

void LineSplitter::deliver(std::string_view line, const Sink& sink) {
  while (line.size() > kLongestPiece) {
    sink(line.substr(0, kLongestPiece));
    line.remove_prefix(kLongestPiece);
  }
  sink(line);
}

}  // namespace runbook
