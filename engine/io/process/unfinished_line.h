#pragma once
// Lets a view poll for output that has no newline yet, such as a prompt or a progress bar.

#include <string_view>

#include "engine/io/process/line_splitter.h"
#include "engine/io/process/process.h"

namespace runbook {

/// Makes one stream of a running command visible to of(), on the same thread.
class UnfinishedLine {
 public:
  /// `spec` and `lines` must outlive this object.
  UnfinishedLine(const ProcessSpec& spec, Stream stream, const LineSplitter& lines);
  ~UnfinishedLine();
  UnfinishedLine(const UnfinishedLine&) = delete;
  UnfinishedLine& operator=(const UnfinishedLine&) = delete;

  /// Returns the unmasked text for a CommandOrigin::call. It is empty if the stream is not logged,
  /// or a module filters its lines.
  static std::string_view of(std::string_view call, Stream stream);

 private:
  const CommandOrigin& origin_;
  Stream stream_;
  const LineSplitter& lines_;
};

}  // namespace runbook
