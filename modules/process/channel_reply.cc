#include "modules/process/channel_reply.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace runbook::command {

ChannelReply::ChannelReply(Stream stream, std::string token, const ProcessSpec& spec,
                           ProcessResult& result)
    : token_(std::move(token) + ' '),
      spec_(spec),
      result_(result),
      stream_(stream),
      sink_([&spec, stream](std::string_view line) { spec.on_line(stream, line); }) {}

void ChannelReply::feed(std::string_view bytes) {
  if (status_) {
    return;
  }
  pending_ += bytes;
  const std::size_t token_at = pending_.find(token_);
  if (token_at == std::string::npos) {
    std::size_t held = std::min(pending_.size(), token_.size());
    while (!pending_.ends_with(std::string_view(token_).substr(0, held))) {
      --held;
    }
    deliver(pending_.size() - held);
    return;
  }
  deliver(token_at);
  const std::size_t end = pending_.find('\n');
  if (end != std::string::npos) {
    int status = 255;  // stays if the number is malformed
    std::from_chars(pending_.data() + token_.size(), pending_.data() + end, status);
    status_ = status;
  }
}

void ChannelReply::finish() {
  if (!pending_.starts_with(token_)) {
    deliver(pending_.size());
  }
  if (spec_.on_line) {
    lines_.finish(sink_);
  }
}

void ChannelReply::deliver(std::size_t count) {
  const std::string_view output = std::string_view(pending_).substr(0, count);
  result_.capture(stream_, output, spec_.capture);
  if (spec_.on_line) {
    lines_.feed(output, sink_);
  }
  pending_.erase(0, count);
}

}  // namespace runbook::command
