// Integration tests of a chart's CRDs in upgrade and diff, with helm 4 and 3.
#include "tests/modules/helm/helm_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// CRDs are cluster-wide, so each project has its own API group.
std::string group_of(const HelmProject& project) {
  return project.space.name() + ".test";
}

std::string gizmo_crd(const HelmProject& project, const std::string& properties) {
  return "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
         "metadata: {name: gizmos." +
         group_of(project) + "}\nspec:\n  group: " + group_of(project) +
         "\n  scope: Namespaced\n  names: {plural: gizmos, kind: Gizmo}\n"
         "  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: "
         "{type: object, properties: {" +
         properties + "}}}}]\n";
}

/// Runs the Lua code as a step of a new run, and returns its result.
Json step_result(const HelmProject& project, const std::string& body) {
  project.write_recipe("output(step('act', function()\n" + body + "\nend))\n");
  const Ran ran = project.type({"run", "--fresh", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  return project.outputs();
}

constexpr const char* kSize = "size: {type: string}";
constexpr const char* kSizeAndColour = "size: {type: string}, colour: {type: string}";

}  // namespace

TEST_CASE("The CRDs of a disabled subchart are neither applied nor reported", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), "");
  project.folder.write("charts/web/Chart.yaml",
                       "apiVersion: v2\nname: web\nversion: 1.0.0\n"
                       "dependencies: [{name: op, version: 1.0.0, condition: op.enabled}]\n");
  project.folder.write("charts/web/charts/op/Chart.yaml",
                       "apiVersion: v2\nname: op\nversion: 1.0.0\n");
  project.folder.write("charts/web/charts/op/crds/g.yaml", gizmo_crd(project, kSize));
  project.folder.write("theirs.yaml", gizmo_crd(project, kSizeAndColour));
  REQUIRE(project.space
              .kubectl({"apply", "--server-side", "--field-manager=other-team", "--filename",
                        (project.folder.path() / "theirs.yaml").string()})
              .exit == 0);
  const auto has_colour = [&] {
    return project.space.kubectl({"get", "crd/gizmos." + group_of(project), "--output=json"})
               .out.find("colour") != std::string::npos;
  };
  const Json removed = step_result(project, R"lua(
    cluster:upgrade { 'web', 'charts/web', values = { op = { enabled = false } }, crds = true }
    cluster:upgrade { 'web', 'charts/web', reuse_values = true, crds = true }
    return cluster:uninstall 'web')lua");
  CHECK(removed.at("kept").empty());
  CHECK(has_colour());
  step_result(project, "return cluster:upgrade { 'web', 'charts/web', crds = true }");
  CHECK_FALSE(has_colour());
}

TEST_CASE("Upgrade and diff name a CRD that differs from the chart's", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), "");
  const std::string name = "gizmos." + group_of(project);
  project.folder.write("charts/web/crds/g.yaml", gizmo_crd(project, kSize));
  const Json same = step_result(project, R"lua(
    assert(not cluster:upgrade { 'web', 'charts/web' }.outdated_crds)
    return cluster:diff { 'web', 'charts/web' })lua");
  CHECK(same.at("text") == "");
  project.folder.write("charts/web/crds/g.yaml", gizmo_crd(project, kSizeAndColour));
  const Json newer = step_result(project, R"lua(return {
    plain = cluster:diff { 'web', 'charts/web' },
    applied = cluster:diff { 'web', 'charts/web', crds = true },
    upgraded = cluster:upgrade { 'web', 'charts/web' } })lua");
  INFO(newer.dump(1));
  CHECK(newer.at("plain").at("changed") == false);
  CHECK(newer.at("plain").at("outdated_crds") == Json::array({name}));
  CHECK_THAT(newer.at("plain").at("text").get<std::string>(),
             ContainsSubstring("! CustomResourceDefinition/" + name + " differs"));
  CHECK(newer.at("applied").at("changed") == true);
  CHECK_THAT(newer.at("applied").at("text").get<std::string>(),
             ContainsSubstring("~ CustomResourceDefinition/" + name) &&
                 ContainsSubstring("properties.colour"));
  CHECK(newer.at("upgraded").at("outdated_crds") == Json::array({name}));
}

TEST_CASE("A first diff shows a CRD together with an object of its kind", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), "");
  project.folder.write("charts/web/crds/g.yaml", gizmo_crd(project, kSize));
  project.folder.write(
      "charts/web/templates/g.yaml",
      "apiVersion: " + group_of(project) + "/v1\nkind: Gizmo\nmetadata: {name: g}\n");
  const Json diff = step_result(
      project, "return cluster:diff { 'web', 'charts/web', values = { hook = 'yes' } }");
  CHECK(diff.at("text") ==
        "+ CustomResourceDefinition/gizmos." + group_of(project) +
            "\n+ ConfigMap/settings\n+ Deployment/web\n+ Gizmo/g\n+ Secret/login");
  CHECK(diff.at("hooks") == Json::array({"pre-install Job/migrate"}));
  CHECK(diff.at("chart") == "web-1.2.0");
  project.folder.write("charts/web/templates/typo.yaml",
                       "apiVersion: typo.test/v1\nkind: Gizmo\nmetadata: {name: typo}\n");
  CHECK_THAT(project.type({"run", "--fresh", "r.lua"}).err, ContainsSubstring("RB3112"));
}
