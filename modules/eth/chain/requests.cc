#include "modules/eth/chain/requests.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "engine/base/id.h"
#include "engine/io/rpc/jsonrpc_methods.h"
#include "engine/io/rpc/node_answer.h"

namespace runbook::eth {

namespace {

constexpr std::size_t kMostInBatch = 100;
constexpr std::size_t kMostBatches = 4;
constexpr std::chrono::milliseconds kLate{1'000};  ///< then others need not wait for it
constexpr std::chrono::milliseconds kFirstRetry{200};
constexpr std::chrono::milliseconds kLongestRetry{5'000};
/// A node that never answered is more likely misnamed than on its way.
constexpr std::chrono::milliseconds kFirstContact{5'000};
constexpr int kServerError = 500;

/// Half of it by chance, so that many do not come back at once.
std::chrono::milliseconds some_of(std::chrono::milliseconds pause) {
  return std::chrono::milliseconds(
      static_cast<std::int64_t>(static_cast<double>(pause.count()) * (0.5 + 0.5 * random_unit())));
}

/// Of an error's detail, or an answer's error, in which a node may write what it likes; 0 if there
/// is no such number.
int number_in(const Json& error, const char* name) {
  const Json number = error.is_object() ? error.value(name, Json()) : Json();
  return number.is_number_integer() ? number.get<int>() : 0;
}

bool is_transient(const Error& error) {
  return error.transient || number_in(error.detail, "status") >= kServerError;
}

/// What the server asks to wait.
std::chrono::seconds retry_after(const Json& error) {
  return std::chrono::seconds(number_in(error, "retry_after"));
}

/// Logs of several blocks: whoever asks for them then asks for fewer.
bool can_ask_for_less(const JsonRpcCall& call) {
  const Json filter = call.params.is_array() && !call.params.empty() ? call.params[0] : Json();
  return call.method == "eth_getLogs" && filter.is_object() &&
         filter.value("fromBlock", Json()) != filter.value("toBlock", Json());
}

/// Of a block by name, not by number: then a node that lacks it is behind the others.
bool asks_for_newest(const JsonRpcCall& call) {
  constexpr std::array<std::string_view, 4> kTags = {"latest", "pending", "safe", "finalized"};
  return call.method == "eth_getLogs" || std::ranges::any_of(call.params, [&](const Json& value) {
           return std::ranges::any_of(kTags, [&](std::string_view tag) { return value == tag; });
         });
}

/// Whether the same is asked again. `is_alone`: not with others in a batch.
bool is_postponed(const JsonRpcCall& call, const Json& error, bool is_alone) {
  if (!is_read_method(call.method)) {
    return false;  // it may have acted: the sender decides
  }
  switch (read_answer(error)) {
    case ReadAnswer::later:
      return true;
    case ReadAnswer::unclear:
      return !can_ask_for_less(call);
    case ReadAnswer::too_much:
      return !is_alone && !can_ask_for_less(call);
    case ReadAnswer::behind:
      return asks_for_newest(call);
    case ReadAnswer::result:
    case ReadAnswer::reverted:
    case ReadAnswer::refused:
      break;
  }
  return false;
}

}  // namespace

struct NodeRequests::Waiting {
  Waiting(Loop& loop, JsonRpcCall the_call) : call(std::move(the_call)), done(loop) {}

  JsonRpcCall call;
  Latch done;
  JsonRpcAnswer answer;          ///< the last one
  std::optional<Error> failure;  ///< why there is none
  std::size_t waiters = 0;
  CancelPtr cancel = Cancel::root();  ///< requested when the last waiter has left
};

NodeRequests::NodeRequests(Loop& loop, HttpClient& http, JsonRpcEndpoint endpoint,
                           std::chrono::milliseconds patience, Order order)
    : loop_(loop),
      rpc_(http),
      endpoint_(std::move(endpoint)),
      patience_(patience),
      most_batches_(order == Order::kept ? 1 : kMostBatches),
      piece_size_(kMostInBatch) {}

Task<JsonRpcAnswer> NodeRequests::ask(std::string method, Json params, CancelPtr cancel) {
  JsonRpcCall call{std::move(method), std::move(params)};
  std::vector<JsonRpcCall> calls;
  calls.push_back(std::move(call));
  std::vector<JsonRpcAnswer> answers = co_await ask_all(std::move(calls), std::move(cancel));
  co_return std::move(answers.front());
}

Task<std::vector<JsonRpcAnswer>> NodeRequests::ask_all(std::vector<JsonRpcCall> calls,
                                                       CancelPtr cancel) {
  const std::shared_ptr<NodeRequests> self = shared_from_this();
  struct Asked {
    Batch waiting;
    ~Asked() {
      for (const std::shared_ptr<Waiting>& one : waiting) {
        if (--one->waiters == 0) {
          one->cancel->request(CancelReason::sibling);
        }
      }
    }
  } asked;
  for (JsonRpcCall& call : calls) {
    asked.waiting.push_back(enqueue(std::move(call)));
  }
  std::vector<JsonRpcAnswer> answers;
  for (const std::shared_ptr<Waiting>& one : asked.waiting) {
    co_await one->done.wait(cancel);
    if (one->failure) {
      throw *one->failure;
    }
    answers.push_back(one->waiters == 1 ? std::move(one->answer) : one->answer);
  }
  co_return answers;
}

std::shared_ptr<NodeRequests::Waiting> NodeRequests::enqueue(JsonRpcCall call) {
  std::shared_ptr<Waiting>& queued = queued_[call.method + dump_json(call.params)];
  if (queued != nullptr) {
    ++queued->waiters;
    return queued;
  }
  queued = std::make_shared<Waiting>(loop_, std::move(call));
  queued->waiters = 1;
  queue_.push_back(queued);
  if (!sending_ && in_flight_ < most_batches_) {
    sending_ = true;
    loop_.spawn(send_queued());
  }
  return queue_.back();
}

// Whatever else is ready runs first, and may ask too.
Task<void> NodeRequests::send_queued() {
  const std::shared_ptr<NodeRequests> self = shared_from_this();
  co_await loop_.sleep(std::chrono::milliseconds(0), nullptr);
  sending_ = false;
  queued_.clear();
  while (!queue_.empty() && in_flight_ < most_batches_) {
    ++in_flight_;
    loop_.spawn(send_batch(take_piece(queue_)));
  }
}

NodeRequests::Batch NodeRequests::take_piece(Batch& batch) const {
  const auto size = std::min<std::size_t>(piece_size_.size(), batch.size());
  const auto end = batch.begin() + static_cast<std::ptrdiff_t>(size);
  Batch piece(std::make_move_iterator(batch.begin()), std::make_move_iterator(end));
  batch.erase(batch.begin(), end);
  return piece;
}

Task<void> NodeRequests::send_batch(Batch batch) {
  const std::shared_ptr<NodeRequests> self = shared_from_this();
  const auto is_over = std::make_shared<bool>(false);
  if (most_batches_ == 1) {
    loop_.spawn(end_batch_when_late(is_over));
  }
  const CancelPtr node = Cancel::root();
  std::vector<Cancel::Registration> leaving;
  const auto all = std::make_shared<const Batch>(batch);
  for (const std::shared_ptr<Waiting>& waiting : batch) {
    leaving.push_back(waiting->cancel->on_change([node, all] {
      if (std::ranges::all_of(*all, [](const auto& one) { return one->waiters == 0; })) {
        node->request(CancelReason::sibling);
      }
    }));
  }
  try {
    co_await repeat(std::move(batch), node);
  } catch (const Cancelled&) {
    // nobody waits any more
  }
  if (!std::exchange(*is_over, true)) {
    end_batch();
  }
}

Task<void> NodeRequests::end_batch_when_late(std::shared_ptr<bool> is_over) {
  const std::shared_ptr<NodeRequests> self = shared_from_this();
  co_await loop_.sleep(kLate, nullptr);
  if (!std::exchange(*is_over, true)) {
    end_batch();
  }
}

void NodeRequests::end_batch() {
  --in_flight_;
  if (!queue_.empty() && !sending_) {
    sending_ = true;
    loop_.spawn(send_queued());
  }
}

Task<void> NodeRequests::repeat(Batch batch, CancelPtr cancel) {
  const auto since = loop_.clock().steady();
  std::chrono::milliseconds pause = kFirstRetry;
  while (!batch.empty()) {
    Batch piece = take_piece(batch);
    const Attempt attempt = co_await try_piece(std::move(piece), cancel);
    batch.insert(batch.end(), attempt.left.begin(), attempt.left.end());
    if (attempt.left.empty()) {
      pause = kFirstRetry;
      continue;
    }
    const Waiting& last = *attempt.left.front();
    const bool is_absent =
        last.failure && last.failure->code == Code::http_connection && !has_answered_;
    const auto rest = std::chrono::duration_cast<std::chrono::milliseconds>(
        (is_absent ? std::min(patience_, kFirstContact) : patience_) -
        (loop_.clock().steady() - since));
    if (rest.count() <= 0 || attempt.retry_after > rest) {
      give_up(batch, last.failure, last.answer);
      co_return;
    }
    if (!attempt.at_once) {
      const std::chrono::milliseconds wait =
          std::max<std::chrono::milliseconds>(some_of(pause), attempt.retry_after);
      co_await loop_.sleep(std::min(wait, rest), cancel);
      pause = std::min(pause * 2, kLongestRetry);
    }
  }
}

/// Those that were never asked fare as the last that was.
void NodeRequests::give_up(const Batch& batch, std::optional<Error> failure, JsonRpcAnswer answer) {
  for (const std::shared_ptr<Waiting>& waiting : batch) {
    if (!waiting->failure && waiting->answer.error.is_null()) {
      waiting->failure = failure;
      waiting->answer = answer;
    }
    waiting->done.open();
  }
}

Task<NodeRequests::Attempt> NodeRequests::try_piece(Batch piece, CancelPtr cancel) {
  std::vector<JsonRpcAnswer> answers;
  std::optional<Error> failure;  // a coroutine cannot wait inside a handler
  try {
    answers = co_await post(piece, std::move(cancel));
  } catch (const Error& error) {
    failure = error;
  }
  if (failure) {
    co_return after_failure(piece, *failure);
  }
  has_answered_ = true;
  piece_size_.answered(piece.size());
  Attempt attempt;
  for (std::size_t i = 0; i < piece.size(); ++i) {
    Waiting& waiting = *piece[i];
    waiting.failure.reset();
    waiting.answer = std::move(answers[i]);
    const Json& error = waiting.answer.error;
    if (!is_postponed(waiting.call, error, piece.size() == 1)) {
      waiting.done.open();
      continue;
    }
    attempt.left.push_back(piece[i]);
    attempt.retry_after = std::max(attempt.retry_after, retry_after(error));
    if (read_answer(error) == ReadAnswer::too_much) {
      piece_size_.refused(piece.size());
    }
  }
  co_return attempt;
}

/// A batch that fared badly as a whole is asked for in smaller ones, in the end one by one. What
/// acts is not sent again where it may have reached the node.
NodeRequests::Attempt NodeRequests::after_failure(const Batch& piece, const Error& failure) {
  const bool is_slow = failure.code == Code::http_timed_out;
  const bool is_alone = piece.size() == 1;
  if (!is_alone && failure.code != Code::http_connection) {
    piece_size_.refused(piece.size());
  }
  // Of a node that has answered before, it is somebody's page of maintenance. Nothing is sent that
  // acts before it has answered reads.
  const bool has_answered = has_answered_ || !is_read_method(piece.front()->call.method);
  const bool is_page = has_answered && failure.code == Code::jsonrpc_invalid;
  const bool passes = is_transient(failure) || is_page;
  Attempt attempt;
  attempt.at_once = !is_alone && (is_slow || !is_transient(failure));
  attempt.retry_after = retry_after(failure.detail);
  for (const std::shared_ptr<Waiting>& waiting : piece) {
    waiting->failure = failure;
    waiting->failure->with_transient(passes);
    const bool is_read = is_read_method(waiting->call.method);
    const bool can_repeat = is_read ? !is_slow || !can_ask_for_less(waiting->call)
                                    : attempt.at_once && failure.effect == EffectDone::none;
    if (can_repeat && (!is_alone || passes)) {
      attempt.left.push_back(waiting);
    } else {
      waiting->done.open();
    }
  }
  return attempt;
}

/// An error answer to a single call is an answer too.
Task<std::vector<JsonRpcAnswer>> NodeRequests::post(const Batch& piece, CancelPtr cancel) {
  if (piece.size() > 1) {
    std::vector<JsonRpcCall> calls;
    for (const std::shared_ptr<Waiting>& waiting : piece) {
      calls.push_back(waiting->call);
    }
    co_return co_await rpc_.batch(endpoint_, std::move(calls), std::move(cancel));
  }
  std::vector<JsonRpcAnswer> answers(1);
  try {
    answers[0].result = co_await rpc_.call(endpoint_, piece.front()->call, std::move(cancel));
  } catch (const Error& error) {
    if (error.code != Code::jsonrpc_error) {
      throw;
    }
    answers[0].error = error.detail;
    answers[0].error.erase("method");
  }
  co_return answers;
}

}  // namespace runbook::eth
