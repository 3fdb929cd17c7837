#pragma once
// How the services of a node speak with each other: a line of JSON there, one back. The real ones
// use gRPC on these ports.

#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "tests/fakes/teranode/program/socket.h"

namespace teranode {

using Json = nlohmann::json;

/// What `answer` throws, the asker gets as an exception, too.
void serve_questions(const std::string& address, std::function<Json(const Json&)> answer);

/// Asks one service, over one connection for as long as that lasts.
class Asker {
 public:
  explicit Asker(std::string address) : address_(std::move(address)) {}
  Json ask(const Json& question);

 private:
  const std::string address_;
  std::mutex mutex_;
  std::optional<Socket> socket_;
};

}  // namespace teranode
