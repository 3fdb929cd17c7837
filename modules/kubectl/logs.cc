// What containers printed, and what they print while somebody waits for it.

#include <fmt/core.h>

#include <algorithm>
#include <deque>

#include "engine/module/planned_wait.h"
#include "modules/declaration.h"
#include "modules/kubectl/waiting.h"

namespace runbook::kubectl {

namespace {

constexpr std::size_t kMostLinesGiven = 1'000;
/// kubectl follows five containers unless it is told another limit, and refuses to follow more.
constexpr const char* kAnyNumber = "--max-log-requests=100000";

/// Thrown out of the stream of lines: the one that was waited for is there.
struct LineFound {
  std::string line;
};

/// The argument that says of which pods.
std::string whose(const Call& call) {
  if (call.has("object") == call.has("selector")) {
    refuse(Code::option_missing, "kubectl logs: specify either object or selector",
           "set object = \"deployment/web\" or selector = \"app=web\"");
  }
  return call.has("object") ? object_of(call) : "--selector=" + call.text("selector");
}

void add_flags(const Call& call, std::vector<std::string>& words) {
  for (const auto& [option, argument] :
       {std::pair{"all_containers", "--all-containers"}, std::pair{"previous", "--previous"},
        std::pair{"timestamps", "--timestamps"}, std::pair{"follow", "--follow"}}) {
    if (call.flag(option)) {
      words.emplace_back(argument);
    }
  }
}

std::vector<std::string> logs_words(const Call& call) {
  std::vector<std::string> words{"logs", whose(call)};
  if (call.has("container")) {
    words.push_back("--container=" + call.text("container"));
  }
  words.push_back(fmt::format("--tail={}", call.integer_or("tail", 0)));
  if (call.has("since")) {
    words.push_back("--since=" +
                    go_duration(call.duration_or("since", std::chrono::milliseconds{0})));
  }
  add_flags(call, words);
  if (call.flag("follow") && (call.has("selector") || call.flag("all_containers"))) {
    words.emplace_back(kAnyNumber);
  }
  return words;
}

/// The last lines, until the one that is waited for.
class Lines {
 public:
  explicit Lines(std::string until) : until_(std::move(until)) {}

  void take(Stream stream, std::string_view text) {
    if (stream != Stream::out) {
      return;
    }
    lines_.push_back(tool::plain_output(std::string(text)));
    if (lines_.size() > kMostLinesGiven) {
      lines_.pop_front();
    }
    if (!until_.empty() && lines_.back().find(until_) != std::string::npos) {
      throw LineFound{lines_.back()};
    }
  }

  Json result(const char* ended) const { return {{"lines", lines_}, {"ended", ended}}; }

  Error missing(const std::string& how) const {
    Error error(Code::kubernetes_not_ready,
                fmt::format("kubectl logs: no line contained \"{}\" {}", until_, how), {},
                {{"lines", result("").at("lines")}});
    return error.with_effect(EffectDone::none);
  }

  bool has_end() const { return !until_.empty(); }
  bool is_empty() const { return lines_.empty(); }

 private:
  std::string until_;
  std::deque<std::string> lines_;
};

/// nullopt: it was still printing when the time was over.
Task<std::optional<bool>> follow(Call& call, tool::Command command) {
  try {
    co_await tool::run(call, program(), std::move(command));
    co_return false;
  } catch (const LineFound&) {
    co_return true;
  } catch (const Error& error) {
    if (error.code != Code::process_timed_out) {
      throw;
    }
  }
  co_return std::nullopt;
}

tool::Command logs_command(Call& call, Lines& lines) {
  tool::Command command =
      command_of(call, {.name = "logs", .words = logs_words(call), .lasts = call.flag("follow")});
  command.on_line = [&lines](Stream stream, std::string_view text) { lines.take(stream, text); };
  return command;
}

/// One kubectl that follows, for what is left of the time.
Task<AttemptResult> follow_once(Call& call, Lines& lines,
                                std::chrono::steady_clock::time_point deadline) {
  tool::Command command = logs_command(call, lines);
  command.timeout =
      std::max(std::chrono::milliseconds{1}, std::chrono::duration_cast<std::chrono::milliseconds>(
                                                 deadline - call.host().loop.clock().steady()));
  const std::optional<bool> found = co_await follow(call, std::move(command));
  const char* ended = !found ? "timeout" : *found ? "line" : "end";
  co_return AttemptResult{lines.result(ended), !found || *found || !lines.is_empty()};
}

/// A dry run does not follow a log: it only searches the existing lines for `until_line`.
Task<Json> search_existing_lines(Call& call, Lines& lines) {
  if (!lines.has_end()) {
    skip_wait("would follow the logs until the containers exit or the timeout expires");
  }
  tool::Command command = logs_command(call, lines);
  std::erase(command.arguments, "--follow");
  command.timeout = call.duration_or("request_timeout", std::chrono::seconds{30});
  std::optional<bool> found;
  try {
    found = co_await follow(call, std::move(command));
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_not_ready && error.code != Code::kubernetes_not_found) {
      throw;
    }
    skip_wait("would wait for the container to start: " + error.message);
  }
  if (!found.value_or(false)) {
    skip_wait(fmt::format("no log line contains \"{}\" yet", call.text("until_line")));
  }
  co_return lines.result("line");
}

Task<Json> logs(Call& call) {
  if (call.has("until_line") && !call.flag("follow")) {
    refuse(Code::option_missing, "kubectl logs: until_line requires follow = true");
  }
  Lines lines(call.text_or("until_line", ""));
  if (!call.flag("follow")) {
    co_await tool::run(call, program(), logs_command(call, lines));
    co_return lines.result("end");
  }
  if (call.is_dry_run()) {
    co_return co_await search_existing_lines(call, lines);
  }
  const auto timeout = call.duration_or("timeout", std::chrono::minutes{10});
  const auto deadline = call.host().loop.clock().steady() + timeout;
  std::function<Task<AttemptResult>()> attempt = [&] { return follow_once(call, lines, deadline); };
  Json result = co_await once_started(call, whose(call), std::move(attempt));
  const std::string ended = result.at("ended");
  if (lines.has_end() && ended != "line") {
    throw lines.missing(ended == "end" ? "before the containers exited"
                                       : "within " + format_duration(timeout));
  }
  co_return result;
}

}  // namespace

Function logs_function() {
  return {
      .name = "logs",
      .effect = Effect::read,
      .summary =
          "Reads container logs and copies them to the step's log. With follow = true, streams the "
          "logs until the containers exit, a given line appears or the timeout expires.",
      .options = with_namespace(
          {positional(
               {"object", Type::string, Required::no,
                "\"pod/web-1\", or \"deployment/web\" or \"job/migrate\" to use one of its pods"}),
           kSelectorOption,
           {"container", Type::string, Required::no, "default: the first container of the pod"},
           {"all_containers", Type::boolean, Required::no,
            "read the logs of all containers in the pods"},
           with_fallback({"tail", Type::integer, Required::no,
                          "number of recent lines per container; -1 for all lines"},
                         200),
           {"since", Type::duration, Required::no, "read only lines newer than this duration"},
           {"previous", Type::boolean, Required::no,
            "read the logs of the container's previous instance"},
           {"timestamps", Type::boolean, Required::no, "prefix each line with a timestamp"},
           {"follow", Type::boolean, Required::no, "stream new lines as they are written"},
           {"until_line", Type::string, Required::no,
            "with follow = true, stop at the first line that contains this string, and fail if "
            "there is no such line"},
           with_fallback({"timeout", Type::duration, Required::no,
                          "with follow = true, the time limit for streaming the logs; also limits "
                          "the wait for the container to start"},
                         "10m")}),
      .returns = table_with({{"lines", "string[]", "at most the last 1000 lines"},
                             {"ended", "string",
                              "why reading stopped: \"end\" (of the log), \"line\" (until_line "
                              "matched) or \"timeout\""}}),
      .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_not_ready,
                             Code::kubernetes_will_not_heal, Code::kubernetes_invalid}),
      .run = logs};
}

}  // namespace runbook::kubectl
