#include "engine/io/rpc/read_relay.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>

#include "engine/io/rpc/jsonrpc_methods.h"

namespace runbook {
namespace {

using Tcp = boost::asio::ip::tcp;

constexpr std::size_t kLargestRequest = std::size_t{4} << 20;
constexpr std::size_t kReadSize = 4096;
constexpr int kStatusOk = 200;
constexpr int kMethodNotFound = -32601;
constexpr int kInternalError = -32603;

/// Returns the body of a request once it is complete. Chunked bodies are not supported.
std::optional<std::string> complete_body(const std::string& request) {
  constexpr std::string_view kHeadEnd = "\r\n\r\n";
  constexpr std::string_view kLength = "\r\ncontent-length: ";
  const std::size_t head_size = request.find(kHeadEnd);
  if (head_size == std::string::npos) {
    return std::nullopt;
  }
  std::string head = request.substr(0, head_size);
  std::ranges::transform(head, head.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  std::size_t length = 0;
  if (const std::size_t at = head.find(kLength); at != std::string::npos) {
    std::from_chars(head.data() + at + kLength.size(), head.data() + head.size(), length);
  }
  const std::size_t start = head_size + kHeadEnd.size();
  if (request.size() - start < length) {
    return std::nullopt;
  }
  return request.substr(start, length);
}

HttpResponse error_response(const Json& call, int code, const std::string& message) {
  const Json id = call.is_object() ? call.value("id", Json()) : Json();
  const Json answer = {
      {"jsonrpc", "2.0"}, {"id", id}, {"error", {{"code", code}, {"message", message}}}};
  HttpResponse response;
  response.status = kStatusOk;
  response.body = answer.dump(-1, ' ', false, Json::error_handler_t::replace);
  return response;
}

Task<HttpResponse> forward_read(HttpClient& http, const JsonRpcEndpoint& node, std::string body) {
  const Json call = Json::parse(body, nullptr, /*allow_exceptions=*/false);
  if (!call.is_object() || !is_read_method(string_field(call, "method"))) {
    co_return error_response(call, kMethodNotFound, "a dry run forwards only single reads");
  }
  HttpRequest request;
  request.method = "POST";
  request.url = node.url;
  request.headers = node.headers;
  request.headers.emplace_back("Content-Type", "application/json");
  request.body = dump_json(call);  // what was checked: the original may have two "method" keys
  request.timeout = node.timeout;
  request.ca_file = node.ca_file;
  request.may_resend = true;
  try {
    co_return co_await http.send(std::move(request), nullptr);
  } catch (const Error& error) {
    co_return error_response(call, kInternalError, error.message);
  }
}

/// Answers one request. A client that disconnects gets no answer, and reports that itself.
Task<void> relay_request(HttpClient& http, JsonRpcEndpoint node, Tcp::socket socket) {
  boost::system::error_code failure;
  auto token = boost::asio::redirect_error(boost::asio::use_awaitable, failure);
  std::string request;
  std::string piece(kReadSize, '\0');
  std::optional<std::string> body;
  while (!body) {
    const std::size_t size = co_await socket.async_read_some(boost::asio::buffer(piece), token);
    if (failure || request.size() > kLargestRequest) {
      co_return;
    }
    request.append(piece, 0, size);
    body = complete_body(request);
  }
  const HttpResponse response = co_await forward_read(http, node, *body);
  const std::string text = fmt::format(
      "HTTP/1.1 {} Relayed\r\nContent-Type: application/json\r\nContent-Length: {}\r\n"
      "Connection: close\r\n\r\n{}",
      response.status, response.body.size(), response.body);
  for (std::size_t sent = 0; sent < text.size() && !failure;) {
    const std::size_t size =
        co_await socket.async_write_some(boost::asio::buffer(text) + sent, token);
    sent += size;
  }
}

/// If accepting fails, the port is closed, and the client reports a refused connection.
Task<void> accept_requests(Loop& loop, HttpClient& http, JsonRpcEndpoint node,
                           Tcp::acceptor acceptor) {
  boost::system::error_code failure;
  auto token = boost::asio::redirect_error(boost::asio::use_awaitable, failure);
  for (;;) {
    Tcp::socket socket(loop.context());
    co_await acceptor.async_accept(socket, token);
    if (failure) {
      co_return;
    }
    loop.spawn(relay_request(http, node, std::move(socket)));
  }
}

}  // namespace

std::string start_read_relay(Loop& loop, HttpClient& http, JsonRpcEndpoint node) {
  try {
    Tcp::acceptor acceptor(loop.context(), {boost::asio::ip::address_v4::loopback(), 0});
    std::string url = fmt::format("http://127.0.0.1:{}", acceptor.local_endpoint().port());
    loop.spawn(accept_requests(loop, http, std::move(node), std::move(acceptor)));
    return url;
  } catch (const boost::system::system_error& error) {
    refuse(Code::spawn_failed, fmt::format("cannot listen on 127.0.0.1: {}", error.what()));
  }
}

}  // namespace runbook
