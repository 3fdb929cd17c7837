#pragma once
// Reads fields of Nomad's answers. They are input like any other: a value of another type counts as
// none.

#include <cstdint>
#include <string>

#include "engine/base/json.h"

namespace runbook::nomad {

/// Returns the field, or null if there is none. Valid as long as `object`.
const Json& field(const Json& object, const char* name);
/// Returns the whole number in a field, or 0 if there is none.
std::int64_t number_in(const Json& object, const char* name);
/// Returns whether the field is true.
bool flag_in(const Json& object, const char* name);
/// Like field(), but ignores case, as Nomad does when it reads a job.
const Json& setting(const Json& object, const std::string& name);
/// Returns the first element of a list with this "Name", or null.
const Json& element_named(const Json& list, const std::string& name);
/// Returns the first element of a list whose field `name` has this number, or null.
const Json& element_with(const Json& list, const char* name, std::int64_t number);
/// Returns whether a job is periodic or parameterized.
bool is_launched_later(const Json& job);
/// Returns whether every group of a job has the count 0.
bool is_scaled_to_zero(const Json& job);
/// Returns whether a stored job is a batch or sysbatch job that starts when it is registered.
bool runs_to_completion(const Json& job);

/// Returns whether a part of a plan's diff was added, edited or deleted.
bool is_edited(const Json& diff);
/// The same for one of its "Fields". A submitter's token does not count.
bool is_edited_field(const Json& diff);

}  // namespace runbook::nomad
