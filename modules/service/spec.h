#pragma once
// Reads the options that describe the process of a service.

#include "engine/module/module.h"
#include "engine/service/service.h"

namespace runbook::service {

ServiceSpec spec_of(Call& call, int port);

}  // namespace runbook::service
