#include "engine/store/postgres/schema.h"

#include <fmt/core.h>

#include <cstdint>
#include <span>

#include "engine/base/embedded.h"
#include "engine/base/error.h"

namespace runbook {

std::span<const EmbeddedFile> postgres_schema_files();  // generated from sql/

namespace postgres {

std::string schema_statements() {
  std::string statements;
  for (const EmbeddedFile& file : postgres_schema_files()) {
    statements += fmt::format("{}\n", file.text);
  }
  return statements;
}

void require_schema(Connection& connection) {
  Result version = connection.query("SELECT max(format) FROM runbook.version");
  version.next();
  const std::int64_t format = version.integer(0);
  if (format != kSchemaFormat) {
    throw Error(format > kSchemaFormat ? Code::store_too_new : Code::store_not_initialized,
                fmt::format("{} has format {}, but this version of runbook uses format {}",
                            connection.url(), format, kSchemaFormat));
  }
}

}  // namespace postgres
}  // namespace runbook
