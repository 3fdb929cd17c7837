#include "engine/step/waiting_steps.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/path.h"

namespace runbook {

WaitingSteps::Wait::Wait(std::shared_ptr<WaitingSteps> steps, const std::string& path,
                         CancelPtr node)
    : steps_(std::move(steps)), position_(steps_->waits_.emplace(path, std::move(node))) {}

WaitingSteps::Wait::~Wait() {
  steps_->waits_.erase(position_);
}

WaitingSteps::Timeout::Timeout(std::shared_ptr<WaitingSteps> steps, Loop& loop,
                               const std::string& path, std::chrono::milliseconds limit,
                               CancelPtr node)
    : steps_(std::move(steps)),
      position_(steps_->timeouts_.emplace(path, this)),
      loop_(loop),
      node_(std::move(node)),
      left_(limit),
      since_(loop.clock().steady()) {
  deadline_.emplace(loop_, left_, node_);
}

WaitingSteps::Timeout::~Timeout() {
  steps_->timeouts_.erase(position_);
}

void WaitingSteps::Timeout::suspend() {
  if (++suspensions_ > 1 || passed()) {
    return;
  }
  const auto used = loop_.clock().steady() - since_;
  left_ -= std::min(left_, std::chrono::duration_cast<std::chrono::milliseconds>(used));
  deadline_.reset();
}

void WaitingSteps::Timeout::resume() {
  if (--suspensions_ > 0 || passed()) {
    return;
  }
  since_ = loop_.clock().steady();
  deadline_.emplace(loop_, left_, node_);
}

WaitingSteps::Pause::Pause(const WaitingSteps& steps, const std::string& path) {
  for (const auto& [step, timeout] : steps.timeouts_) {
    if (is_under(path, step)) {
      timeout->suspend();
      suspended_.push_back(timeout);
    }
  }
}

void WaitingSteps::Pause::end() {
  for (Timeout* timeout : std::exchange(suspended_, {})) {
    timeout->resume();
  }
}

void WaitingSteps::wake(const std::string& path) {
  std::vector<CancelPtr> nodes;  // a request resumes nobody at once, but it calls callbacks
  for (auto [wait, end] = waits_.equal_range(path); wait != end; ++wait) {
    nodes.push_back(wait->second);
  }
  for (const CancelPtr& node : nodes) {
    node->request(CancelReason::stop);
  }
}

}  // namespace runbook
