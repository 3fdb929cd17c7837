#include "engine/web/http/listener.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <exception>
#include <memory>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/log.h"

namespace runbook::web {

namespace {

constexpr int kMaxConnections = 512;  // docs/web-ui.md states this limit

using ResolvedAddress = std::unique_ptr<addrinfo, void (*)(addrinfo*)>;

ResolvedAddress resolve_numeric(std::string host, const std::string& port) {
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  }
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  std::uint16_t number = 0;
  if (std::from_chars(port.data(), port.data() + port.size(), number).ec != std::errc() ||
      ::getaddrinfo(host == "localhost" ? "127.0.0.1" : host.c_str(), port.c_str(), &hints,
                    &found) != 0) {
    throw Error(Code::usage, "--listen must be a port, or an IP address and a port",
                "for example: runbook serve --listen 127.0.0.1:8080");
  }
  return {found, ::freeaddrinfo};
}

}  // namespace

bool is_loopback_host(const std::string& host) {
  in_addr address{};
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &address) == 1);
}

Listener::Listener(const std::string& address, bool allow_remote) {
  const std::size_t colon = address.rfind(':');
  const bool has_host = colon != std::string::npos;
  const std::string host = has_host && colon > 0 ? address.substr(0, colon) : "127.0.0.1";
  const ResolvedAddress local =
      resolve_numeric(host, has_host ? address.substr(colon + 1) : address);
  if (!allow_remote && !is_loopback_host(host)) {
    throw Error(
        Code::cannot_listen,
        fmt::format("{} is not a loopback address, so it needs an authenticating proxy", host),
        "for yourself, forward the port: ssh -L 7420:127.0.0.1:7420 HOST\n"
        "for a team, set up a reverse proxy and pass --proxy-secret-file");
  }
  socket_ = FileDescriptor(::socket(local->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int fd = socket_.get();
  const int on = 1;
  std::array<char, NI_MAXSERV> port{};
  if (fd < 0 || ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
      ::bind(fd, local->ai_addr, local->ai_addrlen) != 0 || ::listen(fd, SOMAXCONN) != 0 ||
      ::getsockname(fd, local->ai_addr, &local->ai_addrlen) != 0 ||
      ::getnameinfo(local->ai_addr, local->ai_addrlen, nullptr, 0, port.data(), port.size(),
                    NI_NUMERICSERV) != 0) {
    throw Error(Code::cannot_listen,
                fmt::format("cannot listen on {}: {}", address, std::strerror(errno)),
                "choose another address, or any free port: runbook serve --listen 0");
  }
  url_ = fmt::format("http://{}:{}/", host, port.data());
}

void Listener::start_thread(FileDescriptor client, const Handler& handler) {
  try {
    std::thread([this, &handler, socket = std::move(client)] {
      try {
        serve_connection(socket.get(), handler);
      } catch (const std::exception& error) {
        log_warning(fmt::format("a connection failed: {}", error.what()));
      }
      --connections_;
    }).detach();
    ++connections_;
  } catch (const std::system_error& error) {
    log_warning(fmt::format("cannot start a thread for a connection: {}", error.what()));
  }
}

void Listener::serve(const Handler& handler) {
  for (;;) {
    FileDescriptor client(::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!client.valid()) {  // the client has left, or descriptors are exhausted for now
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    } else if (connections_ >= kMaxConnections) {
      reject_connection(client.get());
    } else {
      start_thread(std::move(client), handler);
    }
  }
}

}  // namespace runbook::web
