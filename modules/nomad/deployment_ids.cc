#include "modules/nomad/deployment_ids.h"

#include "modules/nomad/fields.h"

namespace runbook::nomad {
namespace {

/// Returns the ID of the new version, or of one that is `age` versions older.
std::vector<std::string> version_ids(const Json& options, const Json& result, int age) {
  if (!flag_in(result, "changed")) {
    return {};
  }
  return {dump_json({"nomad", field(options, "address"), field(options, "region"),
                     field(result, "namespace"), field(result, "id"),
                     number_in(result, "version") - age})};
}

}  // namespace

std::vector<std::string> deployed_ids(const Json& options, const Json& result) {
  return version_ids(options, result, 0);
}

std::vector<std::string> rolled_back_ids(const Json& options, const Json& result) {
  return version_ids(options, result, 1);
}

}  // namespace runbook::nomad
