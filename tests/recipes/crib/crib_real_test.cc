// recipes/crib on what is real: geth as the chain, an API server that has the nodes. The second
// tier.
#include <fmt/core.h>

#include <cstdlib>
#include <random>

#include "engine/base/fs/file.h"
#include "tests/fakes/tool/fake_tool.h"
#include "tests/modules/kubectl/control_plane.h"
#include "tests/recipes/crib/crib_dons.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kUp = "up";
/// Of a run of up that nothing interrupts.
constexpr int kEvents = 320;
using Words = std::vector<std::string>;

const Words kNodeNames = {"node-1", "node-2", "node-3", "node-4", "node-5"};
/// Of a cluster of two DONs.
const Words kNodeNamesOfTwoDons = {
    "0-ks-wf-bt-node1",    "0-ks-wf-node2",          "0-ks-wf-node3",       "0-ks-wf-node4",
    "0-ks-wf-node5",       "1-ks-str-trig-bt-node1", "1-ks-str-trig-node2", "1-ks-str-trig-node3",
    "1-ks-str-trig-node4", "1-ks-str-trig-node5"};

/// A node of CRIB as its chart makes it: Deployment, login, Service, host.
std::string node_manifest(const std::string& name) {
  return fmt::format(R"yaml(---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: app-{0}, labels: {{app: app}}}}
spec:
  selector: {{matchLabels: {{instance: {0}}}}}
  template:
    metadata: {{labels: {{app: app, instance: {0}}}}}
    spec:
      containers: [{{name: node, image: "example.test/chainlink:v7"}}]
      volumes:
      - {{name: toml, configMap: {{name: toml}}}}
      - {{name: creds, configMap: {{name: app-{0}-cm}}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {{name: app-{0}-cm}}
data: {{apicredentials: "admin@chain.link\\nlong password {0}\\n", node-password: "keystore of {0}"}}
---
apiVersion: v1
kind: Service
metadata: {{name: app-{0}}}
spec:
  selector: {{instance: {0}}}
  ports: [{{name: api, port: 6688}}, {{name: p2p, port: 6690}}, {{name: capabilities, port: 6691}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: app-{0}}}
spec:
  rules:
  - host: crib-{0}.example.test
    http:
      paths:
      - {{path: /, pathType: Prefix, backend: {{service: {{name: app-{0}, port: {{number: 6688}}}}}}}}
)yaml",
                     name);
}

/// A devspace that deploys these nodes with kubectl, and tells them what the recipes say of the
/// contracts.
class Devspace {
 public:
  Devspace(const std::string& space, const Words& nodes, const Folder& folder)
      : tool_("devspace", recorded()) {
    std::string manifest;
    for (const std::string& node : nodes) {
      manifest += node_manifest(node);
    }
    folder.write("nodes.yaml", manifest);
    const auto in_space = [&](const Words& words) {
      Words all = {"--no-warn", "--kube-context=admin", "--namespace=" + space,
                   "--profile=keystone"};
      all.insert(all.end(), words.begin(), words.end());
      return all;
    };
    tool_.play({"version"});
    // The recipes reject a devspace.yaml that does not read the overrides.
    tool_.play(
        "print", in_space({"print"}),
        read_file(recorded() / "print-crib.out") +
            "\nfunctions:\n    app: create_deployments app --from-file $CRIB_CLUSTER_OVERRIDES\n");
    tool_.play("deploy", in_space({"deploy", "--override-image-tag=v7"}),
               read_file(recorded() / "deploy.out"));
    tool_.before("deploy",
                 fmt::format(R"(kubectl="kubectl --context=admin --namespace={}"
$kubectl get namespace {} >/dev/null 2>&1 || $kubectl create namespace {}
$kubectl create configmap toml --from-file=toml="${{CRIB_CLUSTER_OVERRIDES:-/dev/null}}" \
  --dry-run=client --output=yaml | $kubectl apply --filename=-
$kubectl apply --filename={})",
                             space, space, space, (folder.path() / "nodes.yaml").string()));
  }

 private:
  static std::filesystem::path recorded() {
    return std::filesystem::path(SOURCE_FOLDER) / "tests/modules/devspace/recorded";
  }
  FakeTool tool_;
};

/// A cluster that `up` brings up in a namespace of its own.
class RealCluster {
 public:
  explicit RealCluster(CribChain& chain, const Words& nodes = kNodeNames,
                       const std::vector<Json>& settings = {})
      : cluster_(chain, settings),
        space_(next_name()),
        devspace_(space_, nodes, cluster_.folder()) {
    std::filesystem::create_directory(cluster_.path() / "crib");
    for (const auto& [name, value] : plane_.environment()) {
      cluster_.change_environment(name, value);
    }
    cluster_.change_environment("DEVSPACE_NAMESPACE", space_);
  }
  ~RealCluster() { plane_.kubectl({"delete", "namespace", space_, "--wait=false"}); }
  RealCluster(const RealCluster&) = delete;
  RealCluster& operator=(const RealCluster&) = delete;

  CribCluster& cluster() { return cluster_; }
  static Words parameters(const Words& more = {}) {
    Words all = {"context=admin",
                 "devspace_folder=crib",
                 "image_tag=v7",
                 "at=2130-01-31T12:00:00Z",
                 "report_timeout=1s",
                 "image=example.test/chainlink",
                 "ingress_cidrs=10.0.0.0/8",
                 "ingress_base_domain=example.test",
                 "ingress_cert_arn=arn:example",
                 "chart=oci://example.test/chart",
                 "ws_url=ws://" + stopped_server()};
    all.insert(all.end(), more.begin(), more.end());
    return all;
  }
  /// Chain and nodes; pods, their image, what they are told, and until when they live.
  Json state() {
    Json all = cluster_.state();
    const auto look = [&](const std::string& what, const std::string& path) {
      return plane_.kubectl({"--namespace", space_, "get", what, "--output", "jsonpath=" + path})
          .out;
    };
    all["pods"] =
        look("deployments", "{range .items[*]}{.metadata.name} {.status.readyReplicas} {end}");
    all["told"] = look("configmap/toml", "{.data.toml}")
                      .substr(std::string("# of the namespace ").size() + space_.size());
    all["lives"] = look("namespace/" + space_, "{.metadata.labels.cleanup\\.kyverno\\.io/ttl}");
    return all;
  }

 private:
  static std::string next_name() {
    static int last = 0;
    return "crib-" + std::to_string(++last);
  }

  ControlPlane& plane_ = ControlPlane::of_this_executable();
  CribCluster cluster_;
  const std::string space_;
  const Devspace devspace_;
};

const Words kContractFiles = {"ocr3_bytecode_file=bytecode/OCR3Capability.bin",
                              "forwarder_bytecode_file=bytecode/KeystoneForwarder.bin",
                              "write_target=write_31337@1.0.0"};

void check_succeeds(const Ran& ran) {
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
}

void check_waits_for_report(const Ran& ran) {
  INFO(ran.err);
  REQUIRE(ran.exit == 1);
  REQUIRE_THAT(ran.err, ContainsSubstring("no report has reached the forwarder"));
}

/// Brings a cluster up in a run that dies at an event, and resumes it.
Ran bring_up_killed(RealCluster& at, const Words& up, const std::string& point, int event) {
  const Ran killed = at.cluster().die_at(kUp, point, event, up);
  INFO(killed.err);
  // An event that is committed with the next one kills nobody.
  const bool is_over = killed.exit != kKilled;
  return is_over ? killed : at.cluster().go_on(kUp, up);
}

}  // namespace

TEST_CASE("A cluster is brought up in a real Kubernetes, once, however often up is killed",
          "[.kubernetes]") {
  CribChain chain;
  const Words up = RealCluster::parameters(kContractFiles);
  Json expected;
  {
    RealCluster at(chain);
    check_succeeds(at.cluster().run(kUp, up));
    expected = at.state();
    // There is also a contract that takes reports.
    CHECK(expected.at("transactions") == kFullRun + 1);
    CHECK(expected.at("lives") == "2130-01-31T120000Z");
    CHECK_THAT(expected.at("told").get<std::string>(),
               ContainsSubstring(CribCluster::forwarder_address()));
  }
  const unsigned seed = test::seed();
  std::mt19937 random(seed);
  for (int kill = 0; kill < std::max(1, 4 * share() / 100); ++kill) {
    RealCluster at(chain);
    const int event = std::uniform_int_distribution(1, kEvents)(random);
    // Once an event is durable, or once its effect is there and nothing is recorded of it.
    const char* point = kill % 2 == 0 ? "before_append" : "after_commit";
    INFO("RUNBOOK_SEED=" << seed << ", " << point << " " << event);
    check_succeeds(bring_up_killed(at, up, point, event));
    REQUIRE(at.state() == expected);
  }
}

TEST_CASE("A cluster of two DONs is brought up in a real Kubernetes, and again without a change",
          "[.kubernetes]") {
  CribChain chain;
  RealCluster at(chain, kNodeNamesOfTwoDons, two_dons());
  const Words up = RealCluster::parameters(to_provision({"era=late"}));
  check_waits_for_report(at.cluster().run(kUp, up));
  const Json before = at.state();
  CHECK(before.at("transactions") == kTransactionsOfTwoDons + 1);  // a contract takes the reports
  CHECK_THAT(before.at("told").get<std::string>(),
             ContainsSubstring("FromAddress = '" + at.cluster().transmitter(1)) &&
                 ContainsSubstring("ForwarderAddress = '" + CribCluster::forwarder_address()));
  CHECK(at.cluster().type({"cancel", "@last"}).exit == 0);
  check_waits_for_report(at.cluster().run(kUp, up));
  CHECK(at.state() == before);

  const unsigned seed = test::seed();
  std::mt19937 random(seed);
  const int event = std::uniform_int_distribution(1, 2 * kEvents)(random);
  INFO("RUNBOOK_SEED=" << seed << ", event " << event);
  RealCluster other(chain, kNodeNamesOfTwoDons, two_dons());
  check_waits_for_report(bring_up_killed(other, up, "before_append", event));
  Json after = other.state();
  after["artefact"] = before.at("artefact");  // it names a block, which may hold several payments
  CHECK(after == before);
}

TEST_CASE("01 and 02 provision a cluster whose chain is geth, once", "[.geth]") {
  Node chain = geth(0);
  const Account account = funded_on_geth(chain);
  CribChain anvil;
  CribCluster cluster(anvil, std::vector<Json>(5, {{"chain_ids", {"1337"}}}));
  cluster.change_environment("KEYSTONE_ETH_HTTP_URL", chain.url());
  cluster.change_environment("KEYSTONE_ACCOUNT_KEY", account.key);
  for (const int session : {1, 2}) {
    const Ran ran = cluster.run(kContracts, {"chain_id=1337"});
    INFO(session << ": " << ran.err);
    REQUIRE(ran.exit == 0);
    CHECK(count_of(chain, account.address) == kFullRun);
  }
  CHECK(balance_of(chain, cluster.transmitter(4)) == Bigint::parse("0.05 ether"));
  const Ran jobs = cluster.run("02_deploy_jobspecs", {"chain_id=1337"});
  INFO(jobs.err);
  CHECK(jobs.exit == 0);
  CHECK(cluster.node(4).count("jobs_created") == 1);
}

TEST_CASE("provision of an installed package does all, and once", "[.installed]") {
  const char* program = std::getenv("RUNBOOK_INSTALLED");  // tests/real/packages.sh
  REQUIRE(program != nullptr);
  CribChain chain;
  CribCluster cluster(chain, two_dons());
  cluster.use_installed(program);
  for (const int session : {1, 2}) {
    const Ran ran = cluster.run("provision", to_provision());
    INFO(session << ": " << ran.err);
    REQUIRE(ran.exit == 0);
    CHECK(chain.sent() == kTransactionsOfTwoDons);
  }
  CHECK_FALSE(std::filesystem::exists(cluster.path() / "recipes"));
}

TEST_CASE("The nodes of a CRIB cluster are found in a real API server", "[.kubernetes]") {
  const Namespace space;
  const Folder folder;
  const std::filesystem::path source = SOURCE_FOLDER;
  std::filesystem::copy(source / "recipes/crib/lib", folder.path() / "lib");
  std::filesystem::copy(source / "tests/recipes/crib/list_nodes.lua", folder.path() / "r.lua");
  const auto manifest = folder.write(
      "crib.yaml", node_manifest("node-10") + node_manifest("node-2") + node_manifest("node-1"));
  const Ran applied = space.kubectl({"apply", "-f", manifest.string()});
  INFO(applied.err);
  REQUIRE(applied.exit == 0);
  const Ran ran = run_runbook(
      {"run", "r.lua", "-p", "namespace=" + space.name(), "-p", "context=admin", "-o", "plain"},
      folder.path(), space.plane().environment());
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out,
             ContainsSubstring("nodes: node-1 https://crib-node-1.example.test app-node-1 in "
                               "credentials bootstrap; node-2 https://crib-node-2.example.test") &&
                 ContainsSubstring("node-10 https://crib-node-10.example.test") &&
                 ContainsSubstring("[secret API credentials of node-1]"));
  CHECK_THAT(folder.read(".runbook/state.db") + ran.out + ran.err,
             !ContainsSubstring("long password") && !ContainsSubstring("keystore of"));
}
