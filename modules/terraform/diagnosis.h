#pragma once
// Finds out from terraform's words what went wrong.

#include "modules/tool.h"

namespace runbook::terraform {

/// Stands in a hint for the command that a person types; tool_of() puts that there.
constexpr std::string_view kTyped = "{terraform}";

/// Returns what a command printed, without the frame that some draw around their errors.
std::string without_frame(std::string_view text);

/// Returns "main.tf:14" for the line "on main.tf line 14, in resource …"; empty for other lines.
std::string place_in(std::string_view line);

/// Returns whether stderr has an error, apart from problems with the CLI configuration, which
/// terraform reports and then ignores.
bool reports_error(std::string_view err);
/// Returns whether init failed only because the selected workspace does not exist.
bool lacks_workspace(std::string_view err);

/// Returns the error that the words mean, tool_failed if nobody knows them. Its effect is none.
Error diagnose(const tool::Failure& failure);

}  // namespace runbook::terraform
