#include "modules/nomad/diagnosis.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http.h"
#include "modules/tool.h"

namespace runbook::nomad {

namespace {

using tool::Prospect;
using tool::Row;

constexpr std::size_t kMostWords = 400;

constexpr Row leaderless(std::string_view words, std::string_view sentence) {
  return {words, Code::nomad_unreachable, sentence, {}, Prospect::passes};
}
constexpr Row invalid(std::string_view words) {
  return {words, Code::nomad_job_invalid, "the job is invalid"};
}

constexpr std::array kRows{
    leaderless("No cluster leader", "the cluster has no leader"),
    leaderless("Not ready to serve consistent reads", "the new cluster leader is not ready yet"),
    Row{"No path to region", Code::nomad_not_found, "there is no such region",
        "to list the regions, run: nomad server members"},
    Row{"ACL token not found", Code::nomad_login, "the token is not recognised"},
    Row{"ACL token expired", Code::nomad_login, "the token has expired"},
    Row{"token is invalid", Code::nomad_login, "the token is invalid"},
    Row{"issing Vault token", Code::nomad_login, "the cluster requires a Vault token for this job",
        "set vault_token = secret(…), then runbook resume"},
    Row{"Vault token", Code::nomad_login, "the Vault token was rejected for this job",
        "set vault_token to a token with the policies that the job requests, then runbook resume"},
    Row{"consul token denied", Code::nomad_login, "the Consul token was rejected for this job",
        "set consul_token to a token with permission to register the job's services, then runbook "
        "resume"},
    Row{"dispatch, and scale are disabled", Code::nomad_refused,
        "job registration is disabled in the cluster",
        "to check the setting, run: nomad operator scheduler get-config; once registration is "
        "enabled, run: runbook resume"},
    Row{"Permission denied", Code::nomad_forbidden, "the token lacks the required permission"},
    Row{"filesystem function disabled", Code::nomad_job_invalid,
        "the job file reads other files, which the API does not allow"},
    Row{"does not have an attribute named", Code::nomad_job_invalid,
        "the job file refers to an undeclared name"},
    Row{"Unset variable", Code::nomad_job_invalid, "a variable in the job file has no value",
        "set variables = { NAME = … }, then runbook resume"},
    Row{"Failed to parse job", Code::nomad_job_invalid, "the job file cannot be parsed"},
    Row{"in nonexistent namespace", Code::nomad_not_found, "there is no such namespace",
        "to list the namespaces, run: nomad namespace list; to create one, run: nomad namespace "
        "apply NAME"},
    Row{"nforcing ", Code::nomad_changed, "the job was modified concurrently"},
    Row{"cannot update", Code::nomad_job_invalid, "the type of an existing job cannot be changed",
        "remove the existing job with nomad job stop -purge ID, then runbook resume"},
    invalid("validation failed"),
    invalid("error occurred:"),
    invalid("errors occurred:"),
    Row{"annot unmarshal", Code::nomad_job_invalid, "a field of the job has the wrong type",
        "durations are in nanoseconds: 30 s is 30e9"},
    Row{"unknown task name", Code::nomad_not_found, "the allocation has no such task"},
    Row{"Unknown allocation", Code::nomad_not_found, "the allocation and its logs no longer exist"},
    Row{"No path to node", Code::nomad_not_found, "the allocation's node is unreachable"},
    Row{"not found", Code::nomad_not_found, "the requested object does not exist"},
};

/// After these the request may have been carried out all the same.
constexpr std::array<std::string_view, 8> kUnclear{
    "leadership lost", "timed out", "timeout",  "EOF",
    "connection",      "rpc error", "deadline", "raft"};

Error unexplained(int status, const std::string& body, const std::string& words) {
  if (is_transient_status(status)) {
    return tool::with_prospect(
        Error(Code::nomad_unreachable,
              fmt::format("the server responded with HTTP {}: {}", status, words)),
        Prospect::unclear);
  }
  if (status == 404 && words.empty()) {
    return Error(Code::nomad_refused,
                 "API endpoint not found: the server is not Nomad, or its version is too old",
                 "correct the address option, then runbook resume")
        .with_effect(EffectDone::none);
  }
  const bool is_unclear =
      status >= 500 && (body.starts_with('<') || std::ranges::any_of(kUnclear, [&](auto part) {
                          return words.find(part) != std::string::npos;
                        }));
  Error error(Code::nomad_refused,
              fmt::format("Nomad rejected the request ({}): {}", status, words));
  return error.with_effect(is_unclear ? EffectDone::unknown : EffectDone::none);
}

}  // namespace

std::string words_of(const std::string& body) {
  constexpr std::string_view kFrame = " occurred:";
  const std::string text = body_excerpt(body);
  std::string words;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t*")));
    if (line.ends_with(kFrame)) {  // "Task t validation failed: 1 error occurred:"
      line = line.substr(0, line.find_last_of(':', line.size() - kFrame.size()) + 1);
    }
    if (!line.empty()) {
      words += words.empty() ? "" : words.ends_with(':') ? " " : "; ";
      words += line;
    }
  }
  return one_line(words, kMostWords);
}

Error diagnose(bool is_read, int status, const std::string& body) {
  const std::string words = words_of(body);
  const Row* row = tool::row_of(kRows, body);
  Error error = row == nullptr ? unexplained(status, body, words)
                               : tool::with_prospect(
                                     Error(row->code, fmt::format("{}: {}", row->sentence, words),
                                           std::string(row->hint)),
                                     row->prospect);
  error.detail = {{"status", status}, {"said", words}};
  return is_read ? error.with_effect(EffectDone::none) : error;
}

}  // namespace runbook::nomad
