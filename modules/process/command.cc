#include "modules/process/command.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "engine/base/text/valid_text.h"
#include "engine/base/unusable.h"
#include "engine/io/process/last_lines.h"
#include "engine/io/process/line_splitter.h"
#include "engine/module/decoded_output.h"
#include "engine/module/parse_limit.h"
#include "modules/interruption.h"
#include "modules/passed_command.h"
#include "modules/process/channel_pool.h"
#include "modules/process/ended_command.h"
#include "modules/process/start_marker.h"
#include "modules/streams.h"

namespace runbook::command {

namespace {

bool is_plain(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("%+,-./:=@_").find(c) != std::string_view::npos;
}

std::string quoted(const std::string& argument) {
  if (!argument.empty() && std::ranges::all_of(argument, is_plain)) {
    return argument;
  }
  std::string text = "'";
  for (const char c : argument) {
    text += c == '\'' ? "'\\''" : std::string(1, c);
  }
  return text + "'";
}

// What is not UTF-8 cannot be recorded; true if something had to be replaced.
bool make_recordable(std::string& text) {
  if (is_utf8(text)) {
    return false;
  }
  text = valid_text(text);
  return true;
}

/// The log of a call, and its last lines for an error. What may be the beginning of a secret at the
/// end of a piece of a long line waits for the next one: the redactor would know neither half.
class LineLog {
 public:
  explicit LineLog(Call& call)
      : call_(call),
        is_quiet_(call.flag("quiet")),
        last_([&call](std::string_view text) { return call.whole_length(text); }) {}

  void write(Stream stream, std::string_view line) {
    std::string& held = stream == Stream::out ? held_out_ : held_err_;
    const bool is_piece = line.size() == LineSplitter::kLongestPiece;
    if (!is_piece && held.empty()) {
      take(stream, line);
      return;
    }
    held += line;
    const std::size_t whole = is_piece ? call_.whole_length(held) : held.size();
    take(stream, std::string_view(held).substr(0, whole));
    held.erase(0, whole);
  }

  void finish() {
    for (const Stream stream : {Stream::out, Stream::err}) {
      if (!(stream == Stream::out ? held_out_ : held_err_).empty()) {
        write(stream, {});
      }
    }
  }

  std::vector<std::string> last_lines() const { return last_.lines(); }

 private:
  void take(Stream stream, std::string_view line) {
    if (!is_quiet_) {
      call_.log(stream, line);
    }
    last_.add(line);
  }

  Call& call_;
  bool is_quiet_;
  std::string held_out_, held_err_;
  LastLines last_;
};

// The redactor does not know a secret by its first half, so none is left at the end of a stream
// that was cut off.
void drop_cut_secrets(const Call& call, std::size_t capture, ProcessResult& result) {
  for (std::string* text : {&result.out, &result.err}) {
    if (text->size() == capture) {
      text->resize(call.whole_length(*text));
    }
  }
}

// Half a secret would be kept as one, and its other half be seen in the streams.
void check_kept(const Ended& ended) {
  if (ended.call.keeps() && ended.result.truncated) {
    throw failure(
        Code::process_failed,
        fmt::format(
            "the output of {} was truncated, so the keep option cannot store the whole secret",
            ended.name()),
        ended,
        "make the command print only the secret; redirect other output to a file or /dev/null");
  }
}

Json decoded(const Ended& ended) {
  const ProcessResult& result = ended.result;
  const std::string format = ended.call.text_or("decode", "");
  const bool is_success = is_expected_status(ended.call.options(), result.exit.value_or(-1));
  const bool is_bytes = ended.call.flag("bytes");
  if ((format.empty() && !is_bytes) || !is_success) {
    return nullptr;
  }
  if (result.out_truncated) {
    throw failure(Code::process_failed,
                  fmt::format("the output of {} is too large to decode", ended.name()), ended,
                  "reduce the output, or write it to a file with the stdout_file option");
  }
  if (is_bytes) {
    return to_base64(result.out);
  }
  std::string text = result.out;
  if (format == "lines") {
    make_recordable(text);
  }
  const std::string what = "the output of " + ended.name();
  const ParseBudget budget(parse_limit(ended.call), what);
  return decode_output(format, text, what);
}

Task<ProcessResult> run_process(Call& call, ProcessSpec spec) {
  if (tool::Redirection::is_requested(call)) {
    return tool::run_redirected(call, std::move(spec));
  }
  return run_on_channel_or_alone(call, std::move(spec));
}

std::string input_of(const Call& call) {
  if (!call.has("json")) {
    return call.text_or("stdin", "");
  }
  if (call.has("stdin")) {
    refuse(Code::option_invalid, "use only one of \"stdin\" and \"json\"");
  }
  return dump_json(call.options().at("json"));
}

}  // namespace

ProcessSpec spec_of(Call& call) {
  ProcessSpec spec;
  spec.cwd = call.text_or("cwd", call.host().root.string());
  spec.input = input_of(call);
  spec.timeout = call.duration_or("timeout", std::chrono::milliseconds{0});
  if (call.has("grace")) {
    spec.one_signal = true;
    spec.grace = call.duration_or("grace", spec.grace);
  }
  spec.interactive = call.flag("interactive");
  spec.origin = call.origin();
  if (call.keeps() || call.flag("quiet")) {
    spec.origin.log.clear();
  }
  if (call.has("decode") && call.flag("bytes")) {
    refuse(Code::option_invalid, "use only one of \"decode\" and \"bytes\"");
  }
  spec.capture = tool::capture_limit(call);
  tool::Command variables;
  tool::add_environment(call, variables);
  spec.env = std::move(variables.env);
  spec.unset = std::move(variables.unset);
  return spec;
}

void refuse_secrets(const Call& call, const std::vector<std::string>& argv) {
  for (std::size_t i = 0; i < argv.size(); ++i) {
    if (call.holds_secret(argv[i])) {
      refuse(Code::secret_in_arguments,
             fmt::format("argument {} of {} contains a secret", i, argv.front()));
    }
  }
}

std::string display(const std::vector<std::string>& argv) {
  std::string text;
  for (const std::string& argument : argv) {
    text += (text.empty() ? "" : " ") + quoted(argument);
  }
  return text;
}

FailedLine::FailedLine(const std::filesystem::path& folder)
    : path_(folder / fmt::format("failed-{}", new_uuid())) {}

FailedLine::~FailedLine() {
  std::error_code absent;
  std::filesystem::remove(path_, absent);
}

// Only where the failure ends the script: not behind `set +e`. In a sourced file, the first number
// is the line of the `source` command. An EXIT trap must not count as progress (script_progress.h).
std::string FailedLine::trap() const {
  const std::string write = fmt::format(
      "{{ [[ $- != *e* ]] || {{ trap - DEBUG; echo ${{BASH_LINENO[*]: -2:1}} $LINENO >| {}; }}; }} "
      "2>/dev/null",
      quoted(path_.string()));
  return fmt::format("trap {} ERR; ", quoted(write));
}

int FailedLine::number() const {
  std::ifstream file(path_);
  int line = 0;
  return file >> line ? line : 0;
}

Task<Json> execute(Call& call, ProcessSpec spec, std::string shown, const FailedLine* script) {
  LineLog log(call);
  StartMarker marker(call.text_or("start_marker", ""));
  spec.capture += marker.size();
  // Where it is said in which parts of its output the secrets are, stderr has none.
  const bool is_open = !call.keeps();
  const bool says = is_open || call.options().at("keep").is_array();
  if (says) {
    spec.on_line = [&log, &marker, is_open](Stream stream, std::string_view line) {
      if (!marker.is_marker(stream, line) && (is_open || stream == Stream::err)) {
        log.write(stream, line);
      }
    };
  }
  if (spec.interactive) {
    call.log(Stream::err, "(interactive command: its output is not logged)");
  }
  const bool is_seen = says && !spec.interactive;
  const std::chrono::milliseconds timeout = spec.timeout;
  const std::size_t capture = spec.capture;
  call.begin_observing_reads();
  ProcessResult result = co_await run_process(call, std::move(spec));
  call.end_observing_reads();
  log.finish();
  if (result.truncated) {
    drop_cut_secrets(call, capture, result);
  }
  marker.strip(result);
  const std::vector<std::string> last_lines = log.last_lines();
  const Ended ended{call, result, shown, is_seen ? &last_lines : nullptr, script};
  judge(ended, timeout);
  std::optional<Error> unreadable;
  Json value{{"code", result.exit.value_or(-1)}, {"value", nullptr}};
  try {
    check_kept(ended);
    value["value"] = decoded(ended);
  } catch (const Error& error) {
    unreadable = error;
  }
  value["ms"] = result.duration.count();
  const tool::OutputLoss loss{.truncated = result.truncated,
                              .out_truncated = result.out_truncated,
                              .out_replaced = make_recordable(result.out),
                              .err_replaced = make_recordable(result.err)};
  value = loss.added_to(std::move(value));
  if (!unreadable || !call.keeps()) {  // or a secret would be recorded
    value["stdout"] = std::move(result.out);
    value["stderr"] = std::move(result.err);
  }
  if (unreadable) {
    throw Unusable(*unreadable, std::move(value));
  }
  co_return value;
}

}  // namespace runbook::command
