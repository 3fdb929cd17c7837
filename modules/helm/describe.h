#pragma once
// The command lines that a plan shows for skipped calls. Values and logins are omitted.

#include "engine/module/module.h"

namespace runbook::helm {

std::string describe_upgrade(Call& call);
std::string describe_rollback(Call& call);
std::string describe_uninstall(Call& call);
std::string describe_run(Call& call);

}  // namespace runbook::helm
