// JSON-RPC calls over HTTP.

#include "engine/io/rpc/jsonrpc.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/id.h"
#include "engine/base/session_masking.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_headers.h"
#include "engine/io/http/retry_after.h"
#include "engine/io/rpc/chain_forks.h"
#include "engine/io/rpc/chain_resets.h"
#include "engine/io/rpc/jsonrpc_methods.h"
#include "modules/declaration.h"
#include "modules/jsonrpc/description.h"
#include "modules/modules.h"

namespace runbook {

namespace {

constexpr std::chrono::milliseconds kFirstPause{250};
constexpr std::chrono::milliseconds kLongestPause{5'000};
constexpr std::chrono::seconds kMostWaited{60};  ///< if the server asks for a pause
constexpr std::int64_t kMostRetries = 100;

bool is_true(const Json& options, const char* name) {
  return options.is_object() && options.value(name, Json()) == true;
}

Effect acting(const Json& options) {
  return is_true(options, "idempotent") ? Effect::idempotent : Effect::once;
}

bool names_read(const Json& call) {
  const Json method = call.is_object() ? call.value("method", Json()) : Json();
  return method.is_string() && is_read_method(method.get<std::string>());
}

Effect effect_of_call(const Json& options) {
  return is_true(options, "reads") || names_read(options) ? Effect::read : acting(options);
}

Effect effect_of_batch(const Json& options) {
  const Json calls = options.is_object() ? options.value("calls", Json()) : Json();
  const bool all_read =
      calls.is_array() && !calls.empty() && std::all_of(calls.begin(), calls.end(), names_read);
  return is_true(options, "reads") || all_read ? Effect::read : acting(options);
}

/// Parameters go by position (a list) or by name (a table); Lua's {} is neither, so no parameters.
Json read_params(const Json& call) {
  const Json params = call.value("params", Json());
  if (params.is_null() || (params.is_object() && params.empty())) {
    return Json::array();
  }
  if (!params.is_structured()) {
    refuse(Code::option_invalid, "option \"params\" must be a list or a table");
  }
  return params;
}

std::vector<JsonRpcCall> read_calls(const Json& calls) {
  std::vector<JsonRpcCall> read;
  for (const Json& call : calls) {
    const Json method = call.is_object() ? call.value("method", Json()) : Json();
    if (!method.is_string()) {
      refuse(Code::option_invalid,
             "option \"calls\" must be a list of { method = \"name\", params = { … } }");
    }
    read.push_back({method.get<std::string>(), read_params(call)});
  }
  if (read.empty()) {
    refuse(Code::option_invalid, "option \"calls\" must not be empty");
  }
  return read;
}

JsonRpcEndpoint read_endpoint(Call& call) {
  JsonRpcEndpoint endpoint;
  endpoint.url = call.text("url");
  endpoint.headers = read_http_headers(call.options());
  endpoint.timeout = call.duration_or("timeout", endpoint.timeout);
  if (call.has("ca_file")) {
    endpoint.ca_file = (call.host().root / call.text("ca_file")).lexically_normal().string();
  }
  return endpoint;
}

int read_retries(const Call& call, Effect effect) {
  const std::int64_t retries = call.integer_or("retries", 0);
  if (retries < 0 || retries > kMostRetries) {
    refuse(Code::option_invalid, "option \"retries\" must be from 0 to 100");
  }
  return effect == Effect::read ? static_cast<int>(retries) : 0;
}

/// 250 ms, doubled each time up to 5 s, half of it by chance, so that many do not come back at
/// once.
std::chrono::milliseconds pause_before(int retry) {
  const auto whole = std::min(kFirstPause * (1 << std::min(retry - 1, 10)), kLongestPause);
  const double part = 0.5 + 0.5 * random_unit();
  return std::chrono::milliseconds(
      static_cast<std::int64_t>(static_cast<double>(whole.count()) * part));
}

/// Asks until it is answered, it fails for good, or `retries` are used up.
Task<Json> ask(Call& call, int retries, std::function<Task<Json>()> attempt) {
  for (int retry = 1;; ++retry) {
    std::optional<Error> failure;  // a coroutine cannot wait inside a handler
    try {
      co_return co_await attempt();
    } catch (const Error& error) {
      failure = error;
    }
    if (!failure->transient || retry > retries) {
      throw *failure;
    }
    const std::chrono::seconds wanted = retry_after_of(*failure);
    if (wanted > kMostWaited) {
      throw *failure;
    }
    const std::chrono::milliseconds pause =
        std::max<std::chrono::milliseconds>(pause_before(retry), wanted);
    call.log(Stream::err,
             fmt::format("{}; retrying in {}", failure->message, format_duration(pause)));
    co_await call.host().loop.sleep(pause, call.cancel());
  }
}

Task<Json> send_call(HttpClient& http, const JsonRpcEndpoint& endpoint, JsonRpcCall request,
                     CancelPtr cancel) {
  JsonRpcClient client(http);
  try {
    co_return co_await client.call(endpoint, std::move(request), std::move(cancel));
  } catch (Error& error) {
    if (error.code == Code::jsonrpc_error && !error.detail.at("data").is_null()) {
      const std::string data = mask_session_secrets(value_text(error.detail.at("data")));
      error.message += fmt::format(" (data: {})", one_line(data));
    }
    throw;
  }
}

Task<Json> send_batch(HttpClient& http, const JsonRpcEndpoint& endpoint,
                      std::vector<JsonRpcCall> requests, CancelPtr cancel) {
  JsonRpcClient client(http);
  const std::vector<JsonRpcAnswer> answers =
      co_await client.batch(endpoint, std::move(requests), std::move(cancel));
  Json result = Json::array();
  for (const JsonRpcAnswer& answer : answers) {
    result.push_back(answer.error.is_null() ? Json{{"result", answer.result}}
                                            : Json{{"error", answer.error}});
  }
  co_return result;
}

/// Lets the eth module tell transactions that the run removed from those that the chain lost.
/// evm_revert returns false for a snapshot that it does not know.
void note_chain_reset(Call& call, const std::string& method, const Json& result) {
  if (is_chain_reset(method) && result != false) {
    record_chain_reset(call.host().run_folder, call.text("url"));
  }
}

/// Under `plan --fork`, the state of a chain is read from the fork that the eth module has started.
JsonRpcEndpoint endpoint_for(Call& call, const std::vector<JsonRpcCall>& requests) {
  const ChainForks& forks = call.host().of_session<ChainForks>();
  const ChainFork* fork = forks.find(call.text("url"));
  if (fork == nullptr || !std::ranges::all_of(requests, reads_chain_state, &JsonRpcCall::method)) {
    return read_endpoint(call);
  }
  if (!forks.misses_transactions(*fork)) {
    call.set_source(Source::simulation);
  }
  return fork->endpoint();
}

Task<Json> call_one(Call& call) {
  const JsonRpcCall request{call.text("method"), read_params(call.options())};
  const JsonRpcEndpoint endpoint = endpoint_for(call, {request});
  const int retries = read_retries(call, effect_of_call(call.options()));
  std::function<Task<Json>()> attempt = [&] {
    return send_call(call.host().http, endpoint, request, call.cancel());
  };
  Json result = co_await ask(call, retries, std::move(attempt));
  note_chain_reset(call, request.method, result);
  co_return result;
}

Task<Json> call_batch(Call& call) {
  const std::vector<JsonRpcCall> requests = read_calls(call.options().at("calls"));
  const JsonRpcEndpoint endpoint = endpoint_for(call, requests);
  const int retries = read_retries(call, effect_of_batch(call.options()));
  std::function<Task<Json>()> attempt = [&] {
    return send_batch(call.host().http, endpoint, requests, call.cancel());
  };
  Json answers = co_await ask(call, retries, std::move(attempt));
  for (std::size_t i = 0; i < requests.size(); ++i) {
    note_chain_reset(call, requests[i].method, answers.at(i).value("result", Json(false)));
  }
  co_return answers;
}

Option url_option() {
  return positional(
      {"url", Type::url, Required::yes, "the endpoint URL, starting with http:// or https://"});
}

/// What call and batch take alike.
std::vector<Option> with_common_options(std::vector<Option> own) {
  return joined(
      std::move(own),
      {{"headers", Type::table, Required::no,
        "request headers by name; if a value is a list, the header is sent once per item"},
       {"basic", Type::table, Required::no,
        "HTTP Basic credentials: { user = \"name\", password = secret }"},
       {"bearer", Type::secret, Required::no, "token for Bearer authorization"},
       with_fallback({"timeout", Type::duration, Required::no, "timeout for each attempt"}, "30s"),
       {"ca_file", Type::string, Required::no,
        "CA bundle (PEM) to use instead of the system trust store; relative to the project root"},
       {"reads", Type::boolean, Required::no,
        "true: the call is read-only; detected automatically for eth_call, eth_get…, net_version "
        "and similar methods"},
       {"idempotent", Type::boolean, Required::no,
        "true: repeating the call has the same effect as making it once"},
       with_fallback({"retries", Type::integer, Required::no,
                      "number of retries for a read-only call after a transient error"},
                     3)});
}

std::vector<Code> errors() {
  return {Code::jsonrpc_error,     Code::jsonrpc_invalid, Code::http_status,
          Code::http_connection,   Code::http_timed_out,  Code::http_tls,
          Code::http_request_lost, Code::http_too_large,  Code::url_invalid,
          Code::option_invalid,    Code::http_unavailable};
}

Function call_function() {
  return {.name = "call",
          .effect = Effect::once,
          .effect_of = effect_of_call,
          .summary =
              "Calls one method. Known read-only methods, and calls with reads = true, are retried "
              "after a transient error; all other calls are made at most once.",
          .options = with_common_options(
              {url_option(),
               positional({"method", Type::string, Required::yes,
                           "the method name, such as \"eth_blockNumber\""}),
               {"params", Type::data, Required::no,
                "a list of positional parameters, or a table of named parameters"},
               {"keep", Type::data, Required::no,
                "store the result, such as a login token, as a secret with this name, or select "
                "fields with { name = \"/json/pointer\" }"}}),
          .returns =
              {"any",
               "the result as returned by the node; quantities are hex strings such as \"0x10\""},
          .errors = errors(),
          .run = call_one,
          .describe = describe_jsonrpc_request};
}

Function batch_function() {
  return {.name = "batch",
          .effect = Effect::once,
          .effect_of = effect_of_batch,
          .summary =
              "Makes several calls in one request. If a call is rejected, its error is returned in "
              "the result instead of being raised.",
          .options = with_common_options(
              {url_option(), positional({"calls", Type::list, Required::yes,
                                         "list of { method = \"name\", params = { … } }"})}),
          .returns = {"table[]",
                      "one entry per call, in the same order",
                      {{"result", "any", "the result, if the call succeeded"},
                       {"error", "table?", "{ code, message, data }, if the call was rejected"}}},
          .errors = errors(),
          .run = call_batch,
          .describe = describe_jsonrpc_request};
}

}  // namespace

Module jsonrpc_module() {
  return {.name = "jsonrpc",
          .summary = "JSON-RPC 2.0 calls over HTTP.",
          .functions = {call_function(), batch_function()}};
}

}  // namespace runbook
