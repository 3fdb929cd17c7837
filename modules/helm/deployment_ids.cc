#include "modules/helm/deployment_ids.h"

namespace runbook::helm {
namespace {

std::string revision_id(const Json& options, const Json& revision) {
  return dump_json({"helm", options.value("context", Json()), options.value("namespace", Json()),
                    options.value("release", Json()), revision});
}

}  // namespace

std::vector<std::string> deployed_ids(const Json& options, const Json& result) {
  if (!result.contains("revision")) {
    return {};
  }
  return {revision_id(options, result.at("revision"))};
}

std::vector<std::string> rolled_back_ids(const Json& options, const Json& result) {
  if (!result.contains("from") || result.at("from") == result.value("to", Json())) {
    return {};
  }
  return {revision_id(options, result.at("from"))};
}

}  // namespace runbook::helm
