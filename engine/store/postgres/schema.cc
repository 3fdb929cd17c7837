#include "engine/store/postgres/schema.h"

#include <fmt/core.h>

#include <cstdint>
#include <span>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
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
  if (format == kSchemaFormat) {
    return;
  }
  const std::string message =
      fmt::format("{} has format {}, but this version of runbook uses format {}", connection.url(),
                  format, kSchemaFormat);
  if (format > kSchemaFormat) {
    throw Error(Code::store_too_new, message);
  }
  refuse_with_advice(
      Code::store_not_initialized, message,
      format_advice("first upgrade every machine and image that uses the database, because earlier "
                    "versions reject the new format. Then, as the owner of the schema, run: {}",
                    CommandLine{"store init"}));
}

}  // namespace postgres
}  // namespace runbook
