// The contracts of tests/support/contracts that stand for those of a CRIB cluster have the
// interface of the real ones.
#include <algorithm>
#include <set>

#include "engine/base/fs/file.h"
#include "tests/modules/eth/contract_on_node.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

struct Likeness {
  std::string ours;
  std::vector<std::string> used;  ///< by recipes
  bool has_bytecode_file = true;
};

const std::vector<Likeness>& likenesses() {
  static const std::vector<Likeness> all = {
      {"OCR3Capability",
       {"typeAndVersion", "owner", "setConfig", "latestConfigDetails", "ConfigSet"}},
      {"MultichainOCR3Capability",
       {"typeAndVersion", "owner", "setConfig", "latestConfigDetails", "ConfigSet",
        "InvalidConfig"}},
      {"KeystoneForwarder",
       {"typeAndVersion", "owner", "setConfig", "FaultToleranceMustBePositive", "ExcessSigners",
        "InsufficientSigners", "DuplicateSigner"}},
      {"VersionedKeystoneForwarder",
       {"typeAndVersion", "owner", "setConfig", "ConfigSet", "isForwarder", "addForwarder"}},
      {"CapabilitiesRegistry",
       {"addCapabilities", "addNodeOperators", "addNodes", "addDON", "getCapabilities",
        "getNodeOperators", "getNodes", "getDONs", "CapabilityConfigured", "NodeOperatorAdded",
        "NodeAdded", "ConfigSet"},
       false}};
  return all;
}

/// Formats ABI parameters as "(address indexed from, (uint8 f)[] configs)".
std::string abi_parameter_list(const Json& parameters) {
  std::string text;
  for (const Json& parameter : parameters) {
    std::string type = parameter.at("type");
    if (parameter.contains("components")) {
      type.replace(0, std::string_view("tuple").size(),
                   abi_parameter_list(parameter.at("components")));
    }
    const std::string name = parameter.at("name");
    text += text.empty() ? type : ", " + type;
    text += parameter.value("indexed", false) ? " indexed" : "";
    text += name.empty() ? "" : " " + name;
  }
  return "(" + text + ")";
}

/// Formats the functions, events and errors of an ABI as sorted lines, without state mutability.
std::string abi_signature_lines(const Json& abi) {
  std::set<std::string> lines;
  for (const Json& entry : abi) {
    if (entry.at("type") != "constructor") {
      const Json outputs = entry.value("outputs", Json::array());
      lines.insert(entry.at("type").get<std::string>() + " " + entry.at("name").get<std::string>() +
                   abi_parameter_list(entry.at("inputs")) +
                   (outputs.empty() ? "" : " returns " + abi_parameter_list(outputs)));
    }
  }
  std::string text;
  for (const std::string& line : lines) {
    text += line + "\n";
  }
  return text;
}

Json json_of(const std::string& file) {
  return Json::parse(read_file(contract_file(file)));
}

}  // namespace

TEST_CASE("Our contracts have what recipes use of the real ones, and nothing that those have not",
          "[chain]") {
  for (const Likeness& likeness : likenesses()) {
    const Json ours = json_of("artifacts/" + likeness.ours + ".json").at("abi");
    INFO(likeness.ours);
    CHECK(abi_signature_lines(ours) ==
          read_file(contract_file("signatures/" + likeness.ours + ".txt")));
    for (const std::string& used : likeness.used) {
      INFO(used);
      CHECK(std::count_if(ours.begin(), ours.end(),
                          [&](const Json& entry) { return entry.value("name", "") == used; }) == 1);
    }
  }
}

TEST_CASE("The files of plain bytecode are what their artefacts say", "[chain]") {
  for (const Likeness& likeness : likenesses()) {
    if (likeness.has_bytecode_file) {
      const std::string file = "artifacts/" + likeness.ours;
      CHECK("0x" + read_file(contract_file(file + ".bin")) ==
            json_of(file + ".json").at("bytecode").get<std::string>() + "\n");
    }
  }
}
