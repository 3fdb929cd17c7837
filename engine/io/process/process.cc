#include "engine/io/process/process.h"

#include <errno.h>
#include <fmt/core.h>
#include <signal.h>

#include <set>
#include <utility>
#include <variant>

#include "engine/base/error.h"
#include "engine/io/process/child.h"
#include "engine/io/process/program.h"
#include "engine/io/process/pwd_variable.h"
#include "engine/io/process/reaper.h"
#include "engine/io/process/survivors.h"
#include "engine/io/process/unstoppable.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

namespace {

using Variables = std::vector<std::pair<std::string, std::string>>;

[[noreturn]] void refuse_program(const std::string& program, const std::string& why) {
  refuse(Code::spawn_failed, fmt::format("cannot start {}: {}", program, why));
}

// What the system would silently cut off or misread.
void check_spec(const ProcessSpec& spec) {
  RB_CHECK(!spec.argv.empty());
  RB_CHECK(spec.cwd.is_absolute());
  const std::string& program = spec.argv.front();
  const auto has_nul = [](const std::string& text) { return text.find('\0') != std::string::npos; };
  for (std::size_t i = 0; i < spec.argv.size(); ++i) {
    if (has_nul(spec.argv[i])) {
      refuse_program(program, fmt::format("argument {} contains a NUL byte", i));
    }
  }
  for (const auto& [name, value] : spec.env) {
    if (name.empty() || name.find('=') != std::string::npos || has_nul(name) || has_nul(value)) {
      refuse_program(program, fmt::format("\"{}\" is not a valid environment variable", name));
    }
  }
}

/// Expires with a Processes. What waits on the loop is destroyed with that, after it.
using Life = std::weak_ptr<const std::monostate>;

/// Says that a child has the terminal, as long as it has.
class TerminalTaken {
 public:
  TerminalTaken(Life life, const std::function<void(bool)>& tell, bool interactive)
      : life_(std::move(life)), tell_(tell), told_(interactive && tell) {
    if (told_) {
      tell_(true);
    }
  }
  ~TerminalTaken() {
    if (told_ && !life_.expired()) {
      tell_(false);
    }
  }
  TerminalTaken(const TerminalTaken&) = delete;
  TerminalTaken& operator=(const TerminalTaken&) = delete;

 private:
  Life life_;
  const std::function<void(bool)>& tell_;
  bool told_;
};

}  // namespace

void ProcessResult::capture(Stream stream, std::string_view bytes, std::size_t limit) {
  std::string& text = stream == Stream::out ? out : err;
  const std::size_t space = limit - text.size();
  if (bytes.size() > space) {
    truncated = true;
    out_truncated = out_truncated || stream == Stream::out;
  }
  text.append(bytes.substr(0, space));
}

struct Processes::Impl {
  Impl(Loop& loop, Reaper* the_reaper, const Variables& base_env)
      : host(loop, the_reaper), reaper(the_reaper), base(Environment::inherited()) {
    for (const auto& [name, value] : base_env) {
      base.set(name, value);
    }
  }

  void start(Child& child, const std::function<void(int)>& on_pid) {
    const ProcessSpec& spec = child.spec();
    std::string command = WatchedCommand::of(spec).to_text();
    base.set("RUNBOOK_CALL", command);
    base.set("PWD", pwd_variable(spec.cwd));
    std::optional<Environment> own;
    if (!spec.env.empty() || !spec.unset.empty()) {
      own = base;
      for (const std::string& name : spec.unset) {
        own->unset(name);
      }
      for (const auto& [name, value] : spec.env) {
        own->set(name, value);
      }
    }
    Environment& environment = own ? *own : base;
    const std::string executable =
        locate_program(spec.argv.front(), environment.value_or("PATH", kDefaultPath));
    const std::vector<const char*> arguments = argument_pointers(spec.argv);
    LaunchPlan plan;
    plan.executable = executable.c_str();
    plan.argv = arguments.data();
    plan.envp = environment.pointers();
    plan.cwd = spec.cwd.c_str();
    child.launch(plan, std::move(command), on_pid);
  }

  void forget(const Child& child, int group, bool ended_by_itself, bool is_read) {
    if (!ended_by_itself) {
      cut_off.insert(child.spec().origin.call);
      note_interrupted_group(child.spec(), group);
    }
    if (reaper == nullptr) {
      return;
    }
    if (ended_by_itself) {
      reaper->forget(group, is_read);
    } else {
      lingering.push_back(group);
    }
    // Asked at every end of a child, long before numbers can come round again.
    std::erase_if(lingering, [this](int left) {
      const bool is_empty = kill(-left, 0) != 0 && errno == ESRCH;
      if (is_empty) {
        reaper->release(left);
      }
      return is_empty;
    });
  }

  // What the same call has left behind when it was made before must not run beside it.
  Task<void> end_earlier_attempts(const ProcessSpec& spec, CancelPtr cancel) {
    const std::string run_id(base.value_or("RUNBOOK_RUN_ID", ""));
    std::vector<WatchedCommand> commands = earlier_attempts(spec.origin.call, run_id, cut_off);
    if (commands.empty()) {
      co_return;
    }
    const ProcessSpec usual;
    Survivors survivors(std::move(commands), run_id, usual.grace, std::nullopt);
    const auto says_so = host.loop.clock().steady() + std::chrono::seconds{1};
    bool was_said = false;
    while (survivors.look()) {
      survivors.end();
      if (!was_said && spec.on_line && host.loop.clock().steady() > says_so) {
        spec.on_line(Stream::err, "waiting: " + survivors.description("an earlier attempt"));
        was_said = true;
      }
      co_await host.loop.sleep(std::chrono::milliseconds{20}, cancel);
    }
  }

  ChildHost host;
  Reaper* reaper;
  Environment base;
  std::vector<const Child*> running;
  std::vector<int> lingering;     // groups of children that were cut off, until they are empty
  std::set<std::string> cut_off;  // the names of their calls
  const std::shared_ptr<const std::monostate> life = std::make_shared<const std::monostate>();
};

Processes::Processes(Loop& loop, Reaper* reaper, Variables base_env)
    : impl_(std::make_unique<Impl>(loop, reaper, base_env)) {}

Processes::~Processes() = default;

Task<ProcessResult> Processes::run(ProcessSpec spec, CancelPtr cancel) {
  if (cancel && cancel->requested()) {
    throw Cancelled(cancel->reason());
  }
  check_spec(spec);
  if (spec.origin.is_repeated) {
    co_await impl_->end_earlier_attempts(spec, cancel);
  }
  // However this coroutine ends, the books are kept.
  struct Entry {
    Life life;
    Impl& impl;
    const Child* child;
    int pid = 0;
    bool ended_by_itself = false;
    bool is_read = false;
    ~Entry() {
      if (pid != 0 && !life.expired()) {
        std::erase(impl.running, child);
        impl.forget(*child, pid, ended_by_itself, is_read);
      }
    }
  };
  const TerminalTaken taken(impl_->life, on_terminal, spec.interactive);
  const auto child = std::make_shared<Child>(impl_->host, std::move(spec), std::move(cancel));
  Entry entry{impl_->life, *impl_, child.get()};
  impl_->start(*child, [&entry](int pid) {
    entry.pid = pid;
    entry.impl.running.push_back(entry.child);
  });
  ProcessResult result = co_await child->finish();
  entry.ended_by_itself = !result.signalled && !result.signal;
  entry.is_read = result.drained;
  co_return result;
}

std::vector<int> Processes::alive() const {
  std::vector<int> pids;
  for (const Child* child : impl_->running) {
    pids.push_back(child->pid());
  }
  return pids;
}

std::string Processes::saving() const {
  std::string text;
  for (const Child* child : impl_->running) {
    if (const std::chrono::milliseconds left = child->patience_left(); left.count() > 0) {
      text +=
          fmt::format("{}{} (pid {}) has until {} to save its work", text.empty() ? "" : "; ",
                      program_name(child->spec().argv.front()), child->pid(), time_of_day(left));
    }
  }
  return text;
}

}  // namespace runbook
