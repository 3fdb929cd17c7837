#include "engine/web/http/access.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/identity.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "engine/base/url.h"
#include "engine/web/http/listener.h"

namespace runbook::web {

namespace {

/// Compares hashes, so that the time taken reveals nothing about the secret.
bool is_same_secret(const std::string& given, const std::string& secret) {
  return hmac_sha256(secret, given) == hmac_sha256(secret, secret);
}

/// Returns the origin as a browser writes it.
std::string origin_of(const std::string& url) {
  const UrlParts parts = split_url(url);
  const bool is_default =
      parts.port.empty() || parts.port == (parts.scheme == "https" ? "443" : "80");
  return lower_case(fmt::format("{}://{}{}{}", parts.scheme, parts.host, is_default ? "" : ":",
                                is_default ? "" : parts.port));
}

}  // namespace

std::vector<std::string> comma_list(std::string_view text) {
  std::vector<std::string> items;
  while (!text.empty()) {
    if (text.front() == ',' || text.front() == ' ') {
      text.remove_prefix(1);
    } else {
      const std::string_view item = take_until(text, ",");
      items.emplace_back(item.substr(0, item.find_last_not_of(' ') + 1));
    }
  }
  return items;
}

Access::Access(AccessPolicy policy)
    : policy_(std::move(policy)),
      account_{user_name(), group_names(), false, !policy_.is_read_only, !policy_.is_read_only},
      public_origin_(origin_of(policy_.public_url)) {}

void Access::check_origin(const Request& request) const {
  const std::string direct_origin = "http://" + lower_case(request.header("host"));
  const std::string host(split_url(direct_origin).host);
  if (policy_.has_proxy && host != split_url(public_origin_).host) {
    reject(403, "the Host header does not match web.url in runbook.yaml",
           "open that URL, and make the proxy pass the Host header on");
  }
  if (!policy_.has_proxy && !is_loopback_host(host)) {  // any port, because ssh -L may change it
    reject(403, "the Host header is not a loopback address",
           "open the URL that runbook serve printed");
  }
  const std::string origin = request.header("origin");
  if ((!origin.empty() || request.method == "POST") &&
      origin != (policy_.has_proxy ? public_origin_ : direct_origin)) {
    reject(403, "the request does not come from this server's own page",
           "behind a proxy, web.url in runbook.yaml must be the URL that the browser shows");
  }
}

User Access::authenticate(const Request& request) const {
  if (policy_.has_proxy) {
    return proxied_user(request);
  }
  if (!is_same_secret(request.header("x-runbook-token"), policy_.secret)) {
    reject(401, "the access token is missing or wrong", "open the URL that runbook serve printed");
  }
  if (!request.header(lower_case(policy_.user_header)).empty()) {
    reject(403, "the request names a user, but the server trusts no proxy",
           "start it with runbook serve --proxy-secret-file FILE");
  }
  return account_;
}

User Access::proxied_user(const Request& request) const {
  if (!is_same_secret(request.header("x-runbook-proxy-secret"), policy_.secret)) {
    reject(403, "the request did not come through the proxy",
           "the proxy must send the shared secret in the header X-Runbook-Proxy-Secret");
  }
  // A browser sends the proxy's cookies for any site, but this header only for our own page.
  if (!request.headers.contains("x-runbook-token")) {
    reject(403, "the request lacks the header X-Runbook-Token");
  }
  const std::string name = request.header(lower_case(policy_.user_header));
  const std::string groups = request.header(lower_case(policy_.groups_header));
  if (name.empty() || name.size() > 256 || !is_utf8(name) || !is_utf8(groups)) {
    reject(403, "the proxy did not name a valid user",
           fmt::format("the proxy must send the header {}, in UTF-8", policy_.user_header));
  }
  User user{name, comma_list(groups), true};
  const auto names_user = [&user](const std::string& entry) {
    return entry.starts_with('@') ? std::ranges::count(user.groups, entry.substr(1)) > 0
                                  : entry == user.name;
  };
  if (!policy_.is_read_only) {
    user.may_operate = std::ranges::any_of(policy_.operators, names_user);
    user.may_answer = user.may_operate || !policy_.approvers ||
                      std::ranges::any_of(*policy_.approvers, names_user);
    user.is_unlisted = !user.may_answer;
  }
  return user;
}

}  // namespace runbook::web
