#include "modules/eth/transactions/signer_option.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/io/http/http_headers.h"
#include "engine/io/http/http_url.h"

namespace runbook::eth {

namespace {

constexpr std::array<std::string_view, 6> kCastSecretFlags{
    "--private-key", "--private-keys",        "--password",
    "--mnemonic",    "--mnemonic-passphrase", "--tempo.access-key"};

/// These need a terminal, or contact a host that recipe{ allow } does not see.
constexpr std::array<std::string_view, 7> kCastUnsupportedFlags{
    "-i", "--interactive", "--ethsign", "-r", "--rpc-url", "--fork-url", "--flashbots"};

[[noreturn]] void reject_signer_option(std::string_view problem) {
  refuse(Code::option_invalid, fmt::format("option \"signer\" {}", problem),
         "use signer = { cast = { '--aws' }, env = { … }, timeout = '5m' } or "
         "signer = { url = '…', headers = { … }, timeout = '5m' }");
}

bool is_signer_field(const std::string& name, const Json& value, bool uses_cast) {
  const bool is_empty_table = value.is_structured() && value.empty();
  if (name == "cast") {
    return is_empty_table ||
           (value.is_array() && std::all_of(value.begin(), value.end(), [](const Json& word) {
              return word.is_string() || word.is_number_integer();
            }));
  }
  if (name == (uses_cast ? "env" : "headers")) {
    return is_empty_table || value.is_object();
  }
  return (name == "url" || name == "timeout") && value.is_string();
}

tool::Command read_cast_wallet(const Call& call, const Json& option) {
  tool::Command command;
  for (const Json& word : option.at("cast")) {
    const std::string argument = word.is_string() ? word.get<std::string>() : word.dump();
    const std::string flag = argument.substr(0, argument.find_first_of("= "));
    if (std::ranges::count(kCastSecretFlags, std::string_view(flag)) > 0) {
      refuse(
          Code::secret_in_arguments,
          fmt::format("signer.cast must not contain {}: other users can read command lines", flag),
          "use --password-file, or replace the signer with the key or keystore option");
    }
    if (std::ranges::count(kCastUnsupportedFlags, std::string_view(flag)) > 0) {
      reject_signer_option(fmt::format("does not support cast's {}", flag));
    }
    if ((flag.starts_with('-') && argument.starts_with(flag + ' ')) ||
        argument.find(" --") != std::string::npos) {
      reject_signer_option("requires a separate string for each argument of cast");
    }
    command.arguments.push_back(argument);
  }
  tool::refuse_secrets(call, "cast", command.arguments);
  tool::add_variables(option.value("env", Json::object()), command);
  return command;
}

OptionReach signer_reach(const Json& option) {
  return {.program = option.contains("cast") ? "cast" : "", .url = string_field(option, "url")};
}

}  // namespace

Option signer_option() {
  return {.name = "signer",
          .type = Type::table,
          .help =
              "external signer; an alternative to the key option that requires the sender option. "
              "{ cast = { '--aws' }, env } runs Foundry's cast with these wallet arguments, and "
              "{ url, headers } calls eth_signTransaction. Its timeout field limits each signature "
              "(default: 5m)",
          .reaches = signer_reach,
          .is_credential = true};
}

Signer read_signer(const Call& call) {
  const Json& option = call.options().at("signer");
  const bool uses_cast = option.contains("cast");
  if (uses_cast == option.contains("url")) {
    reject_signer_option("requires exactly one of cast and url");
  }
  for (const auto& [name, value] : option.items()) {
    if (!is_signer_field(name, value, uses_cast)) {
      reject_signer_option(name == "cast" ? "requires a list of arguments in cast"
                                          : fmt::format("has an invalid field \"{}\"", name));
    }
  }
  Signer signer;
  if (option.contains("timeout")) {
    signer.timeout = parse_duration(string_field(option, "timeout"));
  }
  if (signer.timeout.count() <= 0) {
    reject_signer_option("requires a timeout greater than zero");
  }
  if (uses_cast) {
    signer.cast = read_cast_wallet(call, option);
  } else {
    signer.endpoint.url = string_field(option, "url");
    parse_origin(signer.endpoint.url);  // throws if the URL is invalid
    signer.endpoint.headers = read_http_headers(option);
  }
  return signer;
}

}  // namespace runbook::eth
