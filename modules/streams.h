#pragma once
// The standard streams of a command that the recipe chose: how much of them a result holds, and the
// options `stdin_file` and `stdout_file`.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/fs/file_replacement.h"
#include "engine/module/command_options.h"
#include "engine/module/module.h"

namespace runbook::tool {

/// Returns how many bytes of each stream the call's result holds.
std::size_t capture_limit(const Call& call);

/// How the streams in a result differ from what the command printed.
struct OutputLoss {
  bool truncated = false;  ///< either stream
  bool out_truncated = false;
  bool out_replaced = false;
  bool err_replaced = false;

  /// Returns the result with those fields of loss_fields() that apply.
  Json added_to(Json result) const;
};
std::vector<Field> loss_fields();

/// Runs one command with the files that the call's options name.
class Redirection {
 public:
  static bool is_requested(const Call& call);

  /// Opens the files. Throws Error(stream_failed), effect none.
  explicit Redirection(Call& call);

  /// Like Processes::run(). Also throws Error(stream_failed), which leaves a once call open.
  Task<ProcessResult> run(ProcessSpec spec, CancelPtr cancel);
  /// Puts the output file in place if the command has succeeded. Throws like run().
  Task<void> finish(const ProcessResult& result);

  bool has_output() const { return output_ && output_->size() > 0; }

 private:
  void receive(std::string_view bytes);
  Task<void> commit(const ProcessResult& result);
  EffectDone effect_of_failure() const;

  Call& call_;
  FileDescriptor input_;
  std::optional<FileReplacement> output_;
  std::string marker_;    ///< the line of `start_marker`, until it has been seen
  std::string preamble_;  ///< the end of the output so far, while the marker is awaited
};

/// Runs and finishes a Redirection, for a command whose exit status alone decides its success.
Task<ProcessResult> run_redirected(Call& call, ProcessSpec spec);

}  // namespace runbook::tool
