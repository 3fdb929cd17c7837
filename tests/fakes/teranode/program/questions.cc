#include "tests/fakes/teranode/program/questions.h"

#include <stdexcept>

namespace teranode {

void serve_questions(const std::string& address, std::function<Json(const Json&)> answer) {
  listen_at(address, [answer = std::move(answer)](Socket& socket) {
    for (;;) {
      const Json question = Json::parse(socket.line(), nullptr, false);
      if (!question.is_object()) {
        return;  // a client of gRPC
      }
      Json reply;
      try {
        reply["result"] = answer(question);
      } catch (const std::exception& error) {
        reply["error"] = error.what();
      }
      socket.send(reply.dump() + "\n");
    }
  });
}

Json Asker::ask(const Json& question) {
  const std::lock_guard lock(mutex_);
  Json reply;
  for (bool is_new = false; reply.is_null();) {
    try {
      if (!socket_) {
        is_new = true;
        socket_.emplace(Socket::to(address_of(address_), std::chrono::seconds(30)));
      }
      socket_->send(question.dump() + "\n");
      reply = Json::parse(socket_->line());
    } catch (const std::runtime_error&) {
      socket_.reset();
      if (is_new) {
        throw;
      }
    }
  }
  if (reply.contains("error")) {
    throw std::runtime_error(reply["error"].get<std::string>());
  }
  return reply["result"];
}

}  // namespace teranode
