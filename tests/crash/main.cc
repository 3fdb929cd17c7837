// A composition root that dies by SIGKILL at a chosen event of its session:
//   crash_program run FOLDER RECIPE [NAME=VALUE…]
//   crash_program resume|undo|cancel FOLDER RECIPE RUN
// CRASH_POINT is before_append, after_append or after_commit, CRASH_AT the event's sequence;
// without them it lives. RUNBOOK_STATE selects the store; the default is FOLDER/.runbook.

#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/io/process/reaper.h"
#include "engine/io/process/reaper_process.h"
#include "engine/module/module.h"
#include "engine/recipe/project.h"
#include "engine/runner/runner.h"
#include "engine/service/service.h"
#include "engine/service/supervisor.h"
#include "engine/store/shared_store.h"
#include "modules/modules.h"

namespace runbook {
namespace {

JournalHooks deadly_hooks() {
  JournalHooks hooks;
  const char* point = std::getenv("CRASH_POINT");
  const char* at = std::getenv("CRASH_AT");
  if (point == nullptr || at == nullptr) {
    return hooks;
  }
  const auto die = [sequence = std::stoull(at)](Sequence now) {
    if (now == sequence) {
      ::kill(::getpid(), SIGKILL);
    }
  };
  const std::string name = point;
  (name == "before_append"  ? hooks.before_append
   : name == "after_append" ? hooks.after_append
                            : hooks.after_commit) = die;
  return hooks;
}

int run(const std::vector<std::string>& arguments) {
  const std::string& command = arguments.at(0);
  RunOptions options;
  options.root = arguments.at(1);
  options.state_folder = options.root / ".runbook";
  options.recipe = arguments.at(2);
  if (command == "run") {
    options.parameters.assign(arguments.begin() + 3, arguments.end());
  } else {
    options.run = arguments.at(3);
  }
  options.purpose = command == "undo"     ? Purpose::undo
                    : command == "cancel" ? Purpose::cancel
                                          : Purpose::run;
  make_private_directory(options.state_folder);
  const char* state = std::getenv("RUNBOOK_STATE");
  const std::unique_ptr<Store> store = open_store(
      find_project(options.root, "", state != nullptr ? state : options.state_folder.string()),
      OpenMode::create);
  SystemClock clock;
  const std::vector<Module> modules = all_modules();
  RunObserver nobody;
  const RunReport report =
      drive(clock, *store, modules, std::move(options), nobody, deadly_hooks());
  if (report.error) {
    std::fprintf(stderr, "%s\n", report.error->what());
  }
  return report.exit;
}

}  // namespace
}  // namespace runbook

int main(int argc, char* argv[]) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const std::vector<std::string> rest(arguments.begin() + (arguments.empty() ? 0 : 1),
                                      arguments.end());
  if (arguments.empty()) {
    return 2;
  }
  if (arguments[0] == "__reaper") {
    return runbook::reaper_main(rest, runbook::adopt_lease);
  }
  if (arguments[0] == "__service") {
    return runbook::supervisor_main(rest);
  }
  return runbook::run(arguments);
}
