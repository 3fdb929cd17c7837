#pragma once
// The option start_marker: a line that a command prints on stdout and stderr to separate its own
// output from a preamble, such as the banner of a login shell.

#include <string>
#include <string_view>
#include <utility>

#include "engine/io/process/process.h"

namespace runbook::command {

class StartMarker {
 public:
  /// An empty marker changes nothing.
  explicit StartMarker(std::string marker) : marker_(std::move(marker)) {}

  /// The bytes that the marker adds to a stream.
  std::size_t size() const { return marker_.empty() ? 0 : marker_.size() + 1; }

  /// Returns true for the first line of each stream that ends with the marker. The preamble's last
  /// line may lack its newline.
  bool is_marker(Stream stream, std::string_view line) {
    bool& seen = stream == Stream::out ? seen_out_ : seen_err_;
    if (seen || marker_.empty() || !line.ends_with(marker_)) {
      return false;
    }
    seen = true;
    return true;
  }

  /// Removes the preamble and the marker. A stream without the marker stays as it is.
  void strip(ProcessResult& result) const {
    if (marker_.empty()) {
      return;
    }
    for (std::string* text : {&result.out, &result.err}) {
      if (const std::size_t at = text->find(marker_ + '\n'); at != std::string::npos) {
        text->erase(0, at + size());
      }
    }
  }

 private:
  std::string marker_;
  bool seen_out_ = false;
  bool seen_err_ = false;
};

}  // namespace runbook::command
