#pragma once
// Implements the functions that fs.cc declares and documents.

#include "engine/module/module.h"

namespace runbook::fs_calls {

Task<Json> read(Call& call);
Task<Json> rows(Call& call);
Task<Json> stat(Call& call);
Task<Json> exists(Call& call);
Task<Json> list(Call& call);
Task<Json> text(Call& call);
Task<Json> csv(Call& call);
Task<Json> env(Call& call);
Task<Json> glob(Call& call);
Task<Json> file_sha256(Call& call);
Task<Json> write(Call& call);
Task<Json> copy(Call& call);
Task<Json> remove(Call& call);
Task<Json> make_directory(Call& call);
Task<Json> temp(Call& call);
bool write_will_change(Call& call);
bool remove_will_change(Call& call);

}  // namespace runbook::fs_calls
