#include "engine/testing/link.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "engine/base/error.h"

namespace runbook::testing {
namespace {

[[noreturn]] void fail_to_reach() {
  throw Error(Code::internal, "lost the connection to the test that started this run");
}

}  // namespace

Link::Link(const std::filesystem::path& socket)
    : socket_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  RB_CHECK(socket.native().size() < sizeof(address.sun_path));
  std::strcpy(address.sun_path, socket.c_str());
  if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) {
    fail_to_reach();
  }
}

void Link::say(const Json& message) {
  const std::string line = message.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  for (std::size_t sent = 0; sent < line.size();) {
    const ssize_t count =
        ::send(socket_.get(), line.data() + sent, line.size() - sent, MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) {
      fail_to_reach();
    }
    sent += static_cast<std::size_t>(std::max<ssize_t>(count, 0));
  }
}

Json Link::hear() {
  std::array<char, 65'536> buffer{};
  std::size_t end = heard_.find('\n');
  while (end == std::string::npos) {
    const ssize_t count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
    if (count == 0 || (count < 0 && errno != EINTR)) {
      fail_to_reach();
    }
    const std::size_t before = heard_.size();
    heard_.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    end = heard_.find('\n', before);
  }
  Json message = parse_json(heard_.substr(0, end), "the message from the test");
  heard_.erase(0, end + 1);
  return message;
}

}  // namespace runbook::testing
