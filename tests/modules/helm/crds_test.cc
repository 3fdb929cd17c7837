// Selecting a chart's CRDs from its rendering, and showing their changes.
#include "modules/helm/crds.h"

#include "modules/helm/crd_changes.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

std::string crd_named(const std::string& name) {
  return "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: " +
         name + "}\n";
}

}  // namespace

TEST_CASE("Only the CRDs in crds/ of enabled charts are selected", "[helm]") {
  const std::string registry = "Pulled: registry/web:1\nDigest: sha256:00\n";
  const std::string vendored = "# Source: upstream/templates/crd.yaml\n" + crd_named("own.a.test");
  const std::string shown = registry + "---\n" + vendored + "\n" + crd_named("disabled.a.test");
  const std::string rendered = registry + "---\n# Source: web/crds/own.yaml\n---\n" + vendored +
                               "\n---\n# Source: web/templates/crd.yaml\n" +
                               crd_named("templated.a.test");
  CHECK(labels_for_crds(enabled_crds(shown, rendered)) == ",a.test/own=crd");
}

TEST_CASE("The diff of a CRD is limited to 20 lines", "[helm]") {
  CrdChange change{"widgets.a.test", nullptr, {{"scope", "Cluster"}}};
  CHECK(crd_diff_lines(change) ==
        std::vector<std::string>{"+ CustomResourceDefinition/widgets.a.test"});
  change.live = change.wanted;
  for (int i = 0; i < 30; ++i) {
    change.wanted["field" + std::to_string(i)] = i;
  }
  const std::vector<std::string> lines = crd_diff_lines(change);
  CHECK(lines.size() == 20);
  CHECK(lines.back() == "~ CustomResourceDefinition/widgets.a.test: 11 more fields");
}
