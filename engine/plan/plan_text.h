#pragma once
// A plan for people: in a terminal, or as Markdown for a pull request.

#include <string>

#include "engine/plan/plan.h"
#include "engine/view/style.h"

namespace runbook {

/// Returns the plan without its failure, which the caller prints to stderr. `is_verbose` adds the
/// recipe's log lines and the executed commands.
std::string plan_text(const Plan& plan, const Style& style, bool is_verbose);

/// Returns the plan with its failure. All text from the recipe and from tools is inside code spans
/// or fences, so none of it is rendered as Markdown.
std::string plan_markdown(const Plan& plan, bool is_verbose);

}  // namespace runbook
