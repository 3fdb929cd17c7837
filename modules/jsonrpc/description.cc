#include "modules/jsonrpc/description.h"

#include <fmt/format.h>

#include <vector>

#include "engine/base/url.h"
#include "engine/io/http/http_text.h"

namespace runbook {
namespace {

std::string described_endpoint(const std::string& url) {
  try {
    return shown_url(url);
  } catch (const Error&) {  // a secret's placeholder is not a valid URL
    return std::string(split_url(url).host);
  }
}

std::string described_method(const Json& request) {
  if (!request.is_object()) {
    return "(invalid)";
  }
  std::string method = string_field(request, "method");
  const Json params = request.value("params", Json());
  if (params.empty()) {
    return method;
  }
  const std::string encoded = params.dump(-1, ' ', false, Json::error_handler_t::replace);
  return fmt::format("{} ({} bytes of parameters)", method, encoded.size());
}

}  // namespace

std::string describe_jsonrpc_request(Call& call) {
  std::vector<std::string> methods;
  for (const Json& request : call.options().value("calls", Json::array({call.options()}))) {
    methods.push_back(described_method(request));
  }
  return fmt::format("POST {} {}", described_endpoint(call.text("url")), fmt::join(methods, ", "));
}

}  // namespace runbook
