// HTTP requests: the declarations.

#include "modules/declaration.h"
#include "modules/http/description.h"
#include "modules/http/download.h"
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

std::string describe_post(Call& call) {
  return http::describe_request(call, "POST");
}
std::string describe_put(Call& call) {
  return http::describe_request(call, "PUT");
}
std::string describe_patch(Call& call) {
  return http::describe_request(call, "PATCH");
}
std::string describe_delete(Call& call) {
  return http::describe_request(call, "DELETE");
}
std::string describe_any_method(Call& call) {
  return http::describe_request(call, upper_case(call.text("method")));
}

std::vector<Option> common_options() {
  return {
      positional(
          {"url", Type::url, Required::yes, "the request URL, starting with http:// or https://"}),
      {"query", Type::table, Required::no,
       "query parameters, which are percent-encoded automatically; if a value is a list, the "
       "parameter is sent once per item"},
      {"headers", Type::table, Required::no,
       "request headers by name; if a value is a list, the header is sent once per item"},
      {"basic", Type::table, Required::no,
       "HTTP Basic credentials: { user = \"name\", password = secret }"},
      {"bearer", Type::secret, Required::no, "token for Bearer authorization"},
      with_fallback({"timeout", Type::duration, Required::no,
                     "timeout for the whole request, including redirects"},
                    "30s"),
      with_fallback({"connect_timeout", Type::duration, Required::no,
                     "timeout for connecting, including the TLS handshake"},
                    "10s"),
      with_fallback({"max_bytes", Type::integer, Required::no, "maximum size of the response body"},
                    64 << 20),
      {"expect", Type::data, Required::no,
       "the acceptable status, or a list of statuses; default: 200 to 299"},
      {.name = "decode",
       .type = Type::string,
       .help = "\"json\": require a JSON body; \"text\": never decode the body; default: decode it "
               "if the Content-Type is JSON",
       .one_of = {"json", "text"}},
      {.name = "ca_file",
       .type = Type::string,
       .help = "CA bundle (PEM) to use instead of the system trust store; relative to the project "
               "root"},
      {"http2", Type::boolean, Required::no, "true: use HTTP/2 if the server supports it"},
      {"keep", Type::data, Required::no,
       "stores response data as secrets. keep = \"name\" stores the whole body. keep = { name = "
       "\"/json/pointer\" } stores one field of the decoded body. keep = { \"/json/pointer\" } "
       "stores every string under the pointer, and omits the body from the result"},
      kPlainOption};
}

std::vector<Option> body_options() {
  return {{"body", Type::bytes, Required::no, "the raw request body"},
          {"json", Type::data, Required::no, "a value to send as a JSON body"},
          {"form", Type::table, Required::no, "fields to send as a URL-encoded form"}};
}

std::vector<Option> effect_options() {
  return {{"reads", Type::boolean, Required::no, "true: the request is read-only"},
          {"idempotent", Type::boolean, Required::no,
           "true: repeating the request has the same effect as sending it once"},
          kAsOption,
          kIntentOption};
}

Option follow_option() {
  return {"follow_redirects", Type::boolean, Required::no,
          "true: follow up to ten redirects (GET and HEAD only); credentials are not sent to other "
          "hosts"};
}

Result response() {
  return table_with(
      {{"status", "integer"},
       {"headers", "table<string, string>", "response headers, with lowercase names"},
       {"body", "string?", "the response body; reading it fails if it is not UTF-8"},
       {"base64", "string?", "the response body as base64, if it is not UTF-8"},
       {"value", "any",
        "the decoded body; nil if it is empty or its type is not JSON. Reading it fails if the "
        "JSON "
        "is invalid. Null fields read as nil (see json.decode)"},
       {"unreadable_fields", "table<string, string>?", "why body or value cannot be read"},
       {"ms", "integer", "duration in milliseconds"}});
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

Function acting(std::string_view name, std::string_view summary, Task<Json> (*run)(Call&),
                std::string (*describe)(Call&)) {
  return {.name = name,
          .effect = Effect::once,
          .effect_of = effect_of_acting,
          .summary = summary,
          .options = joined(joined(common_options(), body_options()), effect_options()),
          .returns = response(),
          .errors = errors(),
          .run = run,
          .describe = describe};
}

Function request_function() {
  Function function =
      acting("request",
             "Sends a request with any method. GET and HEAD are read-only. Other methods are sent "
             "at most once, unless the `reads` or `idempotent` option is set.",
             request, describe_any_method);
  function.effect_of = effect_of_request;
  function.options =
      joined({{"method", Type::string, Required::yes, "the HTTP method: GET, POST, …"}},
             joined(function.options, {follow_option()}));
  return function;
}

std::vector<Option> download_options() {
  const std::vector<Option> common = common_options();
  std::vector<Option> options = {
      common.front(),
      positional({"path", Type::path, Required::yes, "the file to create or replace"}),
      {"sha256", Type::string, Required::no,
       "the expected SHA-256 in hexadecimal; if the file already has it, no request is sent"},
      {"mode", Type::string, Required::no,
       "octal, such as \"0755\"; default: the mode of the existing file, or 0666 limited by the "
       "umask or default ACL"},
      {"parents", Type::boolean, Required::no, "true: create missing parent directories"},
      {"decompress", Type::boolean, Required::no,
       "for a response with a Content-Encoding: true decompresses gzip or deflate, and false "
       "stores the body as it is sent"},
      with_fallback({"stall_timeout", Type::duration, Required::no,
                     "how long to wait for more data; the total duration is not limited"},
                    "60s"),
      with_fallback(follow_option(), true)};
  for (const Option& option : common) {
    const std::string_view name = option.name;
    if (name == "query" || name == "headers" || name == "basic" || name == "bearer" ||
        name == "connect_timeout" || name == "ca_file") {
      options.push_back(option);
    }
  }
  return options;
}

Function download_function() {
  return {
      .name = "download",
      .effect = Effect::idempotent,
      .summary =
          "Downloads a file of any size and verifies its checksum. An interrupted download "
          "continues where it stopped. The destination never contains a partial file.",
      .options = download_options(),
      .returns = table_with({{"path", "string"},
                             {"size", "integer", "in bytes"},
                             {"sha256", "string", "in lowercase hexadecimal"},
                             {"changed", "boolean", "false if the file was already up to date"}}),
      .errors = {Code::checksum_mismatch, Code::url_invalid, Code::http_connection,
                 Code::http_timed_out, Code::http_tls, Code::http_status, Code::http_too_large,
                 Code::http_request_lost, Code::http_unavailable, Code::file_unwritable,
                 Code::file_unreadable, Code::option_invalid},
      .run = http::download,
      .describe = http::describe_download,
      .preview = http::preview_download,
      .handles_overlay = true};
}

}  // namespace

Module http_module() {
  return {
      .name = "http",
      .summary = "HTTP requests. TLS certificates are always verified.",
      .functions = {reading("get", "Sends a GET request.", get),
                    reading("head", "Sends a HEAD request, which returns only the headers.", head),
                    acting("post",
                           "Sends a POST request. It is sent at most once, even if no response "
                           "arrives, unless the `reads` or `idempotent` option is set.",
                           post, describe_post),
                    acting("put",
                           "Sends a PUT request. It is sent at most once, unless the `idempotent` "
                           "option is set.",
                           put, describe_put),
                    acting("patch",
                           "Sends a PATCH request. It is sent at most once, unless the "
                           "`idempotent` option is set.",
                           patch, describe_patch),
                    acting("delete",
                           "Sends a DELETE request. It is sent at most once, unless the "
                           "`idempotent` option is set.",
                           remove, describe_delete),
                    request_function(), download_function()}};
}

}  // namespace runbook
