#pragma once
// Puts the recipe's chart and its values on helm's command line, for upgrades and for comparisons.

#include "modules/tool.h"

namespace runbook::helm {

/// Returns the options release, chart, version, repository, value_files, values, reuse_values,
/// login and flags, and then `more`.
std::vector<Option> with_chart(std::vector<Option> more);

/// Returns the command helm WORDS, which name the chart, with the flags for its version and where
/// it comes from, and with the login for it. `name` is what people read: "upgrade". Throws as
/// command_of(), and Error(Code::option_invalid) for a chart that looks like a flag, a flag that is
/// refused in `flags`, and a login that is not for an oci:// chart.
tool::Command chart_command(Call& call, std::string name, const std::vector<std::string>& words);

/// Returns the command helm upgrade RELEASE CHART --install … MORE. The values go on stdin, so that
/// no argument and no file has a secret. Throws as chart_command(), release_of() and dump_json().
tool::Command upgrade_command(Call& call, std::vector<std::string> more);

/// Returns the command helm template RELEASE CHART … MORE with the values of upgrade_command().
/// `reused_values`, unless null, have the lowest precedence. Throws the errors of
/// upgrade_command(), and with `reused_values` also if a value file cannot be read or parsed.
tool::Command template_command(Call& call, const Json& reused_values,
                               const std::vector<std::string>& more);

/// Returns whether the upgrade starts from the last revision's values and the new chart's defaults.
/// As with helm, it also does so if no option or flag concerns values.
bool reuses_values(const Call& call);

/// Returns whether the option `flags` sets this flag to `value`, as a boolean or a string.
bool flag_is(const Call& call, const char* name, bool value);

/// Returns the last document of a file such as Chart.yaml, or null. Throws Error(yaml_invalid).
Json chart_document(const std::string& text, const std::string& name);

/// Returns whether a chart's directory exists and is not empty. `helm create` leaves charts/ empty.
bool has_entries(const std::filesystem::path& directory);

/// Throws Error(mask_in_input) if `values` or a values file has redacted values.
void reject_masked_values(Call& call);

}  // namespace runbook::helm
