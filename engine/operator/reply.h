#pragma once
// What a driver replies to whoever told the run something. All replies lie in one inbox of the
// store, so that those are found whose reader has died. What takes a store throws as that does.

#include <chrono>
#include <optional>
#include <string>

#include "engine/base/error.h"
#include "engine/store/store.h"

namespace runbook {

/// A sender waits a minute: what is older than this, nobody comes for.
constexpr std::chrono::hours kUnclaimed{1};

/// Returns the text of a reply that says this sentence.
std::string reply_text(const std::string& sentence);
/// Returns the text of a reply that refuses with this error.
std::string reply_text(const Error& error);
/// Returns the sentence of a reply, or throws its error. Throws Error(journal_corrupt |
/// json_invalid) for what is no reply.
std::string read_reply(const std::string& text);

/// Lays a reply into the inbox for whoever waits for `to`: Instruction::reply_to.
void put_reply(Store& store, const std::string& to, const std::string& text, Timestamp now);
/// Takes that reply out of the inbox, and returns its text; nullopt if there is none yet.
std::optional<std::string> take_reply(Store& store, const std::string& to);
/// Removes the replies that are older than kUnclaimed.
void remove_unclaimed_replies(Store& store, Timestamp now);

}  // namespace runbook
