// JSON text and values.

#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {

namespace {

constexpr std::string_view kDecoded =
    "the decoded value. Reading a null field gives nil. In lists and in pairs() loops, null "
    "appears as data.null instead. data.is_null(value) is true for both nil and data.null";

Json encode(Call& call) {
  const Json& value = call.options().at("value");
  const std::string line = dump_json(value);
  return call.flag("pretty") ? value.dump(2) : line;
}

Json decode(Call& call) {
  return parse_json(call.text("text"), call.text_or("name", "text"));
}

}  // namespace

Module json_module() {
  return {.name = "json",
          .summary = "JSON encoding and decoding.",
          .functions = {
              {.name = "encode",
               .summary = "Encodes a value as JSON, with sorted keys.",
               .options = {positional({"value", Type::data, Required::yes,
                                       "any value that can be recorded in the journal"}),
                           {"pretty", Type::boolean, Required::no,
                            "true: write one field per line, indented by two spaces"}},
               .returns = {"string", "JSON text"},
               .errors = {Code::value_not_data},
               .compute = encode},
              {.name = "decode",
               .summary = "Decodes JSON. Integers beyond 2^53 are returned as strings of digits.",
               .options = {positional({"text", Type::string, Required::yes, "JSON text"}),
                           {"name", Type::string, Required::no,
                            "name of the input, used in error messages"}},
               .returns = {"any", kDecoded},
               .errors = {Code::json_invalid},
               .compute = decode}}};
}

}  // namespace runbook
