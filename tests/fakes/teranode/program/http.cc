#include "tests/fakes/teranode/program/http.h"

#include <stdexcept>
#include <utility>

#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

void read_target(const std::string& target, HttpRequest& request) {
  const std::size_t question = target.find('?');
  request.path = target.substr(0, question);
  while (request.path.starts_with("//")) {
    request.path.erase(0, 1);
  }
  for (std::size_t at = question; at != std::string::npos;) {
    const std::size_t next = target.find('&', at + 1);
    const std::string pair = target.substr(at + 1, next - at - 1);
    const std::size_t equals = pair.find('=');
    request.query[pair.substr(0, equals)] =
        equals == std::string::npos ? "" : pair.substr(equals + 1);
    at = next;
  }
}

HttpRequest read_request(Socket& socket) {
  HttpRequest request;
  const std::string first = socket.line();
  const std::size_t space = first.find(' ');
  request.method = first.substr(0, space);
  if (space != std::string::npos) {
    read_target(first.substr(space + 1, first.rfind(' ') - space - 1), request);
  }
  for (std::string line = socket.line(); !line.empty(); line = socket.line()) {
    const std::size_t colon = line.find(':');
    const std::size_t value = line.find_first_not_of(" \t", colon + 1);
    request.headers[lower(line.substr(0, colon))] =
        value == std::string::npos ? "" : line.substr(value);
  }
  if (const auto length = request.headers.find("content-length"); length != request.headers.end()) {
    request.body = socket.bytes(std::strtoul(length->second.c_str(), nullptr, 10));
  }
  return request;
}

}  // namespace

void serve_http(const std::string& address,
                std::function<HttpResponse(const HttpRequest&)> answer) {
  listen_at(address, [answer = std::move(answer)](Socket& socket) {
    const HttpRequest request = read_request(socket);
    const HttpResponse response = answer(request);
    socket.send("HTTP/1.1 " + std::to_string(response.status) + " \r\nContent-Type: " +
                response.type + "\r\nContent-Length: " + std::to_string(response.body.size()) +
                "\r\nConnection: close\r\n" + response.more + "\r\n" +
                (request.method == "HEAD" ? "" : response.body));
  });
}

void serve_health(const std::string& address) {
  serve_http(address, [](const HttpRequest& request) {
    return request.path == "/health" ? HttpResponse{200, "OK", "text/plain"}
                                     : HttpResponse{404, R"({"message":"Not Found"})"};
  });
}

HttpResponse http_fetch(const std::string& url) {
  const Address address = address_of(url);
  const std::size_t path = url.find('/', url.find("://") + 3);
  Socket socket = Socket::to({address.host, address.port.empty() ? "80" : address.port});
  socket.send("GET " + (path == std::string::npos ? "/" : url.substr(path)) +
              " HTTP/1.1\r\nHost: " + address.host + "\r\nConnection: close\r\n\r\n");
  const std::string status = socket.line();
  while (!socket.line().empty()) {
  }
  return {std::stoi(status.substr(status.find(' '))), socket.rest()};
}

std::string http_get(const std::string& url) {
  const HttpResponse response = http_fetch(url);
  if (response.status != 200) {
    throw std::runtime_error("GET " + url + ": status " + std::to_string(response.status));
  }
  return response.body;
}

}  // namespace teranode
