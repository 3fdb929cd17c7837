#include "modules/eth/nonces/sender_queue.h"

#include <algorithm>

#include "engine/io/rpc/chain_resets.h"

namespace runbook::eth {

namespace {

struct SenderQueues {
  std::map<std::string, std::shared_ptr<SenderQueue>> by_sender;
};

}  // namespace

SenderQueue::Ticket::Ticket(std::shared_ptr<SenderQueue> queue)
    : queue_(std::move(queue)), turn_(queue_->loop_) {
  queue_->waiting_.push_back(this);
}

SenderQueue::Ticket::~Ticket() {
  if (!nonce_) {  // give() has removed the others
    std::erase(queue_->waiting_, this);
  }
  queue_->given_.erase(this);
  queue_->returned_.open();
  if (queue_->leader_ == this) {
    queue_->leader_ = nullptr;
  }
  queue_->wake();
}

bool SenderQueue::Ticket::may_lead() const {
  return (queue_->leader_ == nullptr || queue_->leader_ == this) && !queue_->waiting_.empty() &&
         queue_->waiting_.front() == this;
}

Task<void> SenderQueue::Ticket::wait(CancelPtr cancel) {
  if (!stopped_) {
    turn_.close();
    co_await turn_.wait(std::move(cancel));
  }
  if (stopped_) {
    throw *stopped_;
  }
}

std::size_t SenderQueue::ready() const {
  std::size_t count = 0;
  for (auto one = waiting_.begin(); one != waiting_.end() && (*one)->ready_; ++one) {
    ++count;
  }
  return count;
}

std::set<std::uint64_t> SenderQueue::given() const {
  std::set<std::uint64_t> nonces;
  for (const Ticket* one : given_) {
    nonces.insert(*one->nonce_);
  }
  return nonces;
}

void SenderQueue::give(std::uint64_t nonce, std::optional<Fees> offered) {
  Ticket* const first = waiting_.front();
  waiting_.pop_front();
  first->nonce_ = nonce;
  first->offered_ = std::move(offered);
  given_.insert(first);
  active[nonce] = Progress::given;
  pace_.given(nonce);
  first->turn_.open();
}

Task<void> SenderQueue::Ticket::wait_for_others() {
  if (queue_->leader_ != this) {
    co_return;
  }
  while (std::ranges::any_of(queue_->given_, [&](const Ticket* one) { return one != this; })) {
    queue_->returned_.close();
    co_await queue_->returned_.wait(nullptr);  // each ends by itself, or by its own call's cancel
  }
}

void SenderQueue::release(std::uint64_t nonce) {
  active.erase(nonce);
  wake_next(nonce);
  wake();
}

std::size_t SenderQueue::places(std::int64_t in_flight) const {
  const auto most = static_cast<std::size_t>(std::max<std::int64_t>(1, in_flight));
  return std::min(pace_.places(), most);
}

void SenderQueue::fall_back(std::uint64_t nonce) {
  if (active.contains(nonce)) {
    pace_.failed(nonce, active.size());
  }
}

void SenderQueue::used_up(std::uint64_t count) {
  floor = std::max(floor, count);
  while (!active.empty() && active.begin()->first < floor) {
    const std::uint64_t nonce = active.begin()->first;
    pace_.mined(nonce);
    release(nonce);
  }
}

void SenderQueue::note(std::uint64_t nonce, Progress progress) {
  const auto found = active.find(nonce);
  if (found != active.end()) {
    found->second = std::max(found->second, progress);
  }
  wake_next(nonce);
}

void SenderQueue::wake_next(std::uint64_t nonce) {
  const auto next = behind_.find(nonce + 1);
  if (next != behind_.end()) {
    const CancelPtr turn = next->second;
    behind_.erase(next);
    turn->request(CancelReason::sibling);
  }
}

bool SenderQueue::is_behind(std::uint64_t nonce) const {
  const auto before = nonce == 0 ? active.end() : active.find(nonce - 1);
  return before != active.end() && before->second != Progress::taken;
}

// The first time it is enough that the one before it is on its way.
bool SenderQueue::must_wait(std::uint64_t nonce) const {
  const auto own = active.find(nonce);
  return own != active.end() && is_behind(nonce) &&
         (keeps_order || own->second != Progress::given || active.at(nonce - 1) == Progress::given);
}

void SenderQueue::wake_behind(std::uint64_t nonce, CancelPtr turn) {
  if (turn != nullptr) {
    behind_[nonce] = std::move(turn);
  } else {
    behind_.erase(nonce);
  }
}

void SenderQueue::stop(const Error& reason) {
  for (Ticket* one : waiting_) {
    if (one != leader_) {
      one->stopped_ = reason;
      one->turn_.open();
    }
  }
}

void SenderQueue::wake() {
  if (leader_ == nullptr && !waiting_.empty()) {
    waiting_.front()->turn_.open();
  }
}

std::shared_ptr<SenderQueue> queue_of(Call& call, const std::string& sender) {
  SenderQueues& queues = call.host().of_session<SenderQueues>();
  const std::string url = call.text_or("url", "");
  const std::uint64_t resets = count_chain_resets(call.host().run_folder, url);  // frees nonces
  std::shared_ptr<SenderQueue>& queue =
      queues.by_sender[call.text_or("chain", "chain") + "\n" + url + "\n" + std::to_string(resets) +
                       "\n" + sender];
  if (queue == nullptr) {
    queue = std::make_shared<SenderQueue>(call.host().loop);
  }
  return queue;
}

}  // namespace runbook::eth
