#include "engine/notify/notification.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include <boost/algorithm/string/replace.hpp>

#include "engine/base/json.h"
#include "engine/base/secrets/redactor.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr std::size_t kLongestField = 500;

std::string event_words(const Notification& notification) {
  const std::string& event = notification.event;
  if (event == "waiting") {
    return notification.code == code_text(Code::run_suspended) ? "is waiting for a condition"
                                                               : "is waiting for an operator";
  }
  if (event == "unknown") {
    return notification.conflict.empty() ? "has a call with an unknown outcome"
                                         : "has stopped at " + notification.conflict;
  }
  if (event == "timed_out") {
    return "timed out";
  }
  if (event == "not_started") {
    return "could not start";
  }
  if (event == "blocked") {
    return "is blocked by an earlier run";
  }
  return event;
}

std::string summary_of(const Notification& notification) {
  std::string subject = notification.recipe.empty() ? "A run" : notification.recipe;
  if (!notification.once_for.empty()) {
    subject += fmt::format(" ({})", notification.once_for);
  }
  const std::string& place =
      notification.cluster.empty() ? notification.host : notification.cluster;
  return one_line(fmt::format("{} on {} {}", subject, place, event_words(notification)),
                  kLongestField);
}

OrderedJson text_or_null(const std::string& text) {
  return text.empty() ? OrderedJson(nullptr) : OrderedJson(text);
}

/// File names and arguments may be any bytes.
std::string document_line(const OrderedJson& document) {
  return document.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

/// Returns whether the engine or the recipe's author wrote the whole first line of the message.
bool is_own_message(Code code) {
  const int hundreds = static_cast<int>(code) / 100;
  return hundreds <= 3 || hundreds == 12 || hundreds == 20;
}

bool quotes_output(const Error& error, const Redactor& redactor, const std::string& text) {
  if (!error.detail.is_object()) {
    return false;
  }
  constexpr std::size_t kShortest = 4;  // a shorter line is in any message by chance
  const Json lines = error.detail.value("lines", Json::array());
  return std::any_of(lines.begin(), lines.end(), [&](const Json& line) {
    const std::string printed = one_line(redactor.redact(value_text(line)), kLongestField);
    return printed.size() >= kShortest && text.find(printed) != std::string::npos;
  });
}

std::string notification_json(const Notification& notification) {
  OrderedJson json;
  json["v"] = 1;
  json["id"] = notification.id;
  json["event"] = notification.event;
  json["summary"] = summary_of(notification);
  json["time"] = notification.time;
  json["host"] = notification.host;
  json["cluster"] = text_or_null(notification.cluster);
  json["directory"] = text_or_null(notification.directory);
  json["recipe"] = text_or_null(notification.recipe);
  json["profile"] = text_or_null(notification.profile);
  json["once_for"] = text_or_null(notification.once_for);
  json["limit"] = text_or_null(notification.limit);
  json["run"] = text_or_null(notification.run);
  json["state"] = text_or_null(notification.state);
  json["step"] = text_or_null(notification.step);
  json["code"] = text_or_null(notification.code);
  json["cause"] = text_or_null(notification.cause);
  json["next"] = notification.next;
  if (notification.must_choose) {
    json["must_choose"] = true;
  }
  json["url"] = text_or_null(notification.url);
  if (notification.ci) {
    json["ci"] = OrderedJson(Json(*notification.ci));
  }
  if (!notification.warnings.empty()) {
    json["warnings"] = notification.warnings;
  }
  return document_line(json);
}

std::vector<std::string> chat_lines(const Notification& notification) {
  std::vector<std::string> lines{summary_of(notification)};
  const auto add = [&lines](std::string_view label, const std::string& value) {
    if (!value.empty()) {
      lines.push_back(fmt::format("{}: {}", label, one_line(value, kLongestField)));
    }
  };
  if (!notification.run.empty()) {
    add("Run", fmt::format("{} ({})", notification.run, notification.state));
  }
  add("Profile", notification.profile);
  add("Limit", notification.limit);
  add("Step", notification.step);
  add("Cause", notification.code.empty() || notification.event == "waiting"
                   ? notification.cause
                   : fmt::format("{} ({})", notification.cause, notification.code));
  for (const std::string& warning : notification.warnings) {
    add("Warning", warning);
  }
  add("Page", notification.url);
  add("CI", notification.ci ? notification.ci->text() : "");
  add("Directory", notification.directory);
  for (std::size_t i = 0; i < notification.next.size(); ++i) {
    add(i > 0 ? "Or" : notification.must_choose ? "Choose" : "Next", notification.next[i]);
  }
  return lines;
}

std::string notification_slack(const Notification& notification) {
  std::string text = fmt::format("{}", fmt::join(chat_lines(notification), "\n"));
  boost::algorithm::replace_all(text, "&", "&amp;");
  boost::algorithm::replace_all(text, "<", "&lt;");
  boost::algorithm::replace_all(text, ">", "&gt;");
  OrderedJson json;
  json["text"] = text;
  json["mrkdwn"] = false;  // * and _ in names and commands stay as they are
  return document_line(json);
}

/// Teams Workflows accept only an Adaptive Card. A TextRun, unlike a TextBlock, is not Markdown.
std::string notification_teams(const Notification& notification) {
  OrderedJson card{{"type", "AdaptiveCard"}, {"version", "1.2"}};
  for (const std::string& line : chat_lines(notification)) {
    const OrderedJson text{{"type", "TextRun"}, {"text", line}};
    card["body"].push_back({{"type", "RichTextBlock"}, {"inlines", OrderedJson::array({text})}});
  }
  const OrderedJson attachment{{"contentType", "application/vnd.microsoft.card.adaptive"},
                               {"content", card}};
  return document_line({{"type", "message"}, {"attachments", OrderedJson::array({attachment})}});
}

}  // namespace

std::string notification_body(const Notification& notification, const std::string& format) {
  if (format == "slack") {
    return notification_slack(notification);
  }
  if (format == "teams") {
    return notification_teams(notification);
  }
  return notification_json(notification);
}

std::string notified_cause(const Error& error, const Redactor& redactor) {
  std::string text = redactor.redact(error.message);
  const bool is_list = error.code == Code::parameters_invalid || error.detail.is_array();
  if (is_list && error.path.empty()) {  // of parameters or prerequisites, before the first step
    boost::algorithm::replace_all(text, "\n    ", " ");
    boost::algorithm::replace_all(text, ":\n  ", ": ");
    boost::algorithm::replace_all(text, "\n  ", "; ");
    return one_line(text, kLongestField);
  }
  text.erase(std::min(text.find('\n'), text.size()));
  if (!error.path.empty() && !is_own_message(error.code)) {
    text.erase(std::min(text.find(": "), text.size()));  // a module quotes its tool after a colon
  }
  if (text.ends_with(':')) {
    text.pop_back();
  }
  if (text.empty() || quotes_output(error, redactor, text)) {
    text = code_info(error.code).sentence;
    if (error.detail.contains("exit")) {
      text += fmt::format(" (exit status {})", value_text(error.detail.at("exit")));
    }
  }
  const Json items = error.detail.is_object() ? error.detail.value("failures", Json()) : Json();
  if (items.is_array() && !items.empty()) {
    const Error first = Error::from_json(items.front());
    text += fmt::format("; {}: {}", redactor.redact(first.path), notified_cause(first, redactor));
  }
  return one_line(text, kLongestField);
}

}  // namespace runbook
