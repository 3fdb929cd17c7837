// runbook test [FILE…]: recipes are run as their tests say, killed with --crash, and compared
// with their plans with --plan.

#include <fmt/format.h>
#include <stdlib.h>

#include <algorithm>
#include <filesystem>
#include <thread>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/path.h"
#include "engine/cli/commands/test_selection.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/module/module.h"
#include "engine/recipe/configuration.h"
#include "engine/runner/runner.h"
#include "engine/store/memory_store.h"
#include "engine/testing/answered_primitives.h"
#include "engine/testing/left_services.h"
#include "engine/testing/test_module.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

/// How long --crash takes.
constexpr std::chrono::milliseconds kCrashTests{60'000};
constexpr std::string_view kTests = "tests";  // the step that all tests are items of

/// Prints each test as it ends, and counts.
class TestReporter {
 public:
  explicit TestReporter(Context& context)
      : context_(context),
        is_json_(output_format(context.arguments, false) == OutputFormat::json) {}

  void begin_file(std::string name) { file_ = std::move(name); }

  void event(const Event& event, const RunState& state) {
    const auto* finished = std::get_if<event::StepFinished>(&event.payload);
    if (finished == nullptr || parent_path(event.step) != kTests) {
      return;
    }
    const StepState* step = state.find_step(event.step);
    const Json value = finished->value.parse();
    const bool is_skipped = finished->state == State::skipped;
    const bool has_ended_well = has_result(finished->state);
    const bool is_untried = has_ended_well && value.is_object() && value.value("untried", false);
    const bool is_ok = has_ended_well && !is_untried;
    ++(is_skipped ? skipped_ : is_untried ? untried_ : is_ok ? passed_ : failed_);
    const Timestamp ms = event.time - step->started_time;
    const std::string name(last_segment(event.step));
    if (is_json_) {
      context_.out.write(json_line({{"file", file_},
                                    {"test", name},
                                    {"ok", is_ok},
                                    {"ms", ms},
                                    {has_ended_well ? "result" : "error", value}}));
    } else {
      context_.out.write(fmt::format("{} {}: {} ({})\n{}",
                                     is_skipped   ? "skipped"
                                     : is_untried ? "untried"
                                     : is_ok      ? "ok     "
                                                  : "FAILED ",
                                     file_, name, format_duration(std::chrono::milliseconds(ms)),
                                     has_ended_well ? result_lines(value) : message_lines(value)));
    }
  }

  /// The file itself is at fault.
  void fail(const Error& error) {
    ++failed_;
    context_.err.write(error_lines(error, context_.state_option));
  }

  bool has_results() const { return passed_ + failed_ + skipped_ + untried_ > 0; }

  int end() {
    if (untried_ > 0) {
      context_.err.write(
          "hint: use --timeout 10m to give --crash more time. Alternatively, use --cuts 3 to test "
          "only 3 crash points per test, with no time limit\n");
    }
    if (!is_json_) {
      context_.out.write(
          fmt::format("{} passed, {} failed, {} skipped{}\n", passed_, failed_, skipped_,
                      untried_ == 0 ? std::string() : fmt::format(", {} not tried", untried_)));
    }
    return failed_ > 0 ? 1 : untried_ > 0 ? code_info(Code::timed_out).exit : 0;
  }

 private:
  static std::string message_lines(const Json& error) {
    return indented_lines(Error::from_json(error).message);
  }

  static std::string indented_lines(std::string text) {
    std::string lines;
    while (!text.empty()) {
      const std::size_t end = std::min(text.find('\n'), text.size());
      lines += fmt::format("       {}\n", text.substr(0, end));
      text.erase(0, end + 1);
    }
    return lines;
  }

  /// Returns what --crash or --plan reports about a test that passed.
  static std::string result_lines(const Json& result) {
    if (!result.is_object()) {
      return "";
    }
    const bool is_of_crashes = result.contains("cuts") || result.contains("untried");
    std::string text = result.contains("plans") ? plan_lines(result)
                       : is_of_crashes          ? crash_lines(result)
                                                : "";
    for (const std::string& line : result.value("findings", std::vector<std::string>())) {
      text += fmt::format("       {}\n", line);
    }
    for (const std::string& note : result.value("notes", std::vector<std::string>())) {
      text += indented_lines("note: " + note);
    }
    return text;
  }

  static std::string plan_lines(const Json& result) {
    return fmt::format(
        "       plans: {}; certain calls confirmed: {}; side effects listed: {} of {}\n",
        result.value("plans", 0), result.value("confirmed", 0), result.value("listed", 0),
        result.value("effects", 0));
  }

  static std::string crash_lines(const Json& result) {
    if (result.value("untried", false)) {
      return "       no crash point was tested: the time limit was reached\n";
    }
    const int tried = result.value("tried", 0);
    const int cuts = result.value("cuts", 0);
    std::string text = fmt::format("       killed at {} of {} crash points{}\n", tried, cuts,
                                   tried < cuts ? "; to test all of them, use --cuts all" : "");
    std::vector<std::string> ignored = result.value("ignored", std::vector<std::string>());
    constexpr std::size_t kShown = 5;
    if (ignored.size() > kShown) {
      const std::size_t more = ignored.size() - kShown;
      ignored.resize(kShown);
      ignored.push_back(fmt::format("and {} more", more));
    }
    if (!ignored.empty()) {
      text +=
          fmt::format("       not compared (varies between runs): {}\n", fmt::join(ignored, ", "));
    }
    return text;
  }

  Context& context_;
  bool is_json_;
  std::string file_;
  int passed_ = 0, failed_ = 0, skipped_ = 0;
  int untried_ = 0;  ///< by --crash, for want of time
};

/// Hears of the session that runs one test file.
class FileObserver final : public RunObserver {
 public:
  FileObserver(Context& context, TestReporter& reporter) : context_(context), reporter_(reporter) {}
  void notice(const Sentence& sentence) override {
    context_.err.write(sentence_text(sentence) + "\n");
  }
  void event(const Event& event, const RunState& state) override { reporter_.event(event, state); }

 private:
  Context& context_;
  TestReporter& reporter_;
};

int number_of(const Arguments& arguments, const char* name, int otherwise) {
  if (!arguments.has(name)) {
    return otherwise;
  }
  const std::string& text = arguments.text(name);
  if (text.empty() || text.size() > 9 ||
      text.find_first_not_of("0123456789") != std::string::npos) {
    refuse(Code::usage,
           fmt::format("--{} must be an integer of at most nine digits, not \"{}\"", name, text));
  }
  return std::stoi(text);
}

/// What the Lua of the tests is told (stdlib/test).
Json settings_of(Context& context, const Project& project, const std::vector<Module>& modules) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("plan") && (arguments.has("crash") || arguments.has("record"))) {
    refuse(Code::usage, "--plan cannot be used with --crash or --record", "run them separately");
  }
  const Timestamp now = context.clock.now();
  const int cores = static_cast<int>(std::max(std::thread::hardware_concurrency(), 1U));
  Json settings{{"root", project.root.string()},
                {"at", now},
                {"jobs", number_of(arguments, "jobs", cores)},
                {"seed", number_of(arguments, "seed", 1)},
                {"crash", arguments.has("crash")},
                {"plan", arguments.has("plan")},
                {"record", arguments.has("record")},
                {"primitives", testing::answered_primitives(project, modules)}};
  if (arguments.has("filter")) {
    settings["filter"] = arguments.text("filter");
  }
  if (arguments.has("cut")) {
    settings["cut"] = number_of(arguments, "cut", 0);
  }
  if (arguments.has("cuts")) {
    const bool all = arguments.text("cuts") == "all";
    settings["cuts"] = all ? Json("all") : Json(number_of(arguments, "cuts", 0));
    if (settings["cuts"] == 0) {
      refuse(Code::usage, "--cuts must be a positive integer or \"all\"");
    }
  }
  const bool says_where = arguments.has("cuts") || arguments.has("cut");
  if (arguments.has("timeout") || !says_where) {
    const std::chrono::milliseconds time =
        arguments.has("timeout") ? parse_duration(arguments.text("timeout")) : kCrashTests;
    constexpr int kBegins = 5, kParts = 6;  // what has begun by then ends in time
    settings["ends"] = static_cast<double>(now + time.count() * kBegins / kParts) / 1000;
  }
  return settings;
}

/// Returns it as Lua reads it. Throws Error(encoding_invalid) if a path in it is no UTF-8 text.
std::string told_text(const Json& told) {
  try {
    return dump_json(told);
  } catch (const Error& error) {
    refuse(Code::encoding_invalid, "invalid test path: " + error.message,
           "rename the file or directory");
  }
}

/// Of the tests themselves.
void end_services(Clock& clock, const fs::path& state_folder) {
  Loop loop(clock);
  loop.spawn(testing::end_services(loop, state_folder));
  loop.run();
}

int test(Context& context) {
  const Project project = project_of(context.arguments);
  const TemporaryDirectory folder("runbook");  // a short name, since it holds sockets
  std::vector<Module> modules = context.modules.all();
  const Json settings = settings_of(context, project, modules);
  modules.push_back(test_module());
  TestReporter reporter(context);
  const std::vector<TestFile> files = chosen_test_files(context, project, folder.path());
  int number = 0;
  for (const TestFile& file : files) {
    const std::unique_ptr<Store> store = make_memory_store();
    RunOptions options;
    options.root = project.root;
    options.recipe = file.path;
    options.state_folder = folder.path() / "session";
    options.inbox_every = std::chrono::milliseconds{0};
    Json told = settings;
    told["file"] = file.path.string();
    told["is_generated"] = file.is_generated;
    told["files_left"] = files.size() - static_cast<std::size_t>(number);
    told["folder"] = (folder.path() / std::to_string(++number)).string();
    options.epilogue = fmt::format("require('test').run_all(require('json').decode({}))",
                                   lua_string(told_text(told)));
    make_private_directory(options.state_folder);
    reporter.begin_file(file.name);
    FileObserver observer(context, reporter);
    const RunReport report = drive(context.clock, *store, modules, std::move(options), observer, {},
                                   Journal::Writer::on_loop);
    end_services(context.clock, folder.path() / "session");
    if (report.phase == RunPhase::interrupted) {
      context.err.write("Interrupted: the remaining tests did not run.\n");
      return report.exit;
    }
    const bool is_of_test = report.error && parent_path(report.error->path) == kTests;
    if (report.error && !is_of_test && report.error->code != Code::items_failed) {
      reporter.fail(*report.error);
    }
  }
  if (context.arguments.has("filter") && !reporter.has_results()) {
    refuse(Code::usage,
           fmt::format("no test name contains \"{}\"", context.arguments.text("filter")),
           "--filter is case-sensitive and is not a pattern; omit it to run all tests");
  }
  return reporter.end();
}

}  // namespace

Command test_command() {
  using enum CommandParameter::Count;
  return {
      "Everyday",
      "test",
      "run recipe tests, optionally with simulated crashes",
      {{"file", "",
        "NAME_test.lua files to run, directories that contain them, or a recipe to test without a "
        "test file; default: all tests in the project",
        many},
       {"-p,--param", "NAME=VALUE", "set a parameter when testing a recipe without a test file",
        many},
       {"-P,--params-file", "FILE",
        "read parameters from a file when testing a recipe without a test file", many},
       {"--filter", "TEXT", "run only tests whose name contains TEXT", optional},
       {"--crash", "", "kill each run at many points, resume it, and compare the results",
        optional},
       {"--cuts", "N",
        "number of crash points to try per test, or \"all\"; default: as many as fit in a minute",
        optional},
       {"--seed", "N", "seed for the random choice of crash points; default: 1", optional},
       {"--cut", "N", "test only crash point number N", optional},
       {"--timeout", "DURATION", "time limit for --crash; default: 1m, or no limit with --cuts",
        optional},
       {"--plan", "", "make a plan in place of each run, and compare it with the run", optional},
       {"--jobs", "N", "number of tests to run concurrently; default: one per CPU", optional},
       {"--record", "",
        "use the real tools for calls mocked with test.recorded(), and save the results", optional},
       kStateParameter,
       kOutputParameter},
      test};
}

}  // namespace runbook
