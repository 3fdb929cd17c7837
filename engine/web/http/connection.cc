#include "engine/web/http/connection.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

namespace runbook::web {

namespace {

namespace http = boost::beast::http;
using Deadline = std::chrono::steady_clock::time_point;
using RequestParser = http::request_parser<http::string_body>;

// docs/web-ui.md states these limits.
constexpr std::uint32_t kHeaderBytes = 32U << 10U;
constexpr std::uint64_t kBodyBytes = 1U << 20U;
constexpr std::chrono::seconds kRequestTime{10};
constexpr std::chrono::seconds kResponseTime{120};

constexpr std::string_view kSecurityHeaders =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; "
    "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'\r\n"
    "Cache-Control: no-store\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n"
    "Referrer-Policy: same-origin\r\n"
    "X-Content-Type-Options: nosniff\r\n";

Deadline deadline_after(std::chrono::seconds time) {
  return std::chrono::steady_clock::now() + time;
}

/// Returns false once the deadline has passed.
bool wait_for_socket(int socket, short events, Deadline deadline) {
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  pollfd entry{socket, events, 0};
  return left.count() > 0 && ::poll(&entry, 1, static_cast<int>(left.count())) != 0;
}

/// Appends to the buffer. Returns false at the deadline and at the end of the input.
bool receive(int socket, std::string& buffer, Deadline deadline) {
  std::array<char, 8192> bytes{};
  while (wait_for_socket(socket, POLLIN, deadline)) {
    const ssize_t count = ::recv(socket, bytes.data(), bytes.size(), 0);
    if (count > 0) {
      buffer.append(bytes.data(), static_cast<std::size_t>(count));
      return true;
    }
    if (count == 0 || errno != EAGAIN) {
      break;
    }
  }
  return false;
}

bool send_response(int socket, const Response& response, bool keep_alive, bool with_body = true) {
  const auto reason = http::obsolete_reason(static_cast<http::status>(response.status));
  const std::string message = fmt::format(
      "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n{}{}\r\n{}",
      response.status, std::string(reason), response.type, response.body.size(),
      keep_alive ? "keep-alive" : "close", kSecurityHeaders,
      response.type == "application/octet-stream" ? "Content-Disposition: attachment\r\n" : "",
      with_body ? std::string_view(response.body) : "");
  const Deadline deadline = deadline_after(kResponseTime);
  for (std::string_view rest = message; !rest.empty();) {
    const ssize_t count = ::send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count >= 0) {
      rest.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno != EAGAIN || !wait_for_socket(socket, POLLOUT, deadline)) {
      return false;
    }
  }
  return true;
}

/// Reads one request. Returns the response that rejects it, if any.
std::optional<Response> read_request(int socket, std::string& buffer, RequestParser& parser) {
  const Deadline deadline = deadline_after(kRequestTime);
  parser.header_limit(kHeaderBytes);
  parser.body_limit(kBodyBytes);
  std::size_t header_size = 0;  // Beast's own limit applies only to the bytes of one put()
  while (!parser.is_done()) {
    const bool is_in_header = !parser.is_header_done();
    boost::beast::error_code error = http::error::need_more;
    const std::size_t used = buffer.empty() ? 0 : parser.put(boost::asio::buffer(buffer), error);
    buffer.erase(0, used);
    header_size += is_in_header ? used : 0;
    if (error == http::error::header_limit || header_size > kHeaderBytes) {
      return Response{431, "text/plain", "The request's headers exceed 32 KiB.\n"};
    }
    if (error == http::error::body_limit) {
      return Response{413, "text/plain", "The request's body exceeds 1 MiB.\n"};
    }
    if (parser.chunked()) {
      return Response{411, "text/plain", "The request needs a Content-Length.\n"};
    }
    if (error && error != http::error::need_more) {
      return Response{400, "text/plain", "The request is not valid HTTP.\n"};
    }
    if (error && !receive(socket, buffer, deadline)) {
      return Response{408, "text/plain", "The request was not complete within 10 seconds.\n"};
    }
  }
  return std::nullopt;
}

Request request_of(RequestParser::value_type& message) {
  Request request;
  request.method = std::string(message.method_string());
  request.path = std::string(message.target());
  if (const std::size_t mark = request.path.find('?'); mark != std::string::npos) {
    request.query = request.path.substr(mark + 1);
    request.path.erase(mark);
  }
  for (const auto& field : message) {
    request.headers.emplace(lower_case(std::string(field.name_string())),
                            std::string(field.value()));
  }
  request.body = std::move(message.body());
  return request;
}

/// Closing a socket with unread input resets it, and the client may then lose the response.
void discard_input(int socket) {
  ::shutdown(socket, SHUT_WR);
  const Deadline deadline = deadline_after(std::chrono::seconds(1));
  for (std::string unread; receive(socket, unread, deadline);) {
    unread.clear();
  }
}

}  // namespace

void serve_connection(int socket, const Handler& handler) {
  std::string buffer;
  while (!buffer.empty() || receive(socket, buffer, deadline_after(kRequestTime))) {
    RequestParser parser;
    if (const std::optional<Response> rejection = read_request(socket, buffer, parser)) {
      send_response(socket, *rejection, false);
      discard_input(socket);
      return;
    }
    const Request request = request_of(parser.get());
    if (!send_response(socket, handler(request), parser.keep_alive(), request.method != "HEAD") ||
        !parser.keep_alive()) {
      return;
    }
  }
}

void reject_connection(int socket) {
  send_response(socket, {503, "text/plain", "The server has too many connections.\n"}, false);
}

}  // namespace runbook::web
