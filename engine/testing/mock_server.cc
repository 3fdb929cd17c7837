#include "engine/testing/mock_server.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/write.hpp>

#include "engine/base/error.h"

namespace runbook::testing {

MockAddress::MockAddress(const std::filesystem::path& state_folder)
    : folder_(::open(state_folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)) {}

std::string MockAddress::path() const {
  return fmt::format("/proc/self/fd/{}/mocks", folder_.get());
}

struct MockServer::Sockets {
  Sockets(Loop& loop, const std::filesystem::path& state_folder)
      : acceptor(loop.context()), client(loop.context()) {
    const MockAddress address(state_folder);
    try {
      acceptor.open();
      acceptor.bind(address.path());
      acceptor.listen();
    } catch (const boost::system::system_error& error) {
      throw Error(Code::file_unwritable,
                  fmt::format("cannot listen on {}/mocks: {}", state_folder.string(),
                              error.code().message()));
    }
  }

  boost::asio::local::stream_protocol::acceptor acceptor;
  boost::asio::local::stream_protocol::socket client;
};

Task<Json> MockServer::receive(Loop& loop, std::filesystem::path state_folder, CancelPtr cancel) {
  if (!sockets_) {
    sockets_ = std::make_shared<Sockets>(loop, state_folder);
  }
  const Cancel::Registration stop = cancel->on_change([sockets = sockets_] {
    boost::system::error_code already_closed;
    sockets->acceptor.close(already_closed);
    sockets->client.close(already_closed);
  });
  for (;;) {
    boost::system::error_code failed;
    auto token = boost::asio::redirect_error(boost::asio::use_awaitable, failed);
    sockets_->client.close();
    co_await sockets_->acceptor.async_accept(sockets_->client, token);
    if (cancel->requested()) {
      throw Cancelled(cancel->reason());
    }
    if (failed) {
      throw Error(Code::internal, "the mock server cannot accept a session: " + failed.message());
    }
    std::string line;
    co_await boost::asio::async_read_until(sockets_->client, boost::asio::dynamic_buffer(line),
                                           '\n', token);
    if (!failed) {  // otherwise the session was killed while it wrote
      co_return parse_json(line, "the request to the mock server");
    }
  }
}

Task<void> MockServer::respond(Json response) {
  const std::string line = response.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  boost::system::error_code killed;  // its successor asks what became of the call
  co_await boost::asio::async_write(
      sockets_->client, boost::asio::buffer(line),
      boost::asio::redirect_error(boost::asio::use_awaitable, killed));
}

}  // namespace runbook::testing
