#include "modules/helm/dotted_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/formats/yaml_reader.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/dependencies.h"
#include "modules/input_text.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

struct DottedKey {
  std::string source;             ///< "values", or the name of a file
  std::vector<std::string> path;  ///< its last element is the key with dots

  std::string text() const { return fmt::format("{}", fmt::join(path, ".")); }
};

void add_dotted_keys(const Json& values, const DottedKey& parent, std::vector<DottedKey>& found) {
  if (!values.is_object()) {
    return;
  }
  for (const auto& [name, value] : values.items()) {
    DottedKey key = parent;
    key.path.push_back(name);
    if (name.find('.') != std::string::npos && !value.is_null()) {  // null removes a reused key
      found.push_back(key);
    }
    add_dotted_keys(value, key, found);
  }
}

/// Returns the merged documents, without those that helm must judge itself.
Json parsed_values(Call& call, const std::string& text, const std::string& name) {
  Json values = Json::object();
  try {
    for (const Json& document : parse_yaml_documents(text, name, YamlRules::helm)) {
      if (document.is_object()) {
        values.update(document, true);
      }
    }
  } catch (const Error& error) {
    call.log(Stream::err, "cannot check the keys of the values: " + error.message);
  }
  return values;
}

Task<Json> shown_values(Call& call, tool::Command show) {
  tool::expect_json(show);  // for its output limit and its logging
  const tool::Tool helm = tool_of(call);
  const tool::Output shown = co_await tool::run(call, helm, std::move(show));
  co_return parsed_values(call, shown.out, "the chart's values.yaml");
}

Task<Json> local_defaults(Call& call, std::filesystem::path chart) {
  if (chart.extension() == ".tgz") {
    tool::Command show = command_of(call, "show values", {"show", "values", chart.string()});
    co_return co_await shown_values(call, std::move(show));
  }
  co_return parsed_values(call, input_text(chart / "values.yaml"), "the chart's values.yaml");
}

/// Includes the defaults of a local chart's subcharts, if one of the keys concerns them.
Task<Json> chart_defaults(Call& call, std::vector<DottedKey> keys) {
  const std::filesystem::path chart = call.host().root / call.text("chart");
  if (call.has("repository") || input_text(chart / "Chart.yaml").empty()) {
    tool::Command show = chart_command(call, "show values", {"show", "values", call.text("chart")});
    co_return co_await shown_values(call, std::move(show));
  }
  Json defaults = Json::object();
  const std::vector<Json> dependencies = declared_dependencies(chart, ".yaml");
  for (const Json& dependency : dependencies) {
    const std::string name = kubectl::text_at(dependency, "/name");
    const std::string alias = kubectl::text_at(dependency, "/alias");
    const std::string section = alias.empty() ? name : alias;
    const auto copies = copies_of_dependency(chart, name);
    const bool is_concerned = std::ranges::any_of(
        keys, [&section](const DottedKey& key) { return key.text().starts_with(section + "."); });
    if (is_concerned && copies.size() == 1) {
      Json nested = co_await local_defaults(call, chart / "charts" / copies.begin()->second);
      defaults[section] = std::move(nested);
    }
  }
  const Json own = co_await local_defaults(call, chart);
  defaults.update(own, true);
  co_return defaults;
}

/// Returns the first table of the key's nested form if the defaults define that form, or else an
/// empty string. A table alone proves nothing: "nginx.conf" may be read beside the table "nginx".
std::string table_prefix(const Json& defaults, const std::string& dotted) {
  if (!defaults.is_object() || defaults.contains(dotted)) {
    return "";
  }
  for (std::size_t dot = dotted.find('.'); dot != std::string::npos;
       dot = dotted.find('.', dot + 1)) {
    const Json table = defaults.value(dotted.substr(0, dot), Json());
    const std::string rest = dotted.substr(dot + 1);
    if (table.contains(rest) || !table_prefix(table, rest).empty()) {
      return dotted.substr(0, dot);
    }
  }
  return "";
}

void reject_if_nested(const DottedKey& key, Json defaults) {
  for (std::size_t level = 0; level + 1 < key.path.size(); ++level) {
    defaults = defaults.is_object() ? defaults.value(key.path[level], Json()) : Json();
  }
  const std::string& dotted = key.path.back();
  const std::string table = table_prefix(defaults, dotted);
  if (!table.empty()) {
    refuse(Code::helm_values,
           fmt::format("{} has the single key \"{}\", but the chart defines \"{}\" as a table, so "
                       "helm would ignore the key",
                       key.source, dotted, table),
           fmt::format("nest the keys, with \"{}\" below \"{}\"; then runbook resume",
                       dotted.substr(table.size() + 1), table));
  }
}

}  // namespace

Task<void> reject_dotted_keys(Call& call) {
  std::vector<DottedKey> keys;
  add_dotted_keys(call.options().value("values", Json()), {"values", {}}, keys);
  for (const std::string& file : call.options().value("value_files", std::vector<std::string>())) {
    add_dotted_keys(parsed_values(call, input_text(call.host().root / file), file), {file, {}},
                    keys);
  }
  if (keys.empty()) {
    co_return;
  }
  Json defaults;
  try {
    defaults = co_await chart_defaults(call, keys);
  } catch (const Error& error) {
    if (error.code != Code::yaml_invalid) {  // helm accepts more than strict YAML
      throw;
    }
    call.log(Stream::err, "cannot check the keys of the values: " + error.message);
  }
  for (const DottedKey& key : keys) {
    reject_if_nested(key, defaults);
  }
}

}  // namespace runbook::helm
