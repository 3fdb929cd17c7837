// YAML text and values.

#include "engine/base/formats/text_edit.h"
#include "engine/base/formats/yaml_writer.h"
#include "engine/base/verbatim_scalar.h"
#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {

namespace {

Json encode(Call& call) {
  return dump_yaml(call.options().at("value"));
}

Json encode_all(Call& call) {
  std::string text;
  for (const Json& document : call.options().at("values")) {
    text += "---\n" + dump_yaml(document);
  }
  return text;
}

Json decode(Call& call) {
  return parse_verbatim_yaml(string_field(call.options(), "text"), call.text_or("name", "text"));
}

Json decode_all(Call& call) {
  return parse_verbatim_yaml_documents(string_field(call.options(), "text"),
                                       call.text_or("name", "text"));
}

Json set_yaml_value(Call& call) {
  std::optional<std::int64_t> document;
  if (call.has("document")) {
    document = call.integer_or("document", 1);
  }
  const Json& options = call.options();
  return set_in_yaml(call.text("text"), options.at("path"), options.at("value"), document);
}

const Option kText = positional({"text", Type::string, Required::yes,
                                 "YAML text; parsed with the YAML 1.2 core schema, so `yes` and "
                                 "`no` are strings, not booleans"});
const Option kName{"name", Type::string, Required::no, "name of the input, used in error messages"};

std::vector<Function> writers() {
  return {{.name = "encode",
           .summary =
               "Encodes a value as one YAML document. Strings other than plain words are quoted, "
               "unless `decode` has read them without quotes into the same field.",
           .options = {positional({"value", Type::data, Required::yes,
                                   "any value that can be recorded in the journal"})},
           .returns = {"string", "YAML text"},
           .errors = {Code::value_not_data, Code::yaml_invalid},
           .compute = encode},
          {.name = "encode_all",
           .summary = "Encodes a list of values as YAML documents, each preceded by a --- line.",
           .options = {positional({"values", Type::list, Required::yes, "the documents"})},
           .returns = {"string", "YAML text"},
           .errors = {Code::value_not_data, Code::yaml_invalid},
           .compute = encode_all},
          {.name = "set",
           .summary = "Sets one value in a YAML text. Comments, the order of keys and the spelling "
                      "of other values are kept.",
           .options =
               {positional({"text", Type::string, Required::yes, "YAML text"}),
                positional(
                    {"path", Type::data, Required::yes,
                     "keys and list positions, which start at 1: \"containers.1.image\", or a list "
                     "such as { \"labels\", \"example.com/team\" }. Missing keys are added"}),
                positional({"value", Type::data, Required::yes, "the new value; not nil or null"}),
                {"document", Type::integer, Required::no,
                 "number of the document, from 1; required if the text has several"}},
           .returns = {"string", "the edited text"},
           .errors = {Code::yaml_invalid, Code::option_invalid, Code::value_not_data},
           .compute = set_yaml_value}};
}

std::vector<Function> readers() {
  return {{.name = "decode",
           .summary = "Decodes one YAML document. Rejects features that parsers handle "
                      "inconsistently: duplicate keys and unknown tags. Integers that "
                      "have a leading zero (012) or exceed 2^53 are returned as strings.",
           .options = {kText, kName},
           .returns = {"any",
                       "the decoded value, or nil if there is no document. Reading a null field "
                       "gives nil. In pairs() loops, null appears as data.null instead. "
                       "data.is_null(value) is true for both nil and data.null"},
           .errors = {Code::yaml_invalid},
           .compute = decode},
          {.name = "decode_all",
           .summary = "Decodes all documents in a YAML string.",
           .options = {kText, kName},
           .returns = {"any[]", "a null field reads as nil, as with yaml.decode"},
           .errors = {Code::yaml_invalid},
           .compute = decode_all}};
}

}  // namespace

Module yaml_module() {
  Module module{.name = "yaml", .summary = "YAML encoding and decoding.", .functions = writers()};
  for (Function& reader : readers()) {
    module.functions.push_back(std::move(reader));
  }
  return module;
}

}  // namespace runbook
