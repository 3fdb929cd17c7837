#pragma once
// Asks the HTTP API of a Nomad cluster for one call: with its token, in its namespace, and with
// errors that explain Nomad's words.

#include "engine/io/http/http.h"
#include "engine/module/module.h"

namespace runbook::nomad {

/// The client of a cluster, for one call. A path is that of the API: "/v1/jobs".
class Agent {
 public:
  /// Reads the options of with_agent(). Throws Error(Code::option_invalid) if the address has a ?
  /// or #, or if the token is no secret. REQUIRES: `call` outlives it.
  explicit Agent(Call& call);

  /// Returns the JSON of a 2xx answer. Throws what diagnose() makes of another answer, or an Error
  /// of the codes in with_agent_errors(), such as json_invalid for an empty body. Its effect is
  /// none for a GET, and if Nomad has surely done nothing; otherwise unknown.
  Task<Json> get(std::string path);
  /// Does the same, but returns nullopt if Nomad says that there is no such thing.
  Task<std::optional<Json>> find(std::string path);
  /// Sends a request that acts, with a body unless that is null. Returns and throws as get().
  Task<Json> send(std::string method, std::string path, Json body);
  /// Returns a 2xx answer as it is. Throws as get(). The answer may take longer than
  /// request_timeout by `more`.
  Task<HttpResponse> ask(std::string method, std::string path, std::string body,
                         std::chrono::milliseconds more);
  /// Returns when what is at `path` has changed since the last call, and after some 5 s at most;
  /// the first call returns soon. Throws as get(). REQUIRES: no ? in `path`.
  Task<void> await_change(std::string path);

  /// Returns a command that can be pasted: "nomad job status -namespace=web ID". Quotes the
  /// argument for a shell; an empty one is left out.
  std::string command(std::string_view words, std::string_view argument) const;

  const std::string& space() const { return space_; }  ///< the namespace
  /// Changes the namespace, since a job file may name its own.
  void enter(std::string space) { space_ = std::move(space); }

 private:
  /// Returns any answer, whatever its status.
  Task<HttpResponse> exchange(std::string method, std::string path, std::string body,
                              std::chrono::milliseconds more);
  /// Asks about the token of a request that was forbidden. Returns nomad_login if it is missing,
  /// unknown or expired, else `error` with what it lacks.
  Task<Error> who_may_not(std::string method, std::string path, Error error);
  /// Returns the name of the secret that the recipe gives as token, or "NAME".
  std::string token_name() const;

  Call& call_;
  std::string address_;  ///< without a / at its end
  std::string space_;
  std::map<std::string, std::uint64_t> indexes_;  ///< by path: of the last change that was seen
};

/// Returns "/v1/job/ID" and then `what`, such as "/versions".
std::string job_path(std::string_view id, std::string_view what = {});

/// Returns `own` and the options that say which cluster, who asks, and how long.
std::vector<Option> with_agent(std::vector<Option> own);
/// Returns `own` and the errors of every request.
std::vector<Code> with_agent_errors(std::vector<Code> own);

}  // namespace runbook::nomad
