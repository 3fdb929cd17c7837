#pragma once
// Messages between the services of a node: through Kafka or, inside one process, through memory.

#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "tests/fakes/teranode/program/questions.h"
#include "tests/fakes/teranode/program/settings.h"

namespace teranode {

/// Each message goes to one taker.
class Topics {
 public:
  /// With "topic" and "message", puts it there. With "topic" alone, takes one: null if none comes
  /// within a second. With "names", the names of all topics.
  Json answer(const Json& question);

 private:
  std::mutex mutex_;
  std::condition_variable condition_;
  std::map<std::string, std::deque<Json>> messages_;
};

class Queue {
 public:
  explicit Queue(const Settings& settings);

  /// `topic`: the key of its name, as KAFKA_BLOCKS
  void put(const std::string& topic, const Json& message);
  Json take(const std::string& topic);
  /// Throws if no broker answers.
  void check();

 private:
  Json ask(const Json& question);

  const Settings& settings_;
  const std::string host_;  ///< "" for memory
  Topics memory_;
};

}  // namespace teranode
