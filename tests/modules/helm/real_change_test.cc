// The primitives with the real helm, 4 and 3, on a real control plane: the second tier.
#include <filesystem>

#include "engine/base/fs/file.h"
#include "tests/modules/helm/chart_server.h"
#include "tests/modules/helm/helm_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A release is installed, upgraded, taken back and uninstalled", "[.releases]") {
  const HelmVersion version = GENERATE(HelmVersion::four, HelmVersion::three);
  const HelmProject project(version, R"lua(
local password = secret("WEB_PASSWORD", { env = "WEB_PASSWORD" })
local done = {}
local function act(name, fn) done[name] = step(name, fn) end
local function deploy(values, more)
  local options = { "web", "charts/web", values = values, timeout = "1m" }
  for key, value in pairs(more or {}) do options[key] = value end
  return cluster:upgrade(options)
end
act("none", function() return { status = cluster:status("web") == nil, history = cluster:history("web") } end)
act("planned", function() return cluster:diff { "web", "charts/web" } end)
act("install", function()
  return deploy { password = password, chain = 11155111, claim = true }
end)
act("compare", function()
  return cluster:diff { "web", "charts/web", values = { image = "web:2", claim = true, hook = "yes" } }
end)
act("upgrade", function() return deploy({ image = "web:2", claim = true }) end)
act("fail", function()
  local ok, failure = pcall(deploy, { node = "still", claim = true }, { timeout = "3s" })
  return { ok = ok, code = failure.code, message = failure.message }
end)
act("fail again", function()
  return pcall(deploy, { node = "still", claim = true }, { timeout = "3s" })
end)
act("back", function() return cluster:rollback { "web", timeout = "1m" } end)
act("status", function() return cluster:status { "web", revision = 1, manifest = true } end)
act("history", function() return #cluster:history("web") end)
act("run", function() return cluster:run { "get", "values", "web", reads = true, decode = "yaml" }.value end)
act("uninstall", function() return cluster:uninstall("web") end)
act("again", function() return cluster:uninstall("web") end)
output(done)
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err << ran.out);
  REQUIRE(ran.exit == 0);
  const Json done = project.outputs();
  INFO(done.dump(1));
  CHECK(done.at("none").at("status") == true);
  CHECK_THAT(done.at("planned").at("text").get<std::string>(),
             ContainsSubstring("+ Deployment/web"));
  CHECK(done.at("install").at("installed") == true);
  CHECK(done.at("install").at("chart") == "web-1.2.0");
  CHECK_THAT(done.at("compare").at("text").get<std::string>(),
             ContainsSubstring("spec.template.spec.containers[web].image: \"web:1\" → \"web:2\"") &&
                 ContainsSubstring("~ Secret/login stringData.password: \"(redacted)\", changed") &&
                 ContainsSubstring("data.chain: \"11155111\" → \"1\""));
  CHECK(done.at("compare").at("hooks") == Json::array({"pre-upgrade Job/migrate"}));
  CHECK(done.at("upgrade").at("revision") == 2);
  CHECK(done.at("fail").at("ok") == false);
  CHECK(done.at("fail").at("code") == "RB3109");
  CHECK(done.at("back").at("from") == 4);
  CHECK(done.at("back").at("to") == 2);
  CHECK(done.at("back").at("revision") == 5);
  CHECK(done.at("status").at("values").at("password") == "(redacted)");
  CHECK(done.at("status").at("values").at("chain") == 11155111);
  CHECK(done.at("status").at("manifest").size() == 4);
  CHECK(done.at("history") == 5);
  CHECK(done.at("run").at("image") == "web:2");
  CHECK(done.at("uninstall").at("kept") == Json::array({"ConfigMap/data"}));
  CHECK(done.at("again").at("was_there") == false);
}

TEST_CASE("A chart comes from an archive, a repository or a registry", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), "");
  REQUIRE(project.helm({"package", "charts/web"}).exit == 0);
  REQUIRE(project.helm({"repo", "index", "."}).exit == 0);
  const ChartServer server(project.folder.read("web-1.2.0.tgz"), project.folder.read("index.yaml"),
                           "ci:hunter2-hunter2");
  const std::string registry = "\"" + server.registry() +
                               "/charts/web\", version = \"1.2.0\", flags = { "
                               "[\"plain-http\"] = true }, login = { username = \"ci\", password = "
                               "secret(\"WEB_PASSWORD\", { env = \"WEB_PASSWORD\" }) }";
  for (const std::string& chart :
       {std::string("\"./web-1.2.0.tgz\""), "\"web\", repository = \"" + server.repository() + "\"",
        registry}) {
    INFO(chart);
    project.write_recipe("local options = { 'web', " + chart + R"lua( }
step('compare', function() return cluster:diff(options) end)
output(step('upgrade', function()
  options.crds = true
  return cluster:upgrade(options)
end))
)lua");
    const Ran ran = project.type({"run", "--fresh", "r.lua"});
    INFO(ran.err);
    REQUIRE(ran.exit == 0);
    CHECK(project.outputs().at("chart") == "web-1.2.0");
  }
}

TEST_CASE(
    "CustomResourceDefinitions are brought up to date if wanted, and named when they are left",
    "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), R"lua(
step("install", function() return cluster:upgrade { "web", "charts/web" } end)
step("change", function()
  local fs = require "fs"
  local file = "charts/web/crds/widgets.yaml"
  fs.write(file, (fs.read(file):gsub("size", "weight")))
end)
step("leave", function() return cluster:upgrade { "web", "charts/web" } end)
local kubectl = require "kubectl"
local function is_known(field)
  local known = kubectl.get { "crd/widgets.example.test", context = "admin" }
  return known.spec.versions[1].schema.openAPIV3Schema.properties[field] ~= nil
end
local left = step("look", function() return is_known "size" end)
step("renew", function() return cluster:upgrade { "web", "charts/web", crds = true } end)
local renewed = step("look again", function() return is_known "weight" and not is_known "size" end)
output { left = left, renewed = renewed,
  kept = step("remove", function() return cluster:uninstall("web").kept end) }
)lua");
  const std::string widgets = read_file(SOURCE_FOLDER "/tests/modules/helm/widgets.yaml");
  project.folder.write("charts/web/crds/widgets.yaml", widgets);
  project.folder.write("charts/web/charts/part/Chart.yaml",
                       "apiVersion: v2\nname: part\nversion: 1.0.0\n");
  std::string others = widgets;
  for (std::size_t at = 0; (at = others.find("idget", at)) != std::string::npos;) {
    others.replace(at, 1, "a");
  }
  project.folder.write("charts/web/charts/part/crds/wadgets.yaml", others);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(project.outputs() == Json{{"left", true},
                                  {"renewed", true},
                                  {"kept",
                                   {"CustomResourceDefinition/wadgets.example.test",
                                    "CustomResourceDefinition/widgets.example.test"}}});
  REQUIRE(project.space.kubectl({"delete", "crd", "wadgets.example.test", "widgets.example.test"})
              .exit == 0);
}

TEST_CASE("The examples do what they say", "[.releases]") {
  const HelmProject project(HelmVersion::four, "");
  const std::filesystem::path examples =
      std::filesystem::path(SOURCE_FOLDER) / "modules/helm/examples";
  for (const char* name : {"connect", "upgrade", "upgrade", "diff", "status", "history", "rollback",
                           "run", "uninstall"}) {
    INFO(name);
    std::string recipe = read_file(examples / (std::string(name) + ".lua"));
    const std::string space = "namespace = \"web\"";
    if (const std::size_t at = recipe.find(space); at != std::string::npos) {
      recipe.replace(at, space.size(), "namespace = \"" + project.space.name() + "\"");
    }
    project.folder.write("example.lua", recipe);
    const Ran ran = project.type({"run", "--fresh", "example.lua"});
    INFO(ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(project.history().empty());
}
