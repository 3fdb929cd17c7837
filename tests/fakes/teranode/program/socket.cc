#include "tests/fakes/teranode/program/socket.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <stdexcept>
#include <thread>
#include <utility>

namespace teranode {

namespace {

std::string name_of(const Address& address) {
  return address.host + ":" + address.port;
}

using Found = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

Found look_up(const Address& address, int flags) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  wanted.ai_flags = flags;
  wanted.ai_family =
      (flags & AI_PASSIVE) != 0 ? AF_INET : AF_UNSPEC;  // "localhost" may be ::1, too
  addrinfo* found = nullptr;
  const char* host = address.host.empty() ? nullptr : address.host.c_str();
  if (const int error = getaddrinfo(host, address.port.c_str(), &wanted, &found); error != 0) {
    throw std::runtime_error("lookup " + name_of(address) + ": " + gai_strerror(error));
  }
  return {found, freeaddrinfo};
}

void switch_on(int descriptor, int level, int option) {
  const int on = 1;
  setsockopt(descriptor, level, option, &on, sizeof on);
}

void accept_all(int listening, const std::function<void(Socket&)>& serve) {
  for (;;) {
    const int descriptor = accept4(listening, nullptr, nullptr, SOCK_CLOEXEC);
    if (descriptor < 0) {
      continue;  // the client has gone already
    }
    std::thread([descriptor, &serve] {
      Socket socket(descriptor);
      switch_on(descriptor, IPPROTO_TCP, TCP_NODELAY);
      try {
        serve(socket);
      } catch (const std::runtime_error&) {
        // The connection has ended.
      }
    }).detach();
  }
}

}  // namespace

Address address_of(std::string_view text) {
  if (const std::size_t scheme = text.find("://"); scheme != std::string_view::npos) {
    text.remove_prefix(text.find_first_not_of('/', scheme + 3));  // k8s:///host:port
  }
  text = text.substr(0, text.find_first_of("/?"));
  text.remove_prefix(text.rfind('@') + 1);  // 0 if there is no user
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) {
    return {std::string(text), ""};
  }
  return {std::string(text.substr(0, colon)), std::string(text.substr(colon + 1))};
}

Socket::Socket(Socket&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)), buffer_(std::move(other.buffer_)) {}

Socket::~Socket() {
  if (descriptor_ >= 0) {
    close(descriptor_);
  }
}

Socket Socket::to(const Address& address, std::chrono::seconds patience) {
  std::string reason;
  const Found found = look_up(address, 0);
  for (const addrinfo* one = found.get(); one != nullptr; one = one->ai_next) {
    Socket socket(::socket(one->ai_family, one->ai_socktype | SOCK_CLOEXEC, one->ai_protocol));
    const timeval limit{patience.count(), 0};
    setsockopt(socket.descriptor_, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    setsockopt(socket.descriptor_, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);  // connects, too
    if (connect(socket.descriptor_, one->ai_addr, one->ai_addrlen) == 0) {
      switch_on(socket.descriptor_, IPPROTO_TCP, TCP_NODELAY);
      return socket;
    }
    reason = std::strerror(errno);
  }
  throw std::runtime_error("dial tcp " + name_of(address) + ": " + reason);
}

std::string Socket::other_side() const {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  char host[64] = "";
  char port[16] = "";
  getpeername(descriptor_, reinterpret_cast<sockaddr*>(&address), &size);
  getnameinfo(reinterpret_cast<sockaddr*>(&address), size, host, sizeof host, port, sizeof port,
              NI_NUMERICHOST | NI_NUMERICSERV);
  return std::string(host) + ":" + port;
}

bool Socket::is_private() const {
  const std::string other = other_side();
  const int second = std::atoi(other.c_str() + other.find('.') + 1);
  return other.starts_with("127.") || other.starts_with("10.") || other.starts_with("192.168.") ||
         other.starts_with("::1") || (other.starts_with("172.") && second >= 16 && second < 32);
}

bool Socket::receive() {
  char part[16384];
  const ssize_t count = recv(descriptor_, part, sizeof part, 0);
  if (count < 0) {
    throw std::runtime_error(std::strerror(errno));
  }
  buffer_.append(part, static_cast<std::size_t>(count));
  return count > 0;
}

std::string Socket::line() {
  std::size_t end = buffer_.find('\n');
  while (end == std::string::npos) {
    if (!receive()) {
      throw std::runtime_error("EOF");
    }
    end = buffer_.find('\n');
  }
  std::string line = buffer_.substr(0, end > 0 && buffer_[end - 1] == '\r' ? end - 1 : end);
  buffer_.erase(0, end + 1);
  return line;
}

std::string Socket::bytes(std::size_t count) {
  while (buffer_.size() < count) {
    if (!receive()) {
      throw std::runtime_error("EOF");
    }
  }
  std::string bytes = buffer_.substr(0, count);
  buffer_.erase(0, count);
  return bytes;
}

std::string Socket::rest() {
  while (receive()) {
  }
  return std::exchange(buffer_, "");
}

void Socket::send(std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::send(descriptor_, text.data(), text.size(), MSG_NOSIGNAL);
    if (count < 0) {
      throw std::runtime_error(std::strerror(errno));
    }
    text.remove_prefix(static_cast<std::size_t>(count));
  }
}

void listen_at(const std::string& text, std::function<void(Socket&)> serve) {
  const Address address = address_of(text);
  const Found found = look_up(address, AI_PASSIVE);
  const int listening =
      socket(found->ai_family, found->ai_socktype | SOCK_CLOEXEC, found->ai_protocol);
  switch_on(listening, SOL_SOCKET, SO_REUSEADDR);
  if (bind(listening, found->ai_addr, found->ai_addrlen) != 0 || listen(listening, 128) != 0) {
    const std::string reason = std::strerror(errno);
    close(listening);
    throw std::runtime_error("listen tcp " + name_of(address) + ": bind: " + reason);
  }
  std::thread(accept_all, listening, std::move(serve)).detach();
}

}  // namespace teranode
