// TOML text.

#include "engine/base/formats/toml.h"

#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {

namespace {

Json decode(Call& call) {
  return parse_toml(string_field(call.options(), "text"), call.text_or("name", "text"));
}

}  // namespace

Module toml_module() {
  return {
      .name = "toml",
      .summary = "TOML decoding.",
      .functions = {{.name = "decode",
                     .summary = "Decodes TOML. Dates and times are returned as RFC 3339 strings.",
                     .options = {positional({"text", Type::string, Required::yes, "TOML text"}),
                                 {"name", Type::string, Required::no,
                                  "name of the input, used in error messages"}},
                     .returns = {"table", "the decoded document"},
                     .errors = {Code::toml_invalid},
                     .compute = decode}}};
}

}  // namespace runbook
