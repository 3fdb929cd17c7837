// runbook version

#include <fmt/core.h>

#include "engine/base/json.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/terminal.h"
#include "engine/store/store_formats.h"

namespace runbook {

namespace {

int version(Context& context) {
  if (output_format(context.arguments, false) == OutputFormat::json) {
    const OrderedJson formats{{"sqlite", kSqliteFormat}, {"postgresql", kPostgresFormat}};
    context.out.write(
        json_line({{"v", 1}, {"version", RUNBOOK_VERSION}, {"store_formats", formats}}));
    return 0;
  }
  // Scripts parse stdout, which must remain this one line.
  context.out.write("runbook " RUNBOOK_VERSION "\n");
  context.err.write(
      fmt::format("store formats: SQLite {}, PostgreSQL {}\n", kSqliteFormat, kPostgresFormat));
  return 0;
}

}  // namespace

Command version_command() {
  return {"Housekeeping",
          "version",
          "print the version of runbook and its store formats",
          {kOutputParameter},
          version};
}

}  // namespace runbook
