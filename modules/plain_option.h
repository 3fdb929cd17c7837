#pragma once
// The option that accompanies `keep` where a whole table can be kept. The adapter reads it
// (engine/lua/calls/secrets/plain_fields.h); the primitive only declares it.

#include "engine/module/module.h"

namespace runbook {

inline const Option kPlainOption{
    .name = "plain",
    .type = Type::strings,
    .help = R"(with keep: fields of a kept table that are not secret, as { "host", "db.port" })"};

}  // namespace runbook
