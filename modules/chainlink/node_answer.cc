#include "modules/chainlink/node_answer.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http.h"

namespace runbook::chainlink {

namespace {

constexpr std::size_t kMaxWords = 400;
constexpr int kNotFound = 404;

bool says(const std::string& words, std::string_view part) {
  return words.find(part) != std::string::npos;
}

Code code_of(int status, const std::string& words) {
  switch (status) {
    case 401:
    case 403:
      return Code::chainlink_login;
    case kNotFound:
      return Code::chainlink_not_found;
    case 502:
    case 503:
    case 504:
      return Code::chainlink_unreachable;
    default:
      break;
  }
  if (says(words, "duplicate key value violates unique constraint")) {
    return Code::chainlink_name_taken;
  }
  if (says(words, "no such key bundle exists") || says(words, "no such transmitter key exists")) {
    return Code::chainlink_key_missing;
  }
  return status < 500 || status == 501 ? Code::chainlink_refused : Code::chainlink_failed;
}

/// "Service Temporarily Unavailable" of a page for people; of other text its beginning.
std::string title_of(const std::string& body) {
  constexpr std::string_view kBegin = "<title>";
  const std::size_t begin = body.find(kBegin);
  const std::size_t end = body.find("</title>", begin);
  if (begin == std::string::npos || end == std::string::npos) {
    return body_excerpt(body);
  }
  const std::string title = body_excerpt(
      std::string_view(body).substr(begin + kBegin.size(), end - begin - kBegin.size()));
  return title.substr(std::min(title.find_first_not_of("0123456789 "), title.size()));
}

}  // namespace

Json json_in(const std::string& body) {
  try {
    return parse_json(body, "the response");
  } catch (const Error& error) {
    RB_CHECK(error.code == Code::json_invalid);
    return nullptr;
  }
}

std::string words_of(const std::string& body) {
  const Json document = json_in(body);
  std::string words;
  if (document.is_object() && document.value("errors", Json()).is_array()) {
    for (const Json& error : document.at("errors")) {
      const Json detail = error.is_object() ? error.value("detail", Json()) : Json();
      if (detail.is_string()) {
        words += (words.empty() ? "" : "; ") + detail.get<std::string>();
      }
    }
  }
  return one_line(words.empty() ? title_of(body) : words, kMaxWords);
}

Error not_a_node(const std::string& node, const std::string& what) {
  return Error(Code::chainlink_unreachable,
               fmt::format("the server at {} is not a Chainlink node: {}", node, what),
               "correct the node's url or the proxy in front of it, then runbook resume");
}

Error failure_of(const std::string& node, const NodeRequest& request, const NodeReply& reply) {
  if (reply.status < 400) {
    return not_a_node(node, fmt::format("it responded to {} {} with status {}", request.method,
                                        request.path, reply.status))
        .with_effect(request.method == "GET" ? EffectDone::none : status_effect(reply.status));
  }
  const std::string words = words_of(reply.body);
  const Code code = code_of(reply.status, words);
  Error error(code,
              fmt::format("{} responded to {} {} with {}{}{}", node, request.method, request.path,
                          reply.status, words.empty() ? "" : ": ", words),
              {}, {{"status", reply.status}, {"said", words}});
  if (code == Code::chainlink_login && request.path != "/sessions") {
    error.hint = "the user or API key may need the edit or admin role";
  } else if (code == Code::chainlink_login && says(words, "sql: no rows in result set")) {
    error.message += " (the node has no user with this email address)";
  } else if (code == Code::chainlink_failed) {
    error.detail["from_node"] = json_in(reply.body).contains("errors");  // not from a proxy
  }
  error.with_transient(code == Code::chainlink_unreachable);
  return error.with_effect(request.method == "GET" ? EffectDone::none
                                                   : status_effect(reply.status));
}

// A proxy answers 404 for every path of a host that it does not know: what a node has not, the node
// says in its own words.
bool is_absent(const std::string& node, const NodeRequest& request, const NodeReply& reply) {
  if (reply.status == kNotFound && !json_in(reply.body).contains("errors")) {
    throw not_a_node(node, fmt::format("it responded to {} {} with 404: {}", request.method,
                                       request.path, words_of(reply.body)))
        .with_effect(EffectDone::none);
  }
  return reply.status == kNotFound;
}

Json document_of(const std::string& node, const NodeRequest& request, const NodeReply& reply) {
  if (is_absent(node, request, reply) || reply.status < 200 || reply.status > 299) {
    throw failure_of(node, request, reply);
  }
  if (reply.body.empty()) {
    return nullptr;
  }
  Json document = json_in(reply.body);
  if (!document.is_object()) {
    throw not_a_node(
        node, fmt::format("its response to {} {} is not a JSON object and starts with {}",
                          request.method, request.path, one_line(body_excerpt(reply.body), 60)))
        .with_effect(request.method == "GET" ? EffectDone::none : EffectDone::unknown);
  }
  return document;
}

}  // namespace runbook::chainlink
