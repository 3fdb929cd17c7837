#include "engine/testing/running_tests.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/write.hpp>

#include "engine/base/error.h"
#include "engine/io/process/process.h"
#include "engine/module/module.h"

namespace runbook::testing {

namespace asio = boost::asio;
using asio::local::stream_protocol;

struct RunningTests::Run {
  explicit Run(Loop& loop) : acceptor(loop.context()), socket(loop.context()), over(loop) {}

  stream_protocol::acceptor acceptor;
  stream_protocol::socket socket;
  std::string heard;
  int pid = 0;
  std::string last_words;  ///< on stderr
  Latch over;              ///< open once its process has ended
  Cancel::Registration killed;
};

namespace {

/// All that the run could learn from its surroundings, but for these.
std::vector<std::string> other_variables() {
  constexpr std::array<std::string_view, 5> kKept{"PATH", "LANG", "LC_ALL", "TMPDIR", "TZ"};
  std::vector<std::string> names;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text(*variable);
    const std::string_view name = text.substr(0, text.find('='));
    if (std::ranges::find(kKept, name) == kKept.end()) {
      names.emplace_back(name);
    }
  }
  return names;
}

}  // namespace

Task<int> RunningTests::start(Host& host, const Json& told,
                              std::vector<std::pair<std::string, std::string>> env,
                              CancelPtr cancel) {
  const int number = ++last_;
  const auto run = std::make_shared<Run>(host.loop);
  const std::string socket = told.at("state").get<std::string>() + "/test";
  ::unlink(socket.c_str());  // of a session before this one
  run->acceptor.open();
  run->acceptor.bind(socket);
  run->acceptor.listen();
  ProcessSpec spec;
  spec.argv = {std::filesystem::read_symlink("/proc/self/exe"), "__tested", socket};
  spec.cwd = told.at("files").get<std::string>();
  spec.env = std::move(env);
  spec.unset = other_variables();
  const auto drive = [](Processes& processes, ProcessSpec what, std::shared_ptr<Run> of,
                        CancelPtr under) -> Task<void> {
    try {
      const ProcessResult result = co_await processes.run(std::move(what), under);
      of->last_words = result.err;
    } catch (const Error& error) {
      of->last_words = error.message;
    } catch (const Cancelled&) {  // the test is over
    }
    of->acceptor.close();
    of->over.open();
  };
  host.loop.spawn(drive(host.processes, std::move(spec), run, cancel));
  boost::system::error_code gone;
  co_await run->acceptor.async_accept(run->socket, asio::redirect_error(asio::use_awaitable, gone));
  if (gone) {
    co_await run->over.wait(nullptr);
    throw Error(Code::internal, "the run under test did not start: " + run->last_words);
  }
  runs_[number] = run;
  const Json first = co_await next(number);
  if (!first.contains("pid")) {
    throw Error(Code::internal, "the run under test did not start: " + run->last_words);
  }
  run->pid = first.at("pid").get<int>();
  // Its test is over, and with it whoever would answer.
  run->killed = cancel->on_change([pid = run->pid] { ::kill(pid, SIGKILL); });
  co_await reply(number, told);
  co_return number;
}

Task<Json> RunningTests::next(int number) {
  const std::shared_ptr<Run> run = runs_.at(number);
  boost::system::error_code gone;
  const std::size_t length =
      co_await asio::async_read_until(run->socket, asio::dynamic_buffer(run->heard), '\n',
                                      asio::redirect_error(asio::use_awaitable, gone));
  if (gone) {
    co_await run->over.wait(nullptr);
    runs_.erase(number);
    co_return Json{{"kind", "died"}, {"said", run->last_words}};
  }
  Json message =
      parse_json(run->heard.substr(0, length - 1), "the message from the run under test");
  run->heard.erase(0, length);
  if (message.value("kind", "") == "ended") {
    co_await run->over.wait(nullptr);
    runs_.erase(number);
  }
  co_return message;
}

Task<void> RunningTests::reply(int number, const Json& answer) {
  const std::shared_ptr<Run> run = runs_.at(number);
  const std::string line = answer.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  boost::system::error_code gone;  // next() tells
  co_await asio::async_write(run->socket, asio::buffer(line),
                             asio::redirect_error(asio::use_awaitable, gone));
}

void RunningTests::kill(int number) {
  ::kill(runs_.at(number)->pid, SIGKILL);
}

}  // namespace runbook::testing
