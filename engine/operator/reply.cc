#include "engine/operator/reply.h"

#include "engine/base/json.h"

namespace runbook {
namespace {

constexpr std::string_view kInbox = "reply";  // no run has such an id

/// What put_reply() puts there.
struct SentReply {
  std::string to, text;
  Timestamp time = 0;
};

/// What cannot be read is for nobody, and so old that it is removed as unclaimed.
SentReply read_sent(const InboxMessage& message) {
  try {
    const Json sent = Json::parse(message.payload);
    return {.to = sent.at("to").get<std::string>(),
            .text = sent.at("reply").get<std::string>(),
            .time = sent.at("time").get<Timestamp>()};
  } catch (const Json::exception&) {
    return {};
  }
}

}  // namespace

std::string reply_text(const std::string& sentence) {
  return dump_json({{"ok", true}, {"sentence", sentence}});
}

std::string reply_text(const Error& error) {
  return dump_json({{"error", error.to_json()}});
}

std::string read_reply(const std::string& text) {
  const Json reply = parse_json(text, "a reply");
  if (reply.is_object() && reply.contains("error")) {
    throw Error::from_json(reply["error"]);
  }
  if (!reply.is_object() || !reply.contains("sentence") || !reply["sentence"].is_string()) {
    throw Error(Code::journal_corrupt,
                "malformed reply in the inbox: it contains neither a message nor an error");
  }
  return reply["sentence"].get<std::string>();
}

void put_reply(Store& store, const std::string& to, const std::string& text, Timestamp now) {
  store.put_message(kInbox, dump_json({{"to", to}, {"time", now}, {"reply", text}}));
}

std::optional<std::string> take_reply(Store& store, const std::string& to) {
  for (const InboxMessage& message : store.list_messages(kInbox)) {
    SentReply sent = read_sent(message);
    if (sent.to == to) {
      store.remove_message(message.id);
      return std::move(sent.text);
    }
  }
  return std::nullopt;
}

void remove_unclaimed_replies(Store& store, Timestamp now) {
  const Timestamp before = now - std::chrono::milliseconds(kUnclaimed).count();
  for (const InboxMessage& message : store.list_messages(kInbox)) {
    if (read_sent(message).time < before) {
      store.remove_message(message.id);
    }
  }
}

}  // namespace runbook
