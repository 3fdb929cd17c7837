// JSON text and values.

#include <string>

#include <boost/algorithm/string/erase.hpp>

#include "engine/base/formats/text_edit.h"
#include "engine/base/id.h"
#include "engine/base/verbatim_scalar.h"
#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {

namespace {

constexpr std::string_view kDecoded =
    "the decoded value. Reading a null field gives nil. In lists and in pairs() loops, null "
    "appears as data.null instead. data.is_null(value) is true for both nil and data.null";

/// Replaces each verbatim scalar with a string. An integer is enclosed in a marker, which is set
/// when it is first needed.
void mark_verbatim_integers(Json& value, std::string& marker) {
  if (value.is_structured()) {
    for (Json& item : value) {
      mark_verbatim_integers(item, marker);
    }
  } else if (value.is_binary()) {
    const std::string text = verbatim_text(value);
    const bool is_integer =
        text.find_first_not_of("-0123456789") == std::string::npos && Json::accept(text);
    if (is_integer && marker.empty()) {
      marker = new_uuid();
    }
    value = is_integer ? marker + text + marker : text;
  }
}

// The JSON library has no integers beyond 64 bits, so they are written as strings and unquoted.
Json encode(Call& call) {
  Json value = call.options().at("value");
  std::string marker;
  mark_verbatim_integers(value, marker);
  std::string text = dump_json(value);
  if (call.flag("pretty")) {
    text = value.dump(2);
  }
  if (!marker.empty()) {
    boost::erase_all(text, '"' + marker);
    boost::erase_all(text, marker + '"');
  }
  return text;
}

Json decode(Call& call) {
  return parse_verbatim_json(call.text("text"), call.text_or("name", "text"));
}

Json set_json_value(Call& call) {
  return set_in_json(call.text("text"), call.options().at("path"), call.options().at("value"));
}

}  // namespace

Module json_module() {
  return {
      .name = "json",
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
           .summary = "Decodes JSON. Integers beyond 2^53 are returned as strings of digits, "
                      "which `encode` writes as numbers while they stay in the same field.",
           .options = {positional({"text", Type::string, Required::yes, "JSON text"}),
                       {"name", Type::string, Required::no,
                        "name of the input, used in error messages"}},
           .returns = {"any", kDecoded},
           .errors = {Code::json_invalid},
           .compute = decode},
          {.name = "set",
           .summary = "Sets one value in a JSON text. The layout, the order of keys and the "
                      "spelling of other values are kept.",
           .options =
               {positional({"text", Type::string, Required::yes, "JSON text"}),
                positional(
                    {"path", Type::data, Required::yes,
                     "keys and list positions, which start at 1: \"containers.1.image\", or a list "
                     "such as { \"labels\", \"example.com/team\" }. Missing keys are added"}),
                positional({"value", Type::data, Required::yes, "the new value; not nil or null"})},
           .returns = {"string", "the edited text"},
           .errors = {Code::json_invalid, Code::option_invalid, Code::value_not_data},
           .compute = set_json_value}}};
}

}  // namespace runbook
