#include "tests/fakes/teranode/program/queue.h"

#include <chrono>
#include <stdexcept>

namespace teranode {

Json Topics::answer(const Json& question) {
  std::unique_lock lock(mutex_);
  if (question.contains("names")) {
    Json names = Json::array();
    for (const auto& [name, its] : messages_) {
      names.push_back(name);
    }
    return names;
  }
  std::deque<Json>& messages = messages_[question.at("topic")];
  if (question.contains("message")) {
    messages.push_back(question["message"]);
    condition_.notify_all();
    return nullptr;
  }
  if (!condition_.wait_for(lock, std::chrono::seconds(1), [&] { return !messages.empty(); })) {
    return nullptr;
  }
  const Json message = messages.front();
  messages.pop_front();
  return message;
}

Queue::Queue(const Settings& settings)
    : settings_(settings),
      host_(settings.get("KAFKA_SCHEMA", "kafka") == "memory"
                ? ""
                : settings.get("KAFKA_HOSTS", "localhost:9092")) {}

Json Queue::ask(const Json& question) {
  return host_.empty() ? memory_.answer(question) : Asker(host_).ask(question);
}

void Queue::put(const std::string& topic, const Json& message) {
  ask({{"topic", settings_.get(topic, topic)}, {"message", message}});
}

Json Queue::take(const std::string& topic) {
  return ask({{"topic", settings_.get(topic, topic)}});
}

void Queue::check() {
  if (host_.empty()) {
    return;
  }
  // Which versions it speaks: every broker answers that.
  using namespace std::string_literals;
  Socket socket = Socket::to(address_of(host_));
  socket.send("\0\0\0\x12\0\x12\0\0\0\0\0\7\0\x08teranode"s);
  if (socket.bytes(8).substr(4) != "\0\0\0\7"s) {
    throw std::runtime_error("kafka: " + host_ + " is no broker");
  }
}

}  // namespace teranode
