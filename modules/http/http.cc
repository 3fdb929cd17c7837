// HTTP requests: the declarations.

#include "modules/declaration.h"
#include "modules/http/exchange.h"
#include "modules/modules.h"
#include "modules/plain_option.h"

namespace runbook {

namespace {

using http::exchange;

bool is_true(const Json& options, const char* name) {
  return options.is_object() && options.value(name, Json()) == true;
}

Effect effect_of_acting(const Json& options) {
  if (is_true(options, "reads")) {
    return Effect::read;
  }
  return is_true(options, "idempotent") ? Effect::idempotent : Effect::once;
}

std::string upper_case(std::string text) {
  for (char& c : text) {
    c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return text;
}

Effect effect_of_request(const Json& options) {
  const std::string method = upper_case(options.value("method", std::string("GET")));
  return method == "GET" || method == "HEAD" ? Effect::read : effect_of_acting(options);
}

Task<Json> get(Call& call) {
  return exchange(call, "GET");
}
Task<Json> head(Call& call) {
  return exchange(call, "HEAD");
}
Task<Json> post(Call& call) {
  return exchange(call, "POST");
}
Task<Json> put(Call& call) {
  return exchange(call, "PUT");
}
Task<Json> patch(Call& call) {
  return exchange(call, "PATCH");
}
Task<Json> remove(Call& call) {
  return exchange(call, "DELETE");
}
Task<Json> request(Call& call) {
  return exchange(call, upper_case(call.text("method")));
}

std::vector<Option> common_options() {
  return {
      positional({"url", Type::url, Required::yes, "where to, beginning with http:// or https://"}),
      {"query", Type::table, Required::no,
       "added to the URL, percent-encoded; a list repeats its key"},
      {"headers", Type::table, Required::no, "names and values; a list repeats the header"},
      {"basic", Type::table, Required::no,
       "{ user = \"name\", password = secret }: Basic authorization"},
      {"bearer", Type::secret, Required::no, "token for Bearer authorization"},
      with_fallback(
          {"timeout", Type::duration, Required::no, "for the whole exchange, redirects included"},
          "30s"),
      with_fallback(
          {"connect_timeout", Type::duration, Required::no, "for the connection, TLS included"},
          "10s"),
      with_fallback({"max_bytes", Type::integer, Required::no, "the largest body to accept"},
                    64 << 20),
      {"expect", Type::data, Required::no,
       "the status that is fine, or a list of them; 200 to 299 if not given"},
      {.name = "decode",
       .type = Type::string,
       .help = "\"json\": the body must be JSON; \"text\": it is never decoded; if not given, it "
               "is decoded where its Content-Type says JSON",
       .one_of = {"json", "text"}},
      {.name = "ca_file",
       .type = Type::string,
       .help = "PEM file of those who may vouch for the server, instead of the system's; relative "
               "to the project root"},
      {"http2", Type::boolean, Required::no, "true: HTTP/2 if the server offers it"},
      {"keep", Type::data, Required::no,
       "name of a secret that holds all of the body, or { name = \"/json/pointer into value\" }; "
       "or { \"/pointer\" }: each text there is a secret, and the body is left out"},
      kPlainOption};
}

std::vector<Option> body_options() {
  return {{"body", Type::bytes, Required::no, "the body as it is"},
          {"json", Type::data, Required::no, "the body as JSON of this"},
          {"form", Type::table, Required::no, "the body as a form of these fields"}};
}

std::vector<Option> effect_options() {
  return {{"reads", Type::boolean, Required::no, "true: the request changes nothing"},
          {"idempotent", Type::boolean, Required::no,
           "true: the request sent again has the same effect as sent once"},
          kAsOption,
          kIntentOption};
}

Option follow_option() {
  return {"follow_redirects", Type::boolean, Required::no,
          "true: up to ten, for GET and HEAD; other hosts get no credentials"};
}

Result response() {
  return table_with(
      {{"status", "integer"},
       {"headers", "table<string, string>", "names in lower case"},
       {"body", "string?", "nil where it is not UTF-8"},
       {"base64", "string?", "the body where it is not UTF-8"},
       {"value", "any", "the decoded body or nil; a null field reads as nil, see json.decode"},
       {"ms", "integer", "how long it took"}});
}

std::vector<Code> errors() {
  return {Code::url_invalid,    Code::http_connection, Code::http_timed_out,    Code::http_tls,
          Code::http_status,    Code::http_too_large,  Code::http_request_lost, Code::json_invalid,
          Code::option_invalid, Code::http_unavailable};
}

Function reading(std::string_view name, std::string_view summary, Task<Json> (*run)(Call&)) {
  return {.name = name,
          .effect = Effect::read,
          .summary = summary,
          .options = joined(common_options(), {follow_option()}),
          .returns = response(),
          .errors = errors(),
          .run = run};
}

Function acting(std::string_view name, std::string_view summary, Task<Json> (*run)(Call&)) {
  return {.name = name,
          .effect = Effect::once,
          .effect_of = effect_of_acting,
          .summary = summary,
          .options = joined(joined(common_options(), body_options()), effect_options()),
          .returns = response(),
          .errors = errors(),
          .run = run};
}

Function request_function() {
  Function function = acting("request",
                             "Sends a request with any method. GET and HEAD only read; others act "
                             "once unless reads or idempotent is said.",
                             request);
  function.effect_of = effect_of_request;
  function.options = joined({{"method", Type::string, Required::yes, "GET, POST, …"}},
                            joined(function.options, {follow_option()}));
  return function;
}

}  // namespace

Module http_module() {
  return {.name = "http",
          .summary = "HTTP requests. TLS is verified, always.",
          .functions = {reading("get", "Gets what a URL shows.", get),
                        reading("head", "Gets the headers of what a URL shows.", head),
                        acting("post",
                               "Posts, once unless reads or idempotent is said: a request that was "
                               "sent and not answered is not repeated.",
                               post),
                        acting("put", "Puts, once unless idempotent is said.", put),
                        acting("patch", "Patches, once unless idempotent is said.", patch),
                        acting("delete", "Deletes, once unless idempotent is said.", remove),
                        request_function()}};
}

}  // namespace runbook
