#pragma once
// HTTP/1.1, one request for each connection.

#include <functional>
#include <map>
#include <string>

#include "tests/fakes/teranode/program/socket.h"

namespace teranode {

struct HttpRequest {
  std::string method;
  std::string path;                            ///< without the query
  std::map<std::string, std::string> query;    ///< not decoded
  std::map<std::string, std::string> headers;  ///< names in lower case
  std::string body;
};

struct HttpResponse {
  int status = 200;
  std::string body;
  std::string type = "application/json";
  std::string more;  ///< further headers, each with its "\r\n"
};

void serve_http(const std::string& address, std::function<HttpResponse(const HttpRequest&)> answer);
/// Answers GET /health alone.
void serve_health(const std::string& address);

/// Sends a GET request, and returns the status and the body. Throws if there is no response.
HttpResponse http_fetch(const std::string& url);
/// The body that GET brings, if the status is 200. Throws otherwise.
std::string http_get(const std::string& url);

}  // namespace teranode
