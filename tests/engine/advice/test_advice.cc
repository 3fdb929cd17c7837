// What the screen advises after a failure is typed as it stands, until the work is done.

#include <filesystem>
#include <set>

#include "tests/support/advice.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// With a value where the advice leaves a place for one, and a yes where it would ask.
std::string filled(std::string command, const std::string& value) {
  const bool asks = command.starts_with("runbook undo ") || command.starts_with("runbook rewind ");
  if (asks && !command.ends_with(" --yes")) {
    return command + " --yes";
  }
  const std::size_t place = command.find("=...");
  return place == std::string::npos ? command : command.replace(place, 4, "=" + value);
}

struct Mishap {
  std::string name;
  std::string recipe;      ///< r.lua; `work 'x'` is an effect that must happen once
  std::string cause;       ///< what is typed until it fails
  std::string mend = "";   ///< what is done about it outside
  std::string ledger;      ///< the effects in the end
  std::string value = "";  ///< for a question
  std::string after = "";  ///< typed after a line that only prepares the resume
};

const std::string kResume = "runbook resume r.lua";
const std::string kRun = "runbook run r.lua";
const std::string kCutOff =
    "touch hang; runbook run r.lua & until test -e begun; do sleep 0.02; done; kill -9 $!; wait; "
    "rm hang; runbook resume";

const std::vector<Mishap> kMishaps = {
    {.name = "a command fails",
     .recipe =
         "step('a', function() work 'a' end) step('b', function() check 'ready' work 'b' end)",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "the recipe has handled the failure, and fails itself",
     .recipe = "step('a', function() work 'a' end)\n"
               "if not pcall(step, 'b', function() check 'ready' work 'b' end) then\n"
               "  sleep('a moment', '1ms') fail 'no' end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "the recipe has rolled back",
     .recipe = "step('switch', function() work 'new' end)\n"
               "if not pcall(step, 'b', function() check 'ready' end) then\n"
               "  step('roll back', function() work 'old' end) fail 'no' end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "new\nold\nnew\n",
     .after = kRun},
    {.name = "the recipe has rolled back, and gives the failure on",
     .recipe = "step('switch', function() work 'new' end)\n"
               "local ok, problem = pcall(step, 'b', function() check 'ready' end)\n"
               "if not ok then step('roll back', function() work 'old' end) error(problem) end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "new\nold\nnew\n",
     .after = kRun},
    {.name = "a step in a step has failed, the recipe has rolled back, and its on_fail fails",
     .recipe =
         "on_fail(function() error 'the mail server is down' end)\n"
         "if not pcall(step, 'go live', function()\n"
         "  step('switch', function() work 'new' end) step('b', function() check 'ready' end)\n"
         "end) then step('roll back', function() work 'old' end) fail 'no' end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "new\nold\nnew\n",
     .after = kRun},
    {.name = "the recipe has rolled back what it waited for",
     .recipe = "step('switch', function() work 'new' end)\n"
               "if not pcall(wait_until, 'b', { timeout = '2s' }, function()\n"
               "  return require('fs').exists 'ready' end) then\n"
               "  step('roll back', function() work 'old' end) fail 'no' end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "new\nold\nnew\n",
     .after = kRun},
    {.name = "a release of one step was rolled back",
     .recipe = "if not pcall(step, 'release', function() work 'new' check 'ready' end) then\n"
               "  step('roll back', function() work 'old' end) fail 'no' end",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "new\nold\nnew\n",
     .after = kRun},
    {.name = "the recipe has a mistake behind a failure that it caught",
     .recipe = "step('a', function() work 'a' end) pcall(step, 'tell', function() fail 'no' end)\n"
               "step('b', function() work 'b' end)\nlocal text = nil .. 'text'",
     .cause = kRun,
     .mend = "sed -i '/nil/d' r.lua",
     .ledger = "a\nb\n"},
    {.name = "the time is over",
     .recipe = "step('a', function() work 'a' end) step('b', function()\n"
               "  process.run { 'sh', '-c', '! mkdir begun || exec sleep 600', reads = true }\n"
               "  work 'b' end)",
     .cause = kRun + " --timeout 5s",
     .mend = "mkdir -p begun",
     .ledger = "a\nb\n"},
    {.name = "somebody has stopped it",
     .recipe = "step('a', function() work 'a' end) step('b', function()\n"
               "  process.run { 'sh', '-c', '! mkdir begun || exec sleep 600', reads = "
               "true }\n"
               "  work 'b' end)",
     .cause = kRun + " & until test -e begun; do sleep 0.02; done; kill -TERM $!; wait $!",
     .mend = "true",
     .ledger = "a\nb\n"},
    {.name = "the target is another one",
     .recipe = "target('cluster', function()\n"
               "  return process.run({ 'cat', 'cluster', reads = true }).text end)\n"
               "step('a', function() work 'a' end) step('b', function() check 'ready' end)",
     .cause = "echo one > cluster; " + kRun + "; echo two > cluster; runbook resume",
     .mend = "echo one > cluster; touch ready",
     .ledger = "a\n"},
    {.name = "a finished step can be undone",
     .recipe = "step('a', { undo = function() work 'no a' end }, function() work 'a' end)\n"
               "step('b', function() check 'ready' end)",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "a\n"},
    {.name = "an item of a list fails",
     .recipe = "each('x', { 'a', 'b', 'c' }, { keep_going = true }, function(x)\n"
               "  if x == 'b' then check 'ready' end work(x) end)",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "a\nc\nb\n"},
    {.name = "a call was cut off",
     .recipe = "step('a', function() work 'a' work 'b' end)",
     .cause = kCutOff,
     .ledger = "a\nb\n",
     .after = "runbook mark @last a call-done --reason checked; " + kResume},
    {.name = "a step was marked as failed",
     .recipe =
         "step('a', function() work 'a' end) step('b', function() check 'ready' work 'b' end)",
     .cause = kRun + "; runbook mark @last b failed --reason r; runbook resume",
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "somebody has to approve",
     .recipe = "step('a', function() work 'a' end) gate 'b' step('c', function() work 'c' end)",
     .cause = kRun,
     .ledger = "a\nc\n",
     .after = kResume},
    {.name = "somebody has denied it",
     .recipe = "step('a', function() work 'a' end) gate 'b' step('c', function() work 'c' end)",
     .cause = kRun + "; runbook deny @last b; runbook resume",
     .ledger = "a\nc\n",
     .after = "runbook approve @last b; " + kResume},
    {.name = "somebody has to answer",
     .recipe = "local said = ask('a', { region = param.string {} }) "
               "step('b', function() work(said.region) end)",
     .cause = kRun,
     .ledger = "eu\n",
     .value = "eu",
     .after = kResume},
    {.name = "a finished step has another name",
     .recipe = "step('a', function() work 'a' end) step('b', function() check 'ready' end)",
     .cause = kRun + "; sed -i \"s/step('a'/step('first'/\" r.lua; runbook resume",
     .mend = "touch ready",
     .ledger = "a\n"},
    {.name = "a service has ended",
     .recipe =
         "step('a', function() work 'a' end)\n"
         "step('serve', function() require('service').start { 'sh', '-c',\n"
         "  'echo $$ > pid; echo up; exec sleep 600', name = 's', ready = { log = 'up' } } end)\n"
         "step('b', function() check 'ready' work 'b' end)\n"
         "step('stop', function() require('service').stop { name = 's' } end)",
     .cause = kRun + "; kill -9 $(cat pid); while kill -0 $(cat pid); do sleep 0.02; done; "
                     "runbook resume",
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "another run has the lock",
     .recipe =
         "step('a', function() work 'a' end) step('b', function() check 'ready' work 'b' end)",
     .cause = "sed \"s/'a'/'x'/g; s/'b'/'y'/g; 1i recipe { lock = 'l' }\" r.lua > other.lua; " +
              kRun +
              "; runbook run other.lua; sed -i \"1i recipe { lock = 'l' }\" r.lua; "
              "runbook resume r.lua",
     .mend = "touch ready",
     .ledger = "a\nx\ny\nb\n",
     .after = kResume},
    {.name = "a finally fails",
     .recipe = "finally(function() check 'ready' work 'b' end) step('a', function() work 'a' end)",
     .cause = kRun,
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "the finally of a cancelled run fails",
     .recipe = "finally(function() check 'ready' work 'b' end) "
               "step('a', function() work 'a' fail 'no' end)",
     .cause = kRun + "; runbook cancel @last",
     .mend = "touch ready",
     .ledger = "a\nb\n"},
    {.name = "an undo fails",
     .recipe =
         "step('a', { undo = function() check 'ready' work 'b' end }, function() work 'a' end)",
     .cause = kRun + "; runbook undo @last --yes",
     .mend = "touch ready",
     .ledger = "a\nb\n"},
};

}  // namespace

TEST_CASE("the first line under Next helps, and no effect happens twice", "[cli][advice]") {
  const Mishap mishap = GENERATE(from_range(kMishaps));
  INFO(mishap.name);
  const Folder folder;
  folder.write("r.lua", std::string(kWork) + mishap.recipe);
  const Ran failed = type(folder.path(), mishap.cause);
  INFO(failed.err);
  CHECK(failed.exit != 0);
  const std::vector<std::string> advice = advice_in(failed.err);
  REQUIRE_FALSE(advice.empty());

  for (const std::string& command : advice) {  // each in a project of its own
    const Folder other;
    // The reaper may still truncate its record, which makes std::filesystem::copy fail.
    REQUIRE(run_program({"cp", "-R", ".", other.path().string()}, folder.path()).exit == 0);
    const Ran typed = type(other.path(), filled(command, mishap.value));
    INFO(command << "\n" << typed.err);
    CHECK(std::set<int>{0, 1, 10, 11, 12, 143}.contains(typed.exit));
    CHECK_THAT("\n" + typed.err, !ContainsSubstring("\nerror RB"));
    if (std::filesystem::exists(other.path() / "pid")) {
      type(other.path(), "runbook cancel @last");  // with its service
    }
  }

  CHECK(type(folder.path(), mishap.mend).exit == 0);
  Ran typed = type(folder.path(), filled(advice.front(), mishap.value));
  INFO(advice.front() << "\n" << typed.err);
  if (!mishap.after.empty()) {
    typed = type(folder.path(), mishap.after);
  }
  INFO(mishap.after << "\n" << typed.err);
  CHECK(typed.exit == 0);
  CHECK(folder.read("ledger") == mishap.ledger);
}
