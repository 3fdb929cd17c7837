#pragma once
// The steps of a run, as they follow from its events.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/container/deque.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include "engine/base/text/shared_text.h"
#include "engine/journal/events/event.h"

namespace runbook {

/// A run may have hundreds of thousands of steps, so the members are small and leave no gaps.
struct StepState {
  std::string path;
  std::uint32_t index = 0;     ///< its place in the order of first starts, from 0
  std::uint32_t attempts = 0;  ///< how many began, in all sessions
  std::uint32_t session = 0;   ///< in which session it last started
  Kind kind = Kind::step;
  State state = State::pending;
  bool handled = false;   ///< it failed, and the recipe went on: a replay raises the error
  bool marked = false;    ///< its state was set by hand after its last attempt
  bool has_undo = false;  ///< its latest attempt came with an undo function
  bool is_new = false;    ///< a person let it begin as a new one (--accept-new)
  bool is_moved = false;  ///< another step has its history now, which had begun already
  bool is_skipped_by_operator = false;  ///< if it is skipped: not by its own call of skip()
  bool corrects_result = false;  ///< if it is marked done: the mark has replaced its own result
  std::int64_t body = 0;
  SharedText site;
  RawJson value;  ///< result (ok, skipped) or error (failed, cancelled, unknown, interrupted)
  Sequence started = 0, finished = 0;  ///< events of the latest attempt
  Sequence first_started = 0;
  Timestamp started_time = 0, finished_time = 0;
  Timestamp first_started_time = 0;
  Timestamp waiting_until = 0;  ///< when the wait ends or gives up; 0: nobody knows
  SharedText waiting_for;
  std::vector<std::uint32_t>
      calls;  ///< indexes into RunState::calls, in order, forgotten ones included
};

/// The steps of a run in the order of their first start. Each is found by its path, of which there
/// is no copy. A step stays where it is in memory. One thread at a time, also to read.
class StepList {
 public:
  StepList() = default;
  ~StepList() = default;
  StepList(const StepList& other);
  StepList(StepList&&) = default;
  StepList& operator=(StepList other) noexcept;

  /// Returns null if there is no such step.
  const StepState* find(std::string_view path) const;
  StepState* find(std::string_view path);
  /// Returns the step of this path and those under it, in their order, without a scan of all steps.
  std::vector<const StepState*> under(std::string_view path) const;
  /// Adds a step and returns it. REQUIRES: there is none of this path.
  StepState& add(std::string path);
  /// Gives a step another path. REQUIRES: no step has that.
  void rename(StepState& step, std::string path);
  /// Makes room for so many steps in all.
  void reserve(std::size_t count) { by_path_.reserve(count); }

  const StepState& operator[](std::size_t index) const { return steps_[index]; }
  StepState& operator[](std::size_t index) { return steps_[index]; }
  std::size_t size() const { return steps_.size(); }
  bool empty() const { return steps_.empty(); }
  const StepState& front() const { return steps_.front(); }
  const StepState& back() const { return steps_.back(); }
  StepState& back() { return steps_.back(); }
  auto begin() const { return steps_.begin(); }
  auto end() const { return steps_.end(); }
  auto begin() { return steps_.begin(); }
  auto end() { return steps_.end(); }
  auto rbegin() const { return steps_.rbegin(); }
  auto rend() const { return steps_.rend(); }

 private:
  /// Hashes and compares steps by their paths.
  struct ByPath {
    using is_transparent = void;
    static std::string_view path(std::string_view text) { return text; }
    static std::string_view path(const StepState* step) { return step->path; }
    std::size_t operator()(const auto& key) const {
      return std::hash<std::string_view>()(path(key));
    }
    bool operator()(const auto& left, const auto& right) const { return path(left) == path(right); }
  };

  void add_to_ancestors(const StepState& step) const;

  /// In large blocks: many functions go through all steps, which std::deque would scatter.
  using Blocks = boost::container::deque_options_t<boost::container::block_size<128>>;
  boost::container::deque<StepState, void, Blocks> steps_;
  boost::unordered_flat_set<const StepState*, ByPath, ByPath> by_path_;
  mutable std::size_t latest_ = 0;  ///< index of the step that was found or added last
  /// The indexes of the steps below each path, for the first `indexed_` steps. A renamed step also
  /// keeps its former entries. Only under() needs this, and completes it.
  mutable std::unordered_map<std::string, std::vector<std::uint32_t>> descendants_;
  mutable std::size_t indexed_ = 0;
};

}  // namespace runbook
