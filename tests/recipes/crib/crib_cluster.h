#pragma once
// A CRIB cluster to provision: five stand-in nodes, a chain, and a project with the recipes and the
// files that they ask for. Recipes run as an operator runs them, session by session, and can be
// killed at any event.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "examples/demo/chainlink/stand_in.h"
#include "tests/modules/eth/chain_project.h"
#include "tests/support/program.h"

namespace runbook::test {

/// One anvil for many clusters: each cluster puts it back to where it began, with the same
/// addresses and blocks whoever was there before.
class CribChain {
 public:
  CribChain();
  Node& node() { return node_; }
  const std::string& url() const { return node_.url(); }
  /// To the moment of its start.
  void reset();
  /// Transactions of the deploying account.
  std::uint64_t sent() { return count_of(node_, kFirstAccount); }

 private:
  Node node_;
  std::string snapshot_;
};

/// Exit code of a run that SIGKILL has ended.
inline constexpr int kKilled = 128 + 9;
inline constexpr const char* kContracts = "01_deploy_contracts";
/// Transactions of its first run: two contracts, two configurations, four transmitters.
inline constexpr int kFullRun = 8;

/// "127.0.0.1:PORT", where no connection is taken: as of a server that was stopped. The port is
/// this program's own until it ends.
const std::string& stopped_server();

class CribCluster {
 public:
  /// `settings` are those of each stand-in node (stand_in.h), by its position from 0.
  explicit CribCluster(CribChain& chain, const std::vector<Json>& settings = {});
  ~CribCluster();
  CribCluster(const CribCluster&) = delete;
  CribCluster& operator=(const CribCluster&) = delete;

  const std::filesystem::path& path() const { return folder_.path(); }
  const Folder& folder() const { return folder_; }
  ChainlinkNode& node(std::size_t index) { return *nodes_.at(index); }
  std::string transmitter(std::size_t index) const;
  /// Where a fresh chain has them: the contracts of the first two transactions.
  static std::string ocr3_address() { return created_address(kFirstAccount, 0); }
  static std::string forwarder_address() { return created_address(kFirstAccount, 1); }
  std::string artefact() const { return folder_.read("artefacts/deployed_contracts.json"); }

  /// `runbook run recipes/crib/RECIPE -p …` with the parameters that all these recipes take, and
  /// these.
  Ran run(const std::string& recipe, const std::vector<std::string>& parameters = {});
  Ran resume(const std::vector<std::string>& more = {});
  /// From now on `program` is what is typed. The project has no recipes: it finds its own.
  void use_installed(const std::string& program);
  Ran type(const std::vector<std::string>& arguments);
  /// The same run, which dies at this event; then what an operator types: resume, or if it was not
  /// recorded yet, the same again.
  Ran die_at(const std::string& recipe, const std::string& point, int event,
             const std::vector<std::string>& parameters = {});
  Ran go_on(const std::string& recipe, const std::vector<std::string>& parameters = {});
  void change_environment(const std::string& name, const std::string& value);

  /// How often the OCR3 contract was configured.
  std::uint64_t config_count();
  /// While no node is stopped: what all of it is, without times and blocks: contracts,
  /// configuration, balances, jobs, artefact.
  Json state();

 private:
  std::vector<std::string> command(const std::string& recipe,
                                   const std::vector<std::string>& parameters) const;
  std::vector<std::string> with_defaults(const std::string& recipe,
                                         const std::vector<std::string>& parameters) const;
  void write_node_list() const;

  CribChain& chain_;
  const Folder folder_;
  Environment environment_;
  std::string program_ = RUNBOOK_BINARY;
  std::vector<Json> settings_;
  std::vector<std::unique_ptr<ChainlinkNode>> nodes_;
};

}  // namespace runbook::test
