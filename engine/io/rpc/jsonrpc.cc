#include "engine/io/rpc/jsonrpc.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "engine/base/json_exchange.h"
#include "engine/base/json_field.h"
#include "engine/base/log.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_headers.h"
#include "engine/io/http/http_text.h"
#include "engine/io/http/retry_after.h"
#include "engine/io/rpc/jsonrpc_methods.h"
#include "engine/io/rpc/node_answer.h"

namespace runbook {

namespace {

constexpr int kOk = 200;
constexpr std::size_t kEnvelopeSize = 80;  ///< of a call without method and parameters, and more

void append_text(std::string& out, const std::string& text) {
  const bool is_plain = std::all_of(text.begin(), text.end(), [](char c) {
    return c >= ' ' && c <= '~' && c != '"' && c != '\\';
  });
  if (!is_plain) {
    out += dump_json(Json(text));
    return;
  }
  out += '"';
  out += text;
  out += '"';
}

void append_call(std::string& out, const JsonRpcCall& call, std::int64_t id) {
  const std::string params = dump_request_json(call.params);
  out.reserve(out.size() + call.method.size() + params.size() + kEnvelopeSize);
  out += R"({"jsonrpc":"2.0","id":)";
  out += std::to_string(id);
  out += R"(,"method":)";
  append_text(out, call.method);
  out += R"(,"params":)";
  out += params;
  out += '}';
}

HttpRequest to_request(const JsonRpcEndpoint& endpoint, std::string body, bool only_looks) {
  HttpRequest request;
  request.method = "POST";
  request.url = endpoint.url;
  request.headers.reserve(endpoint.headers.size() + 1);
  request.headers = endpoint.headers;
  if (!has_header(request.headers, "content-type")) {
    request.headers.emplace_back("Content-Type", "application/json");
  }
  request.body = std::move(body);
  request.timeout = endpoint.timeout;
  request.max_bytes = endpoint.max_bytes;
  request.ca_file = endpoint.ca_file;
  request.may_resend = only_looks;
  return request;
}

/// What all errors of one request say: whom it asked what, and what came back.
struct Context {
  const JsonRpcEndpoint& endpoint;
  std::string method;  ///< of the call, or "batch of 3"
  int status = 0;
  int retry_after = 0;  ///< seconds that the server asks to wait
  std::string where() const { return shown_url(endpoint.url); }
  void note(const HttpResponse& response) {
    status = response.status;
    retry_after = static_cast<int>(retry_after_of(response).count());
  }
};

Error invalid_answer(const Context& context, const std::string& why, std::string hint = {}) {
  Error error(Code::jsonrpc_invalid,
              fmt::format("{}: the response from {} {}", context.method, context.where(), why),
              std::move(hint));
  error.detail = {{"method", context.method}, {"url", context.where()}, {"status", context.status}};
  // A request that the server did not accept was not carried out, whatever it says of it.
  return error.with_effect(status_effect(context.status) == EffectDone::none ? EffectDone::none
                                                                             : EffectDone::unknown);
}

[[noreturn]] void throw_status(const Context& context, const HttpResponse& response) {
  Error error(Code::http_status,
              fmt::format("{}: {} returned status {}{}", context.method, context.where(),
                          response.status, said_in(response.body)),
              "check the URL and any credentials it requires, then runbook resume");
  error.detail = {{"method", context.method},
                  {"url", context.where()},
                  {"status", response.status},
                  {"body", body_excerpt(response.body)}};
  add_retry_after(error, response);
  error.with_transient(is_transient_status(response.status));
  throw error.with_effect(status_effect(response.status));
}

/// The error with what HTTP says of it. The node may use the same names, for whole numbers alone.
Json with_status(const Context& context, Json error) {
  for (const char* name : {"status", "retry_after"}) {
    if (error.contains(name) && !error[name].is_number_integer()) {
      error.erase(name);
    }
  }
  if (context.status != kOk) {
    error["status"] = context.status;
  }
  if (context.retry_after > 0) {
    error["retry_after"] = context.retry_after;
  }
  return error;
}

bool is_answer(const Json& value) {
  return value.is_object() && (value.contains("result") || value.contains("error"));
}

/// The error object of an answer, or null.
Json error_of(const Json& answer) {
  const auto error = answer.find("error");
  if (error == answer.end() || error->is_null()) {
    return nullptr;
  }
  return error->is_object() ? *error : Json{{"message", *error}};
}

/// The body as JSON: any status may carry an answer.
Json parse_body(const Context& context, const HttpResponse& response) {
  bool is_too_deep = false;
  std::optional<Json> body = try_parse_json(response.body, &is_too_deep);
  if (is_too_deep) {
    throw invalid_answer(context, fmt::format("is nested deeper than {} levels", kDeepestResponse));
  }
  const bool is_json_rpc = body && (is_answer(*body) || body->is_array());
  if (!is_json_rpc && response.status != kOk) {
    throw_status(context, response);
  }
  if (!is_json_rpc) {
    if (body) {
      throw invalid_answer(context, "is JSON but not JSON-RPC");
    }
    if (response.body.starts_with('{') || response.body.starts_with('[')) {
      throw invalid_answer(context, "is truncated",
                           "the connection to the node was dropped; try again")
          .with_transient();
    }
    throw invalid_answer(context, "is not JSON");
  }
  return std::move(*body);
}

/// For a request that the server could not even read, it answers with id null.
void check_refusal_of_all(const Context& context, const Json& body) {
  if (body.is_object() && field_or_null(body, "id").is_null() && !error_of(body).is_null()) {
    throw refusal_error(context.method, with_status(context, error_of(body)));
  }
}

Json take_result(const Context& context, Json body, std::int64_t id) {
  check_refusal_of_all(context, body);
  if (!body.is_object() || field_or_null(body, "id") != id) {
    throw invalid_answer(context, "belongs to another request (its id differs)");
  }
  if (const Json error = error_of(body); !error.is_null()) {
    throw refusal_error(context.method, with_status(context, error));
  }
  return std::move(body["result"]);
}

std::vector<JsonRpcAnswer> take_answers(const Context& context, Json body, std::int64_t first_id,
                                        std::size_t count) {
  check_refusal_of_all(context, body);
  if (!body.is_array()) {
    throw invalid_answer(context, "is not a list");
  }
  std::vector<std::optional<JsonRpcAnswer>> found(count);
  for (Json& answer : body) {
    const Json id = is_answer(answer) ? field_or_null(answer, "id") : Json();
    if (!id.is_number_integer() || id < first_id ||
        id >= first_id + static_cast<std::int64_t>(count)) {
      throw invalid_answer(context, "contains an entry with an unexpected id");
    }
    auto& place = found[static_cast<std::size_t>(id.get<std::int64_t>() - first_id)];
    if (place) {
      throw invalid_answer(context, "contains two entries with the same id");
    }
    Json error = error_of(answer);
    if (!error.is_null()) {
      error = with_status(context, std::move(error));
    }
    place = JsonRpcAnswer{error.is_null() ? std::move(answer["result"]) : Json(), std::move(error)};
  }
  std::vector<JsonRpcAnswer> answers;
  for (auto& place : found) {
    if (!place) {
      throw invalid_answer(context,
                           fmt::format("is missing {} of {} entries", count - body.size(), count));
    }
    answers.push_back(std::move(*place));
  }
  return answers;
}

void refuse_in_dry_run(const HttpClient& http, const std::string& method) {
  if (http.is_dry_run && may_send(method)) {
    refuse(Code::unknown_in_plan,
           fmt::format("needs the response to {}, which a dry run does not send", method));
  }
}

}  // namespace

Error refusal_error(std::string_view method, const Json& error) {
  const Json text = error.value("message", Json());
  Error refusal(Code::jsonrpc_error,
                fmt::format("{}: {}", method, value_text(text.is_null() ? error : text)));
  refusal.detail = error;
  for (const char* field : {"code", "message", "data"}) {
    refusal.detail.emplace(field, nullptr);
  }
  refusal.detail["method"] = method;
  const ReadAnswer answer = read_answer(error);
  refusal.with_transient(answer == ReadAnswer::later || answer == ReadAnswer::unclear ||
                         answer == ReadAnswer::behind);
  const bool is_open = answer != ReadAnswer::reverted && send_answer(error) == SendAnswer::open;
  return refusal.with_effect(is_open ? EffectDone::unknown : EffectDone::none);
}

Task<Json> JsonRpcClient::call(const JsonRpcEndpoint& endpoint, JsonRpcCall call,
                               CancelPtr cancel) {
  refuse_in_dry_run(http_, call.method);
  const std::int64_t id = next_id_++;
  std::string body;
  append_call(body, call, id);
  HttpRequest request = to_request(endpoint, std::move(body), is_read_method(call.method));
  if (is_debug_logging()) {
    request.label = call.method;
  }
  Context context{endpoint, std::move(call.method)};
  const HttpResponse response = co_await http_.send(std::move(request), std::move(cancel));
  context.note(response);
  co_return take_result(context, parse_body(context, response), id);
}

Task<std::vector<JsonRpcAnswer>> JsonRpcClient::batch(const JsonRpcEndpoint& endpoint,
                                                      std::vector<JsonRpcCall> calls,
                                                      CancelPtr cancel) {
  RB_CHECK(!calls.empty());
  const std::int64_t first_id = next_id_;
  std::string body = "[";
  for (const JsonRpcCall& call : calls) {
    refuse_in_dry_run(http_, call.method);
    body += body.size() > 1 ? "," : "";
    append_call(body, call, next_id_++);
  }
  body += ']';
  const bool only_looks = std::all_of(calls.begin(), calls.end(), [](const JsonRpcCall& call) {
    return is_read_method(call.method);
  });
  HttpRequest request = to_request(endpoint, std::move(body), only_looks);
  if (is_debug_logging()) {
    request.label = fmt::format("batch of {}: {}, ...", calls.size(), calls.front().method);
  }
  Context context{endpoint, fmt::format("batch of {}", calls.size())};
  const HttpResponse response = co_await http_.send(std::move(request), std::move(cancel));
  context.note(response);
  co_return take_answers(context, parse_body(context, response), first_id, calls.size());
}

}  // namespace runbook
