#pragma once
// Reads on_change and its related options from the present recipe, so that adding one answers an
// open question.

#include <string_view>

#include "engine/recipe/header_reader.h"
#include "engine/step/session.h"

namespace runbook {

/// Updates records::kChangeOptions. Does nothing unless the recipe has been edited. `source` reads
/// the present files.
void record_present_options(Session& session, const SourceReader& source);

/// Returns whether two Lua sources differ at most in the step options on_change, on_replay and
/// idempotent, in comments and in white space. Such an edit changes no finished work.
bool differ_only_in_options(std::string_view left, std::string_view right);

}  // namespace runbook
