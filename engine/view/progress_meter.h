#pragma once
// Turns the counts of loops and downloads into text such as "185/500 · 4 failed · about 2 min
// left".

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_observer.h"
#include "engine/view/style.h"

namespace runbook {

/// The progress of one loop or download. Rates use only the work that this object has seen.
class WorkMeter {
 public:
  void update(const ActiveWork& work, Timestamp now);
  /// Notes that a batch of `size` items starts.
  void begin_batch(std::string number, std::uint64_t size, Timestamp now);
  /// Discards the measured rate, because it includes time spent waiting for a person.
  void restart();

  /// Returns the text. Parts are shortened or dropped until it fits into `columns`, but the counts
  /// always remain. `running` is the number of the loop's items that are running.
  std::string text(std::size_t running, const Style& style,
                   std::size_t columns = std::string::npos) const;
  /// Returns the time from the first update to the last one, in milliseconds.
  Timestamp age() const { return now_ - began_; }
  bool has_counts() const { return work_.id != 0; }

 private:
  struct Sample {
    Timestamp time = 0;
    std::uint64_t done = 0;
  };
  /// Consecutive batches of one size. The last batch of the loop may be smaller.
  struct Batches {
    std::string number;  ///< of the current batch; empty if the loop has no batches
    std::uint64_t size = 0, started = 0;
    Timestamp first_began = 0, current_began = 0;
    std::uint64_t done_before_current = 0, done_after_current = 0;
  };

  bool has_batches() const;
  std::optional<double> bytes_per_second() const;
  std::optional<double> seconds_left(std::size_t running) const;
  std::optional<double> seconds_left_of_items(std::size_t running) const;
  std::optional<double> seconds_left_of_batches() const;

  ActiveWork work_;
  Timestamp began_ = 0, now_ = 0;
  Sample first_, latest_;      ///< the start of the measurement, and the last change of the count
  std::deque<Sample> recent_;  ///< of a download, one per second
  Batches batches_;
};

/// The meters of all active loops and downloads.
class ProgressMeter {
 public:
  using Meters = std::map<std::string, WorkMeter, std::less<>>;

  /// Notes the start of a batch and the answer to a question.
  void event(const Event& event);
  /// Takes the arguments of RunObserver::progress().
  void update(const std::vector<ActiveWork>& active, Timestamp now);
  /// Restarts the meters of the loops that contain `step`, or of all work if `step` is empty.
  void restart(std::string_view step = {});

  /// Returns null if no loop or download is active at this path.
  const WorkMeter* find(std::string_view path) const;
  const Meters& all() const { return meters_; }

 private:
  Meters meters_;
};

}  // namespace runbook
