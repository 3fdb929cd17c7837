#include "engine/io/process/unfinished_line.h"

#include <vector>

namespace runbook {
namespace {

std::vector<const UnfinishedLine*>& polled_streams() {
  thread_local std::vector<const UnfinishedLine*> streams;
  return streams;
}

}  // namespace

UnfinishedLine::UnfinishedLine(const ProcessSpec& spec, Stream stream, const LineSplitter& lines)
    : origin_(spec.origin), stream_(stream), lines_(lines) {
  if (!origin_.log.empty() && (origin_.logs_out || (stream == Stream::err && spec.on_stdout))) {
    polled_streams().push_back(this);
  }
}

UnfinishedLine::~UnfinishedLine() {
  std::erase(polled_streams(), this);
}

std::string_view UnfinishedLine::of(std::string_view call, Stream stream) {
  for (const UnfinishedLine* line : polled_streams()) {
    if (line->stream_ == stream && line->origin_.call == call &&
        !line->lines_.unfinished().empty()) {
      return line->lines_.unfinished();
    }
  }
  return {};
}

}  // namespace runbook
