#include "engine/journal/damaged_run.h"

#include <utility>

#include "engine/base/error.h"
#include "engine/journal/events/valid_event.h"
#include "engine/journal/first_event.h"
#include "engine/journal/load.h"
#include "engine/journal/signed_nonce.h"

namespace runbook {
namespace {

std::optional<SignedNonce> unwanted_nonce(const OpenIntent& open) {
  CallState call;
  call.begun = open.call;
  call.step = open.step;
  call.resource = open.resource;
  call.intents.push_back(parse_json(open.intent, "the intent of an open call"));
  return signed_nonce(open.run, call, SignedNonce::State::unwanted);
}

}  // namespace

std::optional<RunState> read_intact_run_state(Store& store, std::string_view run) {
  try {
    return read_run_state(store, run);
  } catch (const Error& error) {
    if (error.code != Code::journal_corrupt && error.code != Code::run_not_found) {
      throw;
    }
    return std::nullopt;
  }
}

std::string recorded_root(Store& store, std::string_view run) {
  return std::string(string_field(read_first_event(store, run), "root"));
}

std::vector<OpenIntent> set_aside(Store& store, const RunRow& row, Timestamp now,
                                  event::CancelRequested cancel) {
  Append append{.run = row.id};
  const std::vector<Payload> payloads = {std::move(cancel),
                                         event::RunFinished{.state = RunPhase::cancelled}};
  for (const Payload& payload : payloads) {
    Event event;
    event.sequence = row.head + append.events.size() + 1;
    event.time = now;
    event.payload = payload;
    append.events.push_back(encode_valid(event));
  }
  link_events(append, row.head, row.head_hash);
  append.run_state = static_cast<int>(RunPhase::cancelled);
  append.run_exit = 0;
  std::vector<OpenIntent> open = store.open_intents("");
  std::erase_if(open, [&row](const OpenIntent& one) { return one.run != row.id; });
  for (const OpenIntent& one : open) {
    append.closed.push_back(one.call);
    if (std::optional<SignedNonce> nonce = unwanted_nonce(one)) {
      append.nonces.push_back(std::move(*nonce));
    }
  }
  store.append(append);
  return open;
}

}  // namespace runbook
