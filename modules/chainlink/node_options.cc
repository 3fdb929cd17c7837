#include "modules/chainlink/node_options.h"

#include <fmt/format.h>

#include <algorithm>

#include "modules/declaration.h"

namespace runbook::chainlink {

std::vector<Option> with_connection(std::vector<Option> more) {
  return joined(
      std::move(more),
      {{"url", Type::url, Required::yes, "URL of the node, such as https://node1.example"},
       {"node", Type::string, Required::no,
        "name to show for the node in messages; default: the node's address"},
       {"email", Type::string, Required::no, "email address of the API user"},
       {"password", Type::secret, Required::no, "password of the API user"},
       {"credentials", Type::secret, Required::no,
        "email address and password on two lines, as in the node's API credentials file; an "
        "alternative to the email and password options"},
       {"api_key", Type::secret, Required::no,
        "API access key; an alternative to the email and password options"},
       {"api_secret", Type::secret, Required::no, "secret of the API key given in api_key"},
       {"ca_file", Type::string, Required::no,
        "CA bundle (PEM) to use instead of the system trust store, relative to the project root"},
       with_fallback({"timeout", Type::duration, Required::no,
                      "timeout for the whole call, including login and rate-limit waits"},
                     "1m"),
       with_fallback({"request_timeout", Type::duration, Required::no, "timeout for each request"},
                     "30s")});
}

std::vector<Code> with_connection_errors(std::vector<Code> more) {
  return joined(std::move(more), {Code::chainlink_unreachable, Code::chainlink_login,
                                  Code::chainlink_rate_limited, Code::chainlink_refused,
                                  Code::chainlink_failed, Code::http_tls, Code::http_too_large,
                                  Code::url_invalid, Code::option_invalid, Code::http_unavailable});
}

std::string digits_option(const Call& call, const char* name) {
  const Json& given = call.options().at(name);
  const std::string text = given.is_number_integer() ? given.dump()
                           : given.is_string()       ? given.get<std::string>()
                                                     : "";
  const bool is_number =
      !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
  if (!is_number || text.size() > 20 || (text.size() > 1 && text.front() == '0')) {
    refuse(Code::option_invalid,
           fmt::format("option \"{}\" must be a non-negative integer, not {}", name, given.dump()));
  }
  return text;
}

}  // namespace runbook::chainlink
