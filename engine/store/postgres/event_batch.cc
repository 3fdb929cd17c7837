#include "engine/store/postgres/event_batch.h"

#include <span>
#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/store/postgres/signed_transactions.h"

namespace runbook::postgres {

std::array<std::int64_t, kNumbersPerEvent> event_numbers(const StoredEvent& event) {
  return {static_cast<std::int64_t>(event.sequence),
          event.time,
          event.type,
          event.state,
          event.kind,
          event.attempt,
          event.body,
          event.link};
}

EventBatch::EventBatch(const Append& append, const StateKeys& keys) {
  auto intent = append.intent_hashes.begin();
  for (const StoredEvent& event : append.events) {
    if (intent != append.intent_hashes.end() && intent->first == event.sequence) {
      StoredEvent encrypted = event;
      encrypt_event(encrypted, intent->second, keys);
      add(encrypted);
      ++intent;
    } else {
      add(event);
    }
  }
}

void EventBatch::add(const StoredEvent& event) {
  for (const std::int64_t number : event_numbers(event)) {
    numbers.add(number);
  }
  steps.add(event.step);
  payloads.add(event.payload);
}

std::vector<StoredEvent> read_event_batch(const Result& row) {
  const std::vector<std::int64_t> numbers = row.integers(0);
  std::vector<std::string> steps = row.texts(1);
  std::vector<std::string> payloads = row.texts(2);
  if (payloads.size() != steps.size() || numbers.size() != steps.size() * kNumbersPerEvent) {
    throw Error(Code::journal_corrupt, "a row of the table runbook.event_batch is incomplete");
  }
  std::vector<StoredEvent> events(steps.size());
  for (std::size_t index = 0; index < events.size(); ++index) {
    const auto own = std::span(numbers).subspan(index * kNumbersPerEvent);
    StoredEvent& event = events[index];
    event.sequence = static_cast<Sequence>(own[0]);
    event.time = own[1];
    event.type = static_cast<int>(own[2]);
    event.state = static_cast<int>(own[3]);
    event.kind = static_cast<int>(own[4]);
    event.attempt = static_cast<std::uint32_t>(own[5]);
    event.body = own[6];
    event.link = own[7];
    event.step = std::move(steps[index]);
    event.payload = std::move(payloads[index]);
  }
  return events;
}

}  // namespace runbook::postgres
