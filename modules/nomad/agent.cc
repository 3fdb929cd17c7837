#include "modules/nomad/agent.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/advice_text.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "engine/io/http/retry_after.h"
#include "modules/declaration.h"
#include "modules/nomad/diagnosis.h"
#include "modules/nomad/fields.h"

namespace runbook::nomad {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds kRequestTimeout{30'000};
/// A server holds a write while its cluster elects a leader, or while Vault answers.
constexpr milliseconds kLongerForWrites{30'000};
constexpr std::string_view kBlocks = "5s";  // balancers cut what is idle for longer
constexpr milliseconds kLongerForBlocking{10'000};
constexpr milliseconds kBetweenLooks{500};
constexpr milliseconds kNoMore{0};

bool is_answered(int status) {
  return status >= 200 && status < 300;
}

/// What a policy has to allow for a request.
std::string_view capability_for(std::string_view method, std::string_view path) {
  const auto has = [&](std::string_view part) { return path.find(part) != path.npos; };
  if (has("/fs/logs/")) {
    return "read-logs";
  }
  if (has("/jobs/parse")) {
    return "parse-job";
  }
  return method == "GET" ? "read-job" : "submit-job";
}

/// A failure of the connection, as one of the cluster. It has the address and the reason already.
Error as_unreachable(Error error, bool is_read) {
  for (const char* alert : {"alert certificate required", "alert bad certificate"}) {
    if (error.message.find(alert) != std::string::npos) {
      Error unknown(
          Code::nomad_login, "the cluster requires a client certificate",
          "set the client_cert and client_key options of nomad.cluster, then runbook resume");
      return unknown.with_effect(EffectDone::none);
    }
  }
  if (error.code == Code::http_connection || error.code == Code::http_timed_out ||
      error.code == Code::http_request_lost) {
    const bool is_transient = error.transient;
    const EffectDone effect = error.effect;
    error = Error(Code::nomad_unreachable, error.message,
                  "check the address and the network connection (VPN), then runbook resume",
                  error.detail);
    error.with_transient(is_transient).with_effect(effect);
  }
  return is_read ? error.with_effect(EffectDone::none) : error;
}

}  // namespace

Agent::Agent(Call& call)
    : call_(call), address_(call.text("address")), space_(call.text_or("namespace", "default")) {
  if (address_.find_first_of("?#") != std::string::npos) {
    refuse(Code::option_invalid,
           "option \"address\" must be the cluster's base URL, without ? or #",
           "for example, https://nomad.example:4646");
  }
  while (address_.ends_with('/')) {
    address_.pop_back();
  }
  const bool is_plain =
      call.has("token") && call.host().secrets != nullptr && !call.holds_secret(call.text("token"));
  if (is_plain) {
    refuse(
        Code::option_invalid, "the token is not declared as a secret",
        "declare the token with secret(\"nomad\", { env = \"NOMAD_TOKEN\" }) or with param.secret");
  }
}

Task<HttpResponse> Agent::exchange(std::string method, std::string path, std::string body,
                                   milliseconds more) {
  const bool is_read = method == "GET";
  HttpRequest request;
  request.url =
      fmt::format("{}{}{}namespace={}", address_, path,
                  path.find('?') == std::string::npos ? '?' : '&', percent_encode(space_));
  if (call_.has("region")) {
    request.url += "&region=" + percent_encode(call_.text("region"));
  }
  request.method = std::move(method);
  request.body = std::move(body);
  if (call_.has("token")) {
    request.headers.emplace_back("X-Nomad-Token", call_.text("token"));
  }
  request.timeout = call_.duration_or("request_timeout", kRequestTimeout) + more;
  request.ca_file = call_.text_or("ca_file", "");
  request.client_certificate = call_.text_or("client_cert", "");
  request.client_key = call_.text_or("client_key", "");
  try {
    co_return co_await call_.host().http.send(std::move(request), call_.cancel());
  } catch (const Error& error) {
    throw as_unreachable(error, is_read);
  }
}

Task<HttpResponse> Agent::ask(std::string method, std::string path, std::string body,
                              milliseconds more) {
  HttpResponse response = co_await exchange(method, path, std::move(body), more);
  if (is_answered(response.status)) {
    co_return response;
  }
  Error error = diagnose(method == "GET", response.status, response.body);
  add_retry_after(error, response);
  if (error.code == Code::nomad_forbidden) {
    error = co_await who_may_not(std::move(method), std::move(path), error);
  }
  if (error.code == Code::nomad_login && call_.has("token") &&
      has_default_hint(error)) {  // it is not about Vault's or Consul's
    error.hint = fmt::format(
        "get a new token (nomad login, or nomad acl token create), then runbook resume "
        "--may-change {}",
        shell_word(token_name()));
  }
  throw error;
}

std::string Agent::token_name() const {
  if (const SecretVault* secrets = call_.host().secrets) {
    for (const auto& [name, value] : secrets->known()) {
      if (value == call_.text("token")) {
        return name;
      }
    }
  }
  return "NAME";
}

/// Nomad says the same of a token that has expired and of one that may not.
Task<Error> Agent::who_may_not(std::string method, std::string path, Error error) {
  if (!call_.has("token")) {
    Error none(Code::nomad_login, "the cluster requires an ACL token",
               "set token = secret(\"nomad\", { env = \"NOMAD_TOKEN\" }), then runbook resume");
    co_return none.with_effect(EffectDone::none);
  }
  const HttpResponse answer = co_await exchange("GET", "/v1/acl/token/self", "", kNoMore);
  if (!is_answered(answer.status)) {
    // Nomad 1.6 returns an expired token; later versions reject it.
    const bool is_expired = answer.body.find("ACL token expired") != std::string::npos;
    const char* message =
        is_expired ? "the token has expired" : "the cluster does not recognise the token";
    co_return Error(Code::nomad_login, message).with_effect(EffectDone::none);
  }
  const Json token = parse_json(answer.body, "Nomad's response to the token lookup");
  const std::string expires = string_field(token, "ExpirationTime");  // in UTC, as our own
  if (!expires.empty() && expires < format_timestamp(call_.host().loop.clock().now())) {
    co_return Error(Code::nomad_login, "the token expired at " + one_line(expires))
        .with_effect(EffectDone::none);
  }
  std::vector<std::string> policies;
  for (const Json& policy : field(token, "Policies")) {
    policies.push_back(policy.is_string() ? policy.get<std::string>() : "?");
  }
  error.message = fmt::format(
      "permission denied for token \"{}\" in namespace {}: the request requires {}; the token's "
      "policies: {}",
      one_line(string_field(token, "Name")), space_, capability_for(method, path),
      policies.empty() ? "none" : one_line(fmt::format("{}", fmt::join(policies, ", "))));
  co_return error;
}

Task<Json> Agent::get(std::string path) {
  const std::string what = "Nomad's response to GET " + path;
  const HttpResponse response = co_await ask("GET", std::move(path), "", kNoMore);
  co_return parse_json(response.body, what);
}

Task<std::optional<Json>> Agent::find(std::string path) {
  std::optional<Json> found;
  try {
    found = co_await get(std::move(path));
  } catch (const Error& error) {
    if (error.code != Code::nomad_not_found || error.detail.value("status", 0) != 404) {
      throw;
    }
  }
  co_return found;
}

Task<Json> Agent::send(std::string method, std::string path, Json body) {
  const std::string what = fmt::format("Nomad's response to {} {}", method, path);
  std::string text = body.is_null() ? std::string() : dump_json(body);
  const HttpResponse response =
      co_await ask(std::move(method), std::move(path), std::move(text), kLongerForWrites);
  try {
    co_return parse_json(response.body, what);
  } catch (Error& error) {  // the page of a proxy, which may have passed it on
    error.effect = EffectDone::unknown;
    throw;
  }
}

Task<void> Agent::await_change(std::string path) {
  co_await call_.host().loop.sleep(kBetweenLooks, call_.cancel());  // others change what is near it
  std::uint64_t& known = indexes_[path];
  std::string blocking =
      fmt::format("{}?index={}&wait={}", path, std::max<std::uint64_t>(known, 1), kBlocks);
  const HttpResponse response = co_await ask("GET", std::move(blocking), "", kLongerForBlocking);
  const std::string* header = response.header("x-nomad-index");
  const std::uint64_t index = header == nullptr ? 0 : std::strtoull(header->c_str(), nullptr, 10);
  known = index < known ? 0 : index;  // smaller after a restore of the servers
}

std::string Agent::command(std::string_view words, std::string_view argument) const {
  std::string text = fmt::format("nomad {} -namespace={}", words, shell_word(space_));
  if (call_.has("region")) {
    text += " -region=" + shell_word(call_.text("region"));
  }
  return argument.empty() ? text : fmt::format("{} {}", text, shell_word(argument));
}

std::string job_path(std::string_view id, std::string_view what) {
  return fmt::format("/v1/job/{}{}", percent_encode(id), what);
}

std::vector<Option> with_agent(std::vector<Option> own) {
  return joined(
      std::move(own),
      {{"address", Type::url, Required::yes,
        "URL of the cluster, such as https://nomad.example:4646"},
       {"token", Type::secret, Required::no, "ACL token, if the cluster has ACLs enabled"},
       {"region", Type::string, Required::no,
        "default: the region of the agent given by the address option"},
       {"namespace", Type::string, Required::no,
        "default: the namespace in the job file, or \"default\""},
       {"ca_file", Type::path, Required::no,
        "CA bundle (PEM) to use instead of the system trust store"},
       {"client_cert", Type::path, Required::no, "client certificate (PEM) for mutual TLS"},
       {"client_key", Type::path, Required::no, "private key (PEM) of the client certificate"},
       with_fallback(
           {"request_timeout", Type::duration, Required::no, "timeout for each API request"},
           "30s")});
}

std::vector<Code> with_agent_errors(std::vector<Code> own) {
  return joined(std::move(own), {Code::nomad_unreachable, Code::nomad_login, Code::nomad_forbidden,
                                 Code::nomad_not_found, Code::nomad_refused, Code::http_tls,
                                 Code::http_too_large, Code::json_invalid, Code::url_invalid,
                                 Code::option_invalid, Code::http_unavailable});
}

}  // namespace runbook::nomad
