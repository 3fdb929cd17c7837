#include "modules/streams.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <functional>
#include <system_error>
#include <utility>

namespace runbook::tool {
namespace {

/// How long a filter, as in `exec > >(gzip)`, may continue to write after the command has exited.
constexpr std::chrono::seconds kFileDrain{10};

[[noreturn]] void reject_input(const std::string& path, std::string_view reason) {
  refuse(Code::stream_failed, fmt::format("cannot read stdin from {}: {}", path, reason),
         "check the path and its permissions, then runbook resume", {{"path", path}});
}

[[noreturn]] void reject_output(const std::string& path, std::string_view reason, std::string hint,
                                EffectDone effect) {
  throw Error(Code::stream_failed, fmt::format("cannot write stdout to {}: {}", path, reason),
              std::move(hint), {{"path", path}})
      .with_effect(effect);
}

/// Runs `work`, and reports an unwritable file as a failure of the stream.
void write_output(const std::string& path, EffectDone effect, const std::function<void()>& work) {
  try {
    work();
  } catch (const Error& error) {
    if (!error.detail.contains("errno")) {
      reject_output(path, error.message, error.hint, effect);
    }
    const int number = error.detail.at("errno").get<int>();
    reject_output(path, std::generic_category().message(number), {}, effect);
  }
}

FileDescriptor open_input(const std::string& path) {
  std::error_code reported_by_open;
  const std::filesystem::file_status status = std::filesystem::status(path, reported_by_open);
  if (is_directory(status)) {
    reject_input(path, "it is a directory");
  }
  if (is_fifo(status)) {
    reject_input(path, "it is a pipe, which a retry could not read again");
  }
  FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NOCTTY | O_CLOEXEC));
  if (!file.valid()) {
    reject_input(path, std::generic_category().message(errno));
  }
  return file;
}

}  // namespace

std::size_t capture_limit(const Call& call) {
  constexpr std::size_t kMebibyte = std::size_t{1} << 20;
  const bool is_data = call.flag("reads") || call.has("decode") || call.flag("bytes");
  return is_data ? 64 * kMebibyte : kMebibyte;
}

Json OutputLoss::added_to(Json result) const {
  if (truncated) {
    result["truncated"] = true;
  }
  if (out_replaced || err_replaced) {
    result["replaced"] = true;
  }
  if (out_truncated) {
    result["stdout_state"] = "truncated";
  } else if (out_replaced) {
    result["stdout_state"] = "replaced";
  } else if (truncated || err_replaced) {
    result["stdout_state"] = "complete";
  }
  return result;
}

std::vector<Field> loss_fields() {
  return {
      {"truncated", "boolean?", "true if stdout or stderr was truncated"},
      {"replaced", "boolean?", "true if binary data in stdout or stderr was replaced"},
      {"stdout_state", "string?",
       R"(with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected")"}};
}

bool Redirection::is_requested(const Call& call) {
  return call.has("stdin_file") || call.has("stdout_file");
}

Redirection::Redirection(Call& call) : call_(call) {
  if (call.has("stdin_file")) {
    input_ = open_input(call.text("stdin_file"));
  }
  if (call.has("stdout_file")) {
    const std::string path = call.text("stdout_file");
    // A rename would ignore that the file is write-protected.
    if (::faccessat(AT_FDCWD, path.c_str(), W_OK, AT_EACCESS) != 0 && errno != ENOENT) {
      reject_output(path, std::generic_category().message(errno), {}, EffectDone::none);
    }
    write_output(path, EffectDone::none, [&] {
      output_.emplace(link_target(path), FileReplacement::Method::rename_unnamed);
    });
  }
  if (const std::string marker = call.text_or("start_marker", ""); !marker.empty()) {
    marker_ = marker + '\n';
  }
}

// The command writes to a pipe and not to the file, because many programs ignore a failed write.
Task<ProcessResult> Redirection::run(ProcessSpec spec, CancelPtr cancel) {
  spec.input_file = input_.get();
  if (output_) {
    spec.origin.logs_out = false;
    spec.drain = kFileDrain;
    spec.on_stdout = [this, observer = std::move(spec.on_stdout)](std::string_view bytes) {
      receive(bytes);
      if (observer) {
        observer(bytes);
      }
    };
  }
  ProcessResult result = co_await call_.host().processes.run(std::move(spec), std::move(cancel));
  if (result.signalled && is_expected_status(call_.options(), result.exit.value_or(-1))) {
    result.exit.reset();  // a graceful exit does not show that all data was transferred
  }
  co_return result;
}

void Redirection::receive(std::string_view bytes) {
  if (!marker_.empty()) {
    preamble_.erase(0, preamble_.size() - std::min(preamble_.size(), marker_.size()));
    preamble_ += bytes;
    const std::size_t position = preamble_.find(marker_);
    if (position == std::string::npos) {
      return;
    }
    bytes = std::string_view(preamble_).substr(position + marker_.size());
    marker_.clear();
  }
  write_output(call_.text("stdout_file"), effect_of_failure(), [&] { output_->write(bytes); });
}

Task<void> Redirection::finish(const ProcessResult& result) {
  if (!output_) {
    co_return;
  }
  const std::string path = call_.text("stdout_file");
  if (!is_expected_status(call_.options(), result.exit.value_or(-1))) {
    call_.log(Stream::err, fmt::format("{} was not written, because the command failed", path));
    co_return;
  }
  co_await commit(result);
  call_.log(Stream::out, fmt::format("wrote {} bytes to {}", output_->size(), path));
  co_await call_.record_file(path);
}

Task<void> Redirection::commit(const ProcessResult& result) {
  const std::string path = call_.text("stdout_file");
  const EffectDone effect = effect_of_failure();
  if (!result.out_drained) {
    reject_output(path, "the command has exited, but a background process may still be writing",
                  "make the command wait for that process, or redirect that process's stdout",
                  effect);
  }
  if (!marker_.empty()) {
    reject_output(path, "the command did not print its start marker",
                  "to see its stderr: runbook logs", effect);
  }
  std::function<void()> work = [&] { write_output(path, effect, [this] { output_->commit({}); }); };
  co_await call_.host().loop.blocking(std::move(work));
}

EffectDone Redirection::effect_of_failure() const {
  return effect_by_options(call_.options()) == Effect::once ? EffectDone::unknown
                                                            : EffectDone::none;
}

Task<ProcessResult> run_redirected(Call& call, ProcessSpec spec) {
  Redirection redirection(call);
  ProcessResult result = co_await redirection.run(std::move(spec), call.cancel());
  co_await redirection.finish(result);
  co_return result;
}

}  // namespace runbook::tool
