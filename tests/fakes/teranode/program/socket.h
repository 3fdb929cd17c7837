#pragma once
// TCP as the stand-in needs it: blocking, a thread for each connection.

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

namespace teranode {

/// Where something listens: "localhost:8087", ":8087", or that part of a URL.
struct Address {
  std::string host;
  std::string port;
};
Address address_of(std::string_view text);

/// A connection. What fails, also the end of the connection, is a std::runtime_error.
class Socket {
 public:
  explicit Socket(int descriptor) : descriptor_(descriptor) {}
  Socket(Socket&& other) noexcept;
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  Socket& operator=(Socket&&) = delete;
  ~Socket();

  /// A connection to there. Each later read waits for `patience` at most.
  static Socket to(const Address& address, std::chrono::seconds patience = std::chrono::seconds(5));

  std::string line();                    ///< without its end, "\n" or "\r\n"
  std::string bytes(std::size_t count);  ///< exactly so many
  std::string rest();                    ///< all until the connection ends
  void send(std::string_view text);

  std::string other_side() const;  ///< "192.0.2.1:4711"
  /// Whether the other side has an address that the internet does not know.
  bool is_private() const;

 private:
  bool receive();  ///< more into `buffer_`, or false at the end

  int descriptor_;
  std::string buffer_;
};

/// Listens at ":8087" or "localhost:8087", and calls `serve` for each connection. Throws if the
/// port is taken.
void listen_at(const std::string& address, std::function<void(Socket&)> serve);

}  // namespace teranode
