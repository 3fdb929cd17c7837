#pragma once
// What a module speaks to over HTTP: a stand-in, or in the second tier a real server. A request can
// be waylaid, so that a run is cut off at a known moment.

#include <signal.h>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "tests/support/catch.h"
#include "tests/support/client.h"
#include "tests/support/http_server.h"
#include "tests/support/program.h"

namespace runbook::test {

using Responder = std::function<Reply(const SeenRequest&)>;

/// Of the real server at this address; `ca_file` vouches for it.
inline Responder forwarded_to(std::string address, std::string ca_file = {}) {
  return [address = std::move(address), ca_file = std::move(ca_file)](const SeenRequest& seen) {
    HttpRequest request;
    request.ca_file = ca_file;
    request.method = seen.method;
    request.url = address + seen.target;
    request.body = seen.body;
    for (const auto& [name, value] : seen.headers) {
      if (name.starts_with("x-") || name == "content-type") {
        request.headers.emplace_back(name, value);
      }
    }
    const HttpResponse answer = Client().send(std::move(request));
    Headers headers;
    for (const auto& [name, value] : answer.headers) {
      if (name.starts_with("x-") || name == "content-type") {
        headers.emplace_back(name, value);
      }
    }
    return reply(answer.status, answer.body, headers);
  };
}

class WaylaidServer {
 public:
  explicit WaylaidServer(Responder answer)
      : answer_(std::move(answer)),
        server_([this](const SeenRequest& request) { return serve(request); }) {}

  std::string address() const {
    const std::string url = server_.url("/");
    return url.substr(0, url.size() - 1);
  }
  std::vector<SeenRequest> seen() const { return server_.seen(); }

  /// Runs runbook until it is killed: at the first request of this method whose target has this
  /// part, before that is carried out or when it has been, and nobody is told.
  void cut(const std::vector<std::string>& arguments, const Folder& project,
           const Environment& environment, const std::string& method, const std::string& part,
           bool is_carried_out) {
    {
      const std::lock_guard lock(mutex_);
      method_ = method;
      part_ = part;
      is_carried_out_ = is_carried_out;
    }
    const int pid = start_runbook(arguments, project.path(), environment);
    pid_ = pid;
    const int ended = wait_for(pid);
    pid_ = 0;
    INFO(project.read("background.out"));
    CHECK(ended == 128 + SIGKILL);
  }

 private:
  Reply serve(const SeenRequest& request) {
    bool is_waylaid = false, is_carried_out = false;
    {
      const std::lock_guard lock(mutex_);
      is_waylaid = !part_.empty() && request.method == method_ &&
                   request.target.find(part_) != std::string::npos;
      is_carried_out = is_carried_out_;
      part_ = is_waylaid ? "" : part_;
    }
    if (!is_waylaid) {
      return answer_(request);
    }
    if (is_carried_out) {
      answer_(request);
    }
    while (pid_ == 0) {
      std::this_thread::yield();
    }
    ::kill(pid_, SIGKILL);
    return {.raw = {}, .close = true};
  }

  const Responder answer_;
  std::mutex mutex_;
  std::string method_, part_;
  bool is_carried_out_ = false;
  std::atomic<int> pid_ = 0;
  HttpServer server_;  ///< last: its thread uses the rest
};

}  // namespace runbook::test
