#pragma once
// Reads the options that describe the process of a service.

#include <chrono>

#include "engine/module/module.h"
#include "engine/service/service.h"

namespace runbook::service {

ServiceSpec spec_of(Call& call, int port);
/// Before edition 2, the value false becomes text instead of unsetting its variable.
void warn_of_false_variables(Call& call);
/// Before edition 2, a recipe can rely on ten seconds, whatever it gave to service.start.
std::chrono::milliseconds default_grace(Call& call);

}  // namespace runbook::service
