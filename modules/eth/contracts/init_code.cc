#include "modules/eth/contracts/init_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "modules/eth/abi/encode.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::size_t kHashDigits = 34;  ///< of a library's full name, in its placeholder

/// "contracts/Math.sol:Math" is meant by itself, by "Math", and by a placeholder that is its hash.
/// Hardhat 3 adds "project/" or "npm/PACKAGE@VERSION/" to the names of source files.
bool is_named(std::string_view library, std::string_view by) {
  const std::size_t version =
      library.starts_with("npm/") ? library.find('@', 5) : std::string_view::npos;
  const std::size_t file = library.find('/', version);
  if (library == fmt::format("project/{}", by) ||
      (file != std::string_view::npos &&
       by == fmt::format("{}{}", library.substr(4, version - 4), library.substr(file)))) {
    return true;
  }
  if (library == by || (library.size() > by.size() && library.ends_with(by) &&
                        library[library.size() - by.size() - 1] == ':')) {
    return true;
  }
  return library == fmt::format("${}$", to_hex(keccak256(by)).substr(0, kHashDigits));
}

[[noreturn]] void refuse_links(const Artifact& artifact, std::string_view what, std::string hint) {
  refuse(Code::artifact_invalid, fmt::format("{}: libraries: {}", one_line(artifact.file), what),
         std::move(hint));
}

void check_known(const Artifact& artifact, const Json& libraries) {
  std::vector<std::string> linked;
  for (const Artifact::Link& link : artifact.links) {
    linked.push_back(link.library);
    linked.push_back(link.library.substr(link.library.rfind(':') + 1));
  }
  for (const auto& [name, address] : libraries.items()) {
    if (std::none_of(artifact.links.begin(), artifact.links.end(),
                     [&name = name](const auto& link) { return is_named(link.library, name); })) {
      refuse_links(artifact,
                   fmt::format("the bytecode does not reference {}{}", one_line(name),
                               did_you_mean(name, linked)),
                   linked.empty()
                       ? "omit the libraries option: the bytecode has no unlinked references"
                       : fmt::format("use one of: {}",
                                     fmt::join(std::set(linked.begin(), linked.end()), ", ")));
    }
  }
}

std::string address_of_library(const Artifact& artifact, const std::string& library,
                               const Json& libraries) {
  std::vector<std::string> found;
  for (const auto& [name, address] : libraries.items()) {
    if (is_named(library, name)) {
      found.push_back(name);
    }
  }
  if (found.empty()) {
    const bool hashed = library.starts_with('$');
    refuse_links(artifact, fmt::format("the address of {} is missing", one_line(library)),
                 fmt::format("libraries = {{ [\"{}\"] = \"0x…\" }}",
                             hashed ? "file.sol:Name" : one_line(library)));
  }
  if (found.size() > 1) {
    refuse_links(artifact,
                 fmt::format("{} is specified twice, as {} and as {}", one_line(library), found[0],
                             found[1]),
                 "specify each library only once");
  }
  const Json& address = libraries.at(found.front());
  if (!address.is_string()) {
    refuse_links(artifact, fmt::format("{} is not an address", one_line(found.front())), "");
  }
  try {
    return parse_address(address.get<std::string>());
  } catch (const Error& error) {
    refuse_links(artifact, fmt::format("{}: {}", one_line(found.front()), error.message), "");
  }
}

/// "Math" does not say which, if the bytecode links to two of them.
void check_distinct(const Artifact& artifact, const Json& libraries) {
  for (const auto& [name, address] : libraries.items()) {
    std::set<std::string> meant;
    for (const Artifact::Link& link : artifact.links) {
      if (is_named(link.library, name)) {
        meant.insert(link.library);
      }
    }
    if (meant.size() > 1) {
      refuse_links(artifact,
                   fmt::format("{} is ambiguous: it matches {} and {}", one_line(name),
                               *meant.begin(), *std::next(meant.begin())),
                   "use fully qualified names (file:Name)");
    }
  }
}

}  // namespace

std::string link_bytecode(const Artifact& artifact, const Json& libraries) {
  const Json named = libraries.is_object() ? libraries : Json::object();
  check_known(artifact, named);
  check_distinct(artifact, named);
  std::string bytecode = artifact.bytecode;
  for (const Artifact::Link& link : artifact.links) {
    bytecode.replace(link.start, kAddressBytes, address_of_library(artifact, link.library, named));
  }
  return bytecode;
}

std::string init_code(const Artifact& artifact, const Json& libraries, const Json& args) {
  if (artifact.bytecode.empty()) {
    refuse(Code::artifact_invalid,
           fmt::format(
               "{}: the bytecode is empty; an interface or an abstract contract cannot be deployed",
               one_line(artifact.file)));
  }
  const std::string linked = link_bytecode(artifact, libraries);
  if (!artifact.has_abi) {
    if (!args.is_null() && !args.empty()) {
      refuse(
          Code::artifact_invalid,
          fmt::format("{}: the artifact has no ABI, so the constructor arguments cannot be encoded",
                      one_line(artifact.file)),
          "specify the constructor: abi = { \"constructor(uint256)\" }");
    }
    return linked;
  }
  const AbiEntry& constructor =
      find_entry(artifact.abi, AbiEntry::Kind::constructor, "constructor");
  return linked +
         abi_encode(constructor.inputs, args.is_null() ? Json::array() : args,
                    fmt::format("{}: {}", one_line(artifact.file), signature_text(constructor)));
}

}  // namespace runbook::eth
