#pragma once
// One stream of a channel's reply (channel.h): separates the command's output from the final line.

#include <optional>
#include <string>
#include <string_view>

#include "engine/io/process/line_splitter.h"
#include "engine/io/process/process.h"
#include "engine/io/process/unfinished_line.h"

namespace runbook::command {

class ChannelReply {
 public:
  /// Output goes to `spec.on_line` and into `result`. Both must outlive this object.
  ChannelReply(Stream stream, std::string token, const ProcessSpec& spec, ProcessResult& result);

  /// Takes the next bytes of the stream. Throws what `on_line` throws.
  void feed(std::string_view bytes);
  /// Delivers the output that was held back. Call it once, after the last feed().
  void finish();
  /// Returns the command's exit status, once the final line has arrived completely.
  std::optional<int> status() const { return status_; }

 private:
  void deliver(std::size_t count);

  std::string token_;
  const ProcessSpec& spec_;
  ProcessResult& result_;
  Stream stream_;
  LineSplitter::Sink sink_;
  LineSplitter lines_;
  UnfinishedLine unfinished_{spec_, stream_, lines_};
  std::string pending_;  // may be the start of the final line
  std::optional<int> status_;
};

}  // namespace runbook::command
