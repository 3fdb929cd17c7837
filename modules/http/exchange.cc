#include "modules/http/exchange.h"

#include <fmt/core.h>

#include <algorithm>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/json_exchange.h"
#include "engine/base/text/utf8.h"
#include "engine/base/unusable.h"
#include "engine/io/http/http_headers.h"
#include "engine/io/http/http_text.h"
#include "engine/io/http/retry_after.h"
#include "engine/io/rpc/chain_resets.h"
#include "modules/http/content_encoding.h"
#include "modules/http/request.h"

namespace runbook::http {

namespace {

bool is_expected(int status, const std::vector<int>& expected) {
  return expected.empty() ? status >= 200 && status < 300
                          : std::find(expected.begin(), expected.end(), status) != expected.end();
}

/// Suggests `expect` only for a status that can mean success, "already gone" or "already exists".
std::string hint_for_http_status(int status) {
  std::string hint = "fix the cause, then runbook resume";
  if (status < 400 || status == 404 || status == 409 || status == 410) {
    hint += fmt::format("; to accept this status, set expect = {}", status);
  }
  return hint;
}

[[noreturn]] void throw_status(Call& call, const std::string& what, const HttpResponse& response) {
  std::string said;
  Json detail{{"status", response.status}};
  // With `keep =` the body holds a secret that nobody has been told of yet. Where it is said in
  // which parts of an answer the secrets are, a refusal has none.
  constexpr int kRefusal = 400;
  if (!call.keeps() || (call.options().at("keep").is_array() && response.status >= kRefusal)) {
    constexpr std::size_t kMostShown = 1000;
    std::string_view body = response.body;
    if (body.size() > kMostShown) {
      body = body.substr(0, call.whole_length(body.substr(0, kMostShown)));
    }
    const std::string excerpt = body_excerpt(body);
    detail["body"] = excerpt;
    said = said_in(body);
    for (std::size_t at = 0; at < excerpt.size();) {
      const std::size_t end = std::min(excerpt.find('\n', at), excerpt.size());
      call.log(Stream::err, std::string_view(excerpt).substr(at, end - at));
      at = end + 1;
    }
  }
  Error error(Code::http_status,
              fmt::format("{} returned status {}{}", what, response.status, said),
              hint_for_http_status(response.status), std::move(detail));
  add_retry_after(error, response);
  error.with_transient(is_transient_status(response.status));
  throw error.with_effect(status_effect(response.status));
}

bool says_json(const HttpResponse& response) {
  const std::string* type = response.header("content-type");
  if (type == nullptr) {
    return false;
  }
  const std::string media = boost::to_lower_copy(
      std::string(trimmed(std::string_view(*type).substr(0, type->find(';')))));
  return media == "application/json" || media.ends_with("+json");
}

/// Replaces a gzip or deflate body with its content. Returns false if that is not possible.
bool decompress_body(HttpResponse& response, std::size_t max_bytes) {
  constexpr std::size_t kPiece = 4096;  // expands to 4 MiB at most
  Decompressor decompressor;
  std::string content;
  const auto append = [&content](std::string_view bytes) { content += bytes; };
  for (std::size_t at = 0; at < response.body.size(); at += kPiece) {
    if (!decompressor.write(std::string_view(response.body).substr(at, kPiece), append) ||
        content.size() > max_bytes) {
      return false;
    }
  }
  if (decompressor.is_complete()) {
    response.body = std::move(content);
  }
  return decompressor.is_complete();
}

/// Returns why the body is not text, or else why it is not JSON. It never quotes the body.
std::string body_problem(const HttpResponse& response, const std::string& compression) {
  if (!compression.empty()) {
    return fmt::format("the response body has Content-Encoding: {}, and was not decompressed",
                       compression);
  }
  if (!is_utf8(response.body)) {
    return "the response body is not valid UTF-8";
  }
  try {
    parse_json(response.body, "the response body is not valid JSON");
  } catch (const Error& error) {
    return error.message;
  }
  return {};
}

/// Adds `body` and `value`. The request was carried out, so a body that is not what it claims to be
/// fails only when the recipe reads it, unless the call requires JSON.
void add_body(Json& result, HttpResponse& response, Decode how, std::size_t max_bytes) {
  const bool is_json = how == Decode::json || (how == Decode::if_json && says_json(response) &&
                                               !trimmed(response.body).empty());
  std::string compression = response.body.empty() ? "" : compression_of(response);
  if (is_json && !compression.empty() && decompress_body(response, max_bytes)) {
    compression.clear();
  }
  if (is_utf8(response.body)) {
    result["body"] = response.body;
  } else {
    result["base64"] = to_base64(response.body);
    result["unreadable_fields"]["body"] = body_problem(response, compression);
  }
  if (!is_json) {
    return;
  }
  if (std::optional<Json> value = try_parse_json(response.body)) {
    result["value"] = std::move(*value);
  } else {
    result["unreadable_fields"]["value"] = body_problem(response, compression);
  }
}

/// Lets the eth module tell transactions that the run removed from those that the chain lost, as
/// the jsonrpc module does.
void note_chain_reset(Call& call, const HttpResponse& response) {
  const Json sent = call.has("body") ? Json::parse(call.text("body"), nullptr, false)
                                     : call.options().value("json", Json());
  const Json method = sent.is_object() ? sent.value("method", Json()) : Json();
  if (!method.is_string() || !is_chain_reset(method.get<std::string>())) {
    return;
  }
  const Json reply = Json::parse(response.body, nullptr, false);
  if (reply.is_object() && reply.value("result", Json(false)) != false) {
    record_chain_reset(call.host().run_folder, call.text("url"));
  }
}

/// HTTP has traditionally used Latin-1 for header values.
std::string header_text(const std::string& value) {
  if (is_utf8(value)) {
    return value;
  }
  std::string text;
  for (const char byte : value) {
    append_utf8(text, static_cast<unsigned char>(byte));
  }
  return text;
}

Json headers_of(const HttpResponse& response) {
  Json headers = Json::object();
  for (const auto& [name, value] : response.headers) {
    const std::string text = header_text(value);
    const auto [entry, is_new] = headers.emplace(name, text);
    if (!is_new) {
      *entry = entry->get<std::string>() + ", " + text;
    }
  }
  return headers;
}

}  // namespace

Task<Json> exchange(Call& call, std::string method) {
  HttpRequest request = read_request(call, method, call.host().root.string());
  const std::string what = method + " " + shown_url(request.url);
  const Decode how = read_decode(call);
  const std::vector<int> expected = read_expected(call);
  if (!has_header(request.headers, "accept-encoding")) {  // without it, a server may compress
    request.headers.emplace_back("Accept-Encoding", "identity");
  }
  request.may_go_to = [&call](const std::string& url) { call.check_net(url); };
  const std::size_t max_bytes = request.max_bytes;
  HttpResponse response = co_await call.host().http.send(std::move(request), call.cancel());
  call.log(Stream::err, fmt::format("{}: {}, {} bytes, {} ms", what, response.status,
                                    response.body.size(), response.duration.count()));
  if (!is_expected(response.status, expected)) {
    throw_status(call, what, response);
  }
  note_chain_reset(call, response);
  Json result = {{"status", response.status},
                 {"headers", headers_of(response)},
                 {"value", nullptr},
                 {"ms", response.duration.count()}};
  add_body(result, response, how, max_bytes);
  const std::string problem = string_field(result.value("unreadable_fields", Json()), "value");
  if (how == Decode::json && !problem.empty()) {
    // The secret that `keep` selects may be anywhere in the body.
    throw Unusable(Error(Code::json_invalid, fmt::format("{}: {}", what, problem)),
                   call.keeps() ? Json{{"status", response.status}} : std::move(result));
  }
  co_return result;
}

}  // namespace runbook::http
