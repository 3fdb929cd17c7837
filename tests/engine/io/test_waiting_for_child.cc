// How the end of a child is noticed, whatever else happens to its descriptor and its exit status.
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "engine/base/error.h"
#include "tests/engine/io/process_fixture.h"
#include "tests/support/catch.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;
namespace asio = boost::asio;

namespace {

/// A pipe that can be read from.
class ReadyPipe {
 public:
  explicit ReadyPipe(Loop& loop) : read_end_(loop.context()) {
    int ends[2];
    REQUIRE(pipe(ends) == 0);
    read_end_.assign(ends[0]);
    REQUIRE(write(ends[1], "x", 1) == 1);
    ::close(ends[1]);
  }
  Task<void> wait() {
    boost::system::error_code ignored;  // closed meanwhile
    co_await read_end_.async_wait(asio::posix::stream_descriptor::wait_read,
                                  asio::redirect_error(asio::use_awaitable, ignored));
  }
  void close() { read_end_.close(); }

 private:
  asio::posix::stream_descriptor read_end_;
};

Task<void> write_later(Loop& loop, std::filesystem::path file) {
  co_await loop.sleep(std::chrono::milliseconds{20}, nullptr);
  std::ofstream(file) << "go";
}

}  // namespace

// Both pipes are ready at once. Whichever is first closes the other one, and what Asio still has to
// say of that meets the descriptor of the child, which has its place.
TEST_CASE_METHOD(ProcessFixture, "A child that waits for our loop is not waited for by it",
                 "[process]") {
  const TemporaryFolder folder;
  const std::filesystem::path file = folder.path() / "go";
  ReadyPipe one(loop);
  ReadyPipe two(loop);
  std::optional<ProcessResult> result;
  const auto run_child = [&](ReadyPipe& own, ReadyPipe& other) -> Task<void> {
    co_await own.wait();
    if (result) {
      co_return;
    }
    result.emplace();
    other.close();
    loop.spawn(write_later(loop, file));
    ProcessSpec child = shell("until [ -e " + file.string() + " ]; do sleep 0.01; done; exit 3");
    co_await run_into(std::move(child), nullptr, *result);
  };
  loop.spawn(run_child(one, two));
  loop.spawn(run_child(two, one));
  loop.run();
  CHECK(result->exit == 3);
}

TEST_CASE("A child's exit status comes back, also if our parent has left SIGCHLD ignored",
          "[process]") {
  ::signal(SIGCHLD, SIG_IGN);
  ProcessFixture fixture;
  CHECK(fixture.run(ProcessFixture::shell("exit 3")).exit == 3);
}

TEST_CASE_METHOD(ProcessFixture, "A child whose exit status somebody else has taken is an error",
                 "[process]") {
  ProcessSpec child = shell("echo $$");
  child.on_line = [](Stream, std::string_view pid) {
    ::waitpid(std::stoi(std::string(pid)), nullptr, 0);
  };
  CHECK_THROWS_AS(run(std::move(child)), Error);
}
