#pragma once
// Copies the logs of a Job's containers to the step's log. It polls, so that a lost connection
// neither ends the log nor repeats it.

#include <deque>
#include <map>
#include <string>

#include "engine/module/module.h"

namespace runbook::kubectl {

class JobLog {
 public:
  /// `call` must outlive this object.
  explicit JobLog(Call& call) : call_(call) {}

  /// Copies the new lines of the pod's containers. An unreadable log only causes a warning.
  Task<void> copy(Json pod);
  std::deque<std::string> last_lines(const std::string& pod, const std::string& container);

 private:
  struct Position {
    std::string second;      ///< the time of the newest line, in the precision of --since-time
    std::size_t copied = 0;  ///< the number of lines with that time
    Json ending;             ///< the container's `terminated` state when its log was last read
    std::deque<std::string> last_lines;
  };

  Task<void> copy_container(std::string pod, Json status);
  void write(const std::string& source, const std::string& line);

  Call& call_;
  std::map<std::string, Position> positions_;  ///< by "pod/container"
  std::string last_source_;
  bool has_warned_ = false;
};

}  // namespace runbook::kubectl
