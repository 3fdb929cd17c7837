#include "tests/recipes/crib/crib_dons.h"

#include <fmt/core.h>

#include <fstream>

#include "engine/base/numbers/hash.h"

namespace runbook::test {

namespace {

/// A key of a node for which the data has none: of its name and the node's peer id.
std::string made_up(const std::string& name, const Json& entry, std::size_t digits) {
  return to_hex(sha256(name + entry.at("P2PPeerID").get<std::string>())).substr(0, digits);
}

Json completed(Json entry) {
  for (const char* name : {"OCR2BundleID", "OCR2OffchainPublicKey", "OCR2ConfigPublicKey",
                           "AptosBundleID", "AptosOnchainPublicKey", "AptosAccount"}) {
    if (entry.value(name, "").empty()) {
      entry[name] = made_up(name, entry, 64);
    }
  }
  if (entry.value("OCR2OnchainPublicKey", "").empty()) {
    entry["OCR2OnchainPublicKey"] = made_up("OCR2OnchainPublicKey", entry, 40);
  }
  entry["CSAPublicKey"] = "csa_" + entry.at("CSAPublicKey").get<std::string>();
  return entry;
}

}  // namespace

std::vector<Json> two_dons() {
  std::ifstream file(std::filesystem::path(SOURCE_FOLDER) /
                     "tests/recipes/crib/data/node_sets.json");
  const Json sets = Json::parse(file);
  std::vector<Json> settings;
  for (const char* name : {"Workflow", "StreamsTrigger"}) {
    for (const Json& entry : sets.at(name).at("NodeKeys")) {
      settings.push_back({{"keys", completed(entry)}});
    }
  }
  return settings;
}

std::vector<std::string> to_provision(const std::vector<std::string>& more) {
  std::vector<std::string> all = {"ocr3_bytecode_file=bytecode/MultichainOCR3Capability.bin",
                                  "forwarder_bytecode_file=bytecode/VersionedKeystoneForwarder.bin",
                                  "registry_bytecode_file=bytecode/CapabilitiesRegistry.bin",
                                  "verifier_proxy_bytecode_file=bytecode/VerifierProxy.bin",
                                  "verifier_bytecode_file=bytecode/Verifier.bin",
                                  "write_target=write_31337@1.0.0"};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

}  // namespace runbook::test
