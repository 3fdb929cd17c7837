// run: any other request to the API.

#include <fmt/format.h>

#include "engine/base/json_exchange.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "engine/io/http/http_url.h"
#include "modules/declaration.h"
#include "modules/nomad/agent.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/preview.h"
#include "modules/nomad/requested_change.h"
#include "modules/nomad/shown_job.h"

namespace runbook::nomad {

namespace {

std::string method_in(const Json& options) {
  std::string method = string_field(options, "method");
  for (char& letter : method) {
    letter = letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
  }
  return method;
}

Effect effect_of_method(const Json& options) {
  return method_in(options) == "GET" ? Effect::read : effect_by_options(options);
}

std::string with_query(const Call& call, std::string path) {
  if (!path.starts_with("/v1/")) {
    refuse(Code::option_invalid, "path must start with /v1/", "for example, /v1/nodes");
  }
  const Json none = Json::object();
  const Json& query = call.has("query") ? call.options().at("query") : none;
  for (const auto& [name, value] : query.items()) {
    path += fmt::format(
        "{}{}={}", path.find('?') == std::string::npos ? '?' : '&', percent_encode(name),
        percent_encode(value.is_string() ? value.get<std::string>() : value.dump()));
  }
  return path;
}

std::string checked_body(const Call& call) {
  if (!call.has("json")) {
    return {};
  }
  Json body = call.options().at("json");
  if (body.contains("Job")) {
    drop_submission_fields(body.at("Job"));
  }
  if (effect_of_method(call.options()) != Effect::read && !call.flag(kLiteralMasks)) {
    reject_masked_job(body, "json");
  }
  return dump_request_json(body);
}

Task<Preview> preview_request(Call& call) {
  checked_body(call);
  if (effect_of_method(call.options()) == Effect::once) {
    co_return Preview::change();
  }
  co_return Preview::unpredicted();
}

Task<Json> run_request(Call& call) {
  Agent agent(call);
  std::string path = with_query(call, call.text("path"));
  const std::string endpoint = path.substr(0, path.find('?'));
  if (call.is_dry_run() && endpoint.starts_with("/v1/client/") && endpoint.ends_with("/gc")) {
    abandon_step(endpoint + " deletes allocation directories, even as a GET request");
  }
  std::string body = checked_body(call);
  Json job;
  if (effect_of_method(call.options()) != Effect::read) {
    job = co_await read_requested_job(call);
  }
  const HttpResponse response = co_await agent.ask(method_in(call.options()), std::move(path),
                                                   std::move(body), std::chrono::milliseconds{0});
  try {
    if (!job.is_null()) {
      co_await record_requested_change(call, job);
    }
  } catch (const Error& error) {  // the request has succeeded, so the call must not fail
    call.announce("note: cannot read the job that later calls would check: " + error.message);
  }
  Json result = {{"status", response.status},
                 {"value", try_parse_json(response.body).value_or(Json())}};
  if (is_utf8(response.body)) {
    result["body"] = response.body;
  } else {
    result["base64"] = to_base64(response.body);
    result["unreadable_fields"]["body"] = "the response body is not valid UTF-8";
  }
  co_return result;
}

}  // namespace

Function run_function() {
  return {.name = "run",
          .effect = Effect::once,
          .effect_of = effect_of_method,
          .summary =
              "Sends any other API request with the cluster's token and namespace. GET requests "
              "are read-only. Other methods are non-idempotent (effect class `once`) unless the "
              "`idempotent` or `reads` option is set.",
          .options = with_agent(
              {positional({"method", Type::string, Required::yes, "GET, PUT, POST or DELETE"}),
               positional({"path", Type::string, Required::yes, "such as /v1/job/import/dispatch"}),
               {"query", Type::table, Required::no, "query parameters"},
               {"json", Type::data, Required::no, "request body, encoded as JSON"},
               kReadsOption,
               kIdempotentOption,
               kAsOption,
               kIntentOption,
               kKeepOption}),
          .returns = table_with(
              {{"status", "integer"},
               {"body", "string?", "the response body; reading it fails if it is not UTF-8"},
               {"base64", "string?", "the response body as base64, if it is not UTF-8"},
               {"value", "any", "the decoded body; nil if it is not JSON"},
               {"unreadable_fields", "table<string, string>?", "why body cannot be read"}}),
          .errors = with_agent_errors({Code::nomad_job_invalid, Code::nomad_changed,
                                       Code::secret_missing, Code::mask_in_input}),
          .returns_configuration = true,
          .run = run_request,
          .describe = describe_api_request,
          .preview = preview_request};
}

}  // namespace runbook::nomad
