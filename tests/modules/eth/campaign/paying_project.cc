#include "tests/modules/eth/campaign/paying_project.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <thread>

namespace runbook::campaign {

namespace {

/// The witness looks at a block a moment after it was mined.
bool is_soon_mined(const Witness& witness, const Payment& payment) {
  for (int look = 0; look < 40 && witness.mined_for(payment.receiver).empty(); ++look) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return !witness.mined_for(payment.receiver).empty();
}

constexpr std::chrono::seconds kLongest{120};  ///< a session that takes longer hangs

constexpr const char* kRecipe = R"lua(
local eth = require 'eth'

local function sender(name)
  local key, signer_url = secret(name, {{ env = name }}), '{signer}'
  return eth.chain {{
    url = '{url}',
    sender = eth.address_of(key),
    key = signer_url == '' and key or nil,
    signer = signer_url ~= '' and {{ url = signer_url, timeout = '3s' }} or nil,
    chain = name,
    confirmations = {confirmations},
    request_timeout = '3s',
    patience = '20s',
  }}
end

local senders = {{ sender 'FIRST_KEY', sender 'SECOND_KEY' }}
local payments = {{
{payments}}}

each('{group}', payments, {{ key = 'name', jobs = 8 }}, function(payment)
  return senders[payment.sender]:transfer {{ to = payment.to, value = eth.ether(payment.ether) }}
end)
)lua";

}  // namespace

Kill random_kill(std::mt19937_64& random) {
  constexpr int kSignals[] = {SIGKILL, SIGKILL, SIGKILL, SIGKILL, SIGINT, SIGTERM};
  Kill kill{.signal = kSignals[random() % std::size(kSignals)]};
  if (random() % 4 != 0) {
    kill.requests = 1 + static_cast<int>(random() % 100);
  } else {
    kill.time = std::chrono::milliseconds(random() % 4000);
  }
  return kill;
}

std::string path_of(const Json& status, const Payment& payment) {
  std::string path;
  if (status.is_object()) {
    for (const Json& step : status.at("steps")) {
      const auto found = step.at("path").get<std::string>();
      if (found.ends_with("/" + payment.name) && step.at("state") != "pending") {
        path = found;
        if (step.at("state") == "ok") {
          return path;
        }
      }
    }
  }
  return path;
}

std::string state_of(const Json& status, const Payment& payment) {
  const std::string path = path_of(status, payment);
  if (!path.empty()) {
    for (const Json& step : status.at("steps")) {
      if (step.at("path") == path) {
        return step.at("state").get<std::string>();
      }
    }
  }
  return {};
}

std::string open_path_of(const Json& status, const Payment& payment) {
  if (status.is_object()) {
    for (const Json& call : status.at("open")) {
      const auto path = call.at("step").get<std::string>();
      if (path.ends_with("/" + payment.name)) {
        return path;
      }
    }
  }
  return {};
}

bool is_open(const Json& status, const Payment& payment) {
  return !open_path_of(status, payment).empty();
}

PayingProject::PayingProject(std::string name, Gateway& gateway, const Witness& witness,
                             Story& story, std::vector<std::string> keys,
                             std::uint64_t confirmations)
    : name_(std::move(name)),
      gateway_(gateway),
      witness_(witness),
      story_(story),
      confirmations_(confirmations),
      environment_{{"FIRST_KEY", keys.at(0)}, {"SECOND_KEY", keys.at(1)}} {}

void PayingProject::write_recipe(const std::string& name, const std::vector<Payment>& payments,
                                 const std::string& group) const {
  std::string rows;
  for (const Payment& payment : payments) {
    rows +=
        fmt::format("  {{ name = '{}', sender = {}, to = '{}', ether = '{}' }},\n", payment.name,
                    payment.sender + 1, payment.receiver, payment.value.text_in(18));
  }
  folder_.write(name + ".lua", fmt::format(kRecipe, fmt::arg("url", gateway_.url()),
                                           fmt::arg("signer", signer_url_),
                                           fmt::arg("confirmations", confirmations_),
                                           fmt::arg("payments", rows), fmt::arg("group", group)));
}

int PayingProject::run_with_pause(const std::string& name, const std::function<void()>& meanwhile) {
  const std::string file = name + ".lua";
  std::filesystem::remove(folder_.path() / "paused");
  std::filesystem::remove(folder_.path() / "continue");
  folder_.write(file, folder_.read(file) + R"lua(
local fs = require 'fs'
step('pause', function() fs.write('paused', 'yes') end)
wait_until('continue', { timeout = '1m', every = '50ms' }, function() return fs.exists 'continue' end)
)lua");
  std::thread other([this, &meanwhile] {
    if (test::eventually([this] { return folder_.read("paused") == "yes"; })) {
      meanwhile();
    }
    folder_.write("continue", "");
  });
  const int exit = type({"run", file});
  other.join();
  return exit;
}

int PayingProject::wait(int pid, const std::optional<Kill>& kill, const std::string& command) {
  const auto begun = std::chrono::steady_clock::now();
  bool is_killed = false;
  const auto end = [&](int signal) {
    is_killed = true;
    ::kill(pid, signal);
  };
  if (kill && kill->requests > 0) {
    gateway_.after(kill->requests, [pid, signal = kill->signal] { ::kill(pid, signal); });
  }
  int status = 0;
  while (waitpid(pid, &status, WNOHANG) == 0) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    const auto now = std::chrono::steady_clock::now();
    if (!is_killed && kill && kill->requests == 0 && now - begun > kill->time) {
      end(kill->signal);
    } else if (now - begun > kLongest) {
      story_.complain("a command does not end", command);
      end(SIGKILL);
    }
  }
  if (kill && kill->requests > 0) {
    gateway_.forget_after();
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int PayingProject::type(const std::vector<std::string>& arguments,
                        const std::optional<Kill>& kill) {
  const std::string command = fmt::format("runbook {}", fmt::join(arguments, " "));
  story_.tell(fmt::format("{} types: {}", name_, command));
  const std::size_t before = folder_.read("background.out").size();
  const int exit =
      wait(test::start_runbook(arguments, folder_.path(), environment_), kill, command);
  ++exits_[exit];
  const std::string printed = folder_.read("background.out").substr(before);
  said_ += printed;
  story_.quote(fmt::format("{}: {} ended with {}", name_, command, exit), printed);
  constexpr int kChoice = 12;  // a person says whether to do it again
  const bool says_way_on =
      printed.find("--rerun") != std::string::npos || printed.find("--same") != std::string::npos;
  const std::set<int> known = {0, 1, 11, 128 + SIGINT, 128 + SIGTERM, 128 + SIGKILL};
  if (!known.contains(exit) && !(exit == kChoice && says_way_on)) {
    story_.complain(fmt::format("exit code {}", exit), command);
  }
  return exit;
}

int PayingProject::ended_by(int signal) const {
  const auto found = exits_.find(128 + signal);
  return found == exits_.end() ? 0 : found->second;
}

Json PayingProject::status(const std::string& run) const {
  std::vector<std::string> arguments = {"status", "--all", "--output", "json"};
  if (!run.empty()) {
    arguments.insert(arguments.begin() + 1, run);
  }
  const test::Ran ran = test::run_runbook(arguments, folder_.path(), environment_);
  if (ran.exit == 0) {
    return Json::parse(ran.out);
  }
  if (ran.err.find("there are no runs") == std::string::npos &&
      ran.err.find("there is no store") == std::string::npos) {
    story_.complain("status cannot be read", ran.err);
  }
  return nullptr;
}

std::vector<std::string> PayingProject::runs() const {
  const test::Ran ran =
      test::run_runbook({"runs", "--output", "json"}, folder_.path(), environment_);
  std::vector<std::string> runs;
  if (ran.exit == 0) {
    for (const Json& run : Json::parse(ran.out)) {
      runs.push_back(run.at("run").get<std::string>());
    }
  }
  return runs;
}

std::string PayingProject::pages() const {
  std::string text;
  for (const std::string& run : runs()) {
    text += test::run_runbook({"status", run, "--all"}, folder_.path(), environment_).out;
  }
  return text;
}

std::string PayingProject::record_of(const Payment& payment) const {
  std::string text;
  for (const std::string& run : runs()) {
    const Json now = status(run);
    for (const Json& step : now.at("steps")) {
      const auto path = step.at("path").get<std::string>();
      if (path.ends_with("/" + payment.name)) {
        text += test::run_runbook({"show", run, path}, folder_.path(), environment_).out + "\n";
      }
    }
  }
  return text;
}

std::string PayingProject::newest_run() const {
  const Json now = status();
  return now.is_object() ? now.at("run").get<std::string>() : "";
}

std::vector<std::string> PayingProject::way_on(const std::string& run) const {
  const Json next = status(run).at("next");
  if (!next.empty()) {
    // A payment that contradicts its skip or mark is accepted as it is.
    const auto accepting = std::find_if(next.begin(), next.end(), [](const Json& line) {
      return line.get<std::string>().find(" --reuse ") != std::string::npos;
    });
    const bool accepts = accepting != next.end();
    std::istringstream words((accepts ? *accepting : next.front()).get<std::string>());
    const std::vector<std::string> command(std::istream_iterator<std::string>(words), {});
    if (accepts ||
        std::ranges::count(command, "--rerun") + std::ranges::count(command, "--same") > 0) {
      return {command.begin() + 1, command.end()};
    }
    if (std::ranges::count(command, "not-done") > 0) {
      return {"mark", run, command.at(3), "not-done", "--reason", "the report suggests it"};
    }
  }
  return {"resume", run};
}

bool PayingProject::has_record(const Payment& payment) const {
  const std::string page = record_of(payment);
  return std::ranges::any_of(witness_.mined_for(payment.receiver), [&](const std::string& hash) {
    return page.find(hash) != std::string::npos;
  });
}

void PayingProject::check_status(const std::vector<Payment>& payments, const Wishes& wishes,
                                 int exit) const {
  const Json now = status();
  if (!now.is_object()) {
    return;
  }
  const auto state = now.at("state").get<std::string>();
  const std::string expected = exit == 0    ? "ok"
                               : exit == 1  ? "failed"
                               : exit == 11 ? "unknown"
                                            : "";
  if (!expected.empty() && state != expected && !(exit == 0 && state == "cancelled")) {
    story_.complain("exit code and status differ",
                    fmt::format("{} ended with {}, status says {}", name_, exit, state));
  }
  for (const Payment& payment : payments) {
    if (wishes.least(payment.name) != 1 || wishes.most(payment.name) != 1) {
      continue;  // it may be one payment or another
    }
    const std::string step = state_of(now, payment);
    const bool was_mined = step == "ok" ? is_soon_mined(witness_, payment)
                                        : !witness_.mined_for(payment.receiver).empty();
    if (step == "ok" && !was_mined) {
      story_.complain("status says paid, and it never was on the chain", payment.name);
    }
    if (step != "ok" && was_mined && !is_open(now, payment) && !has_record(payment)) {
      story_.complain("the chain has a payment that status does not know",
                      fmt::format("{} ({})", payment.name, step.empty() ? "not begun" : step));
    }
  }
}

}  // namespace runbook::campaign
