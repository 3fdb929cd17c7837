#include "modules/terraform/state.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/io/process/line_splitter.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

/// Terraform prints DEL and the C1 controls unescaped in JSON strings, and tool::plain_output()
/// would remove them.
std::string with_controls_escaped(std::string_view json) {
  std::string escaped;
  escaped.reserve(json.size());
  for (const char c : json) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_c1 = byte >= 0x80 && byte < 0xA0 && escaped.ends_with('\xC2');
    if (is_c1) {
      escaped.pop_back();
    }
    if (is_c1 || byte == 0x7F) {
      escaped += fmt::format("\\u{:04x}", byte);
    } else {
      escaped += c;
    }
  }
  return escaped;
}

/// Terraform 1.15.0 and 1.15.1 print a backend's warnings after the JSON. No line of JSON can start
/// like a warning, and `plan` reports the same ones.
std::string without_trailing_warnings(const std::string& out) {
  const std::size_t json = out.find('{');
  return out.substr(0, std::min(out.find("\nWarning: ", json), out.find("\n╷\n│ Warning: ", json)));
}

}  // namespace

Task<Json> read_json(Call& call, tool::Command command) {
  tool::expect_json(command);
  command.logged = tool::Logged::nothing;
  std::string raw;
  command.on_line = [&raw, limit = command.capture](Stream stream, std::string_view line) {
    if (stream == Stream::out && raw.size() < limit) {
      raw += line;
      raw += line.size() == LineSplitter::kLongestPiece ? "" : "\n";
    }
  };
  const std::string name = fmt::format("{} {}", call.text("program"), command.name);
  tool::Output ran = co_await run_with_variables(call, std::move(command));
  ran.out = without_trailing_warnings(tool::plain_output(with_controls_escaped(raw)));
  co_return ran.out.find('{') == std::string::npos ? Json() : tool::json_in(ran, name);
}

Task<Json> read_state(Call& call) {
  tool::Command command = command_of(call, {"state", "pull"});
  Json state = co_await read_json(call, std::move(command));
  const bool is_there = state.is_object() && !state.value("lineage", "").empty();
  co_return is_there ? std::move(state) : Json();
}

Task<Json> state_version(Call& call) {
  const Json state = co_await read_state(call);
  co_return version_of_state(state);
}

Json version_of_state(const Json& state) {
  if (state.is_null()) {
    return nullptr;
  }
  return {{"lineage", state.at("lineage")}, {"serial", state.at("serial")}};
}

}  // namespace runbook::terraform
