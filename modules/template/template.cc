// Mustache templates.

#include <string>

#include "engine/base/fs/text_file.h"
#include "modules/declaration.h"
#include "modules/fs/overlay.h"
#include "modules/modules.h"
#include "modules/template/mustache.h"

namespace runbook {

namespace {

templates::MustacheOptions read_options(Call& call) {
  return {.html = call.flag("html"),
          .missing_empty = call.text_or("missing", "error") == "empty",
          .partials = call.has("partials") ? call.options().at("partials") : Json()};
}

Json values_of(Call& call) {
  return call.has("values") ? call.options().at("values") : Json::object();
}

Json render(Call& call) {
  return templates::render_mustache(call.text("text"), call.text_or("name", "template"),
                                    values_of(call), read_options(call));
}

Task<Json> render_file(Call& call) {
  const std::string file = call.text("file");
  const templates::MustacheOptions options = read_options(call);
  std::string content = co_await files::current_content(call, file);
  const std::string text = decoded_text(std::move(content), file);
  co_return templates::render_mustache(text, file, values_of(call), options);
}

/// What both functions take after the template itself.
std::vector<Option> options_after(Option first) {
  return {
      first,
      positional({"values", Type::table, Required::no, "the values of the template's variables"}),
      with_fallback({"missing",
                     Type::string,
                     Required::no,
                     "how to handle a missing variable: raise an error, or render an empty string",
                     {"error", "empty"}},
                    "error"),
      {"html", Type::boolean, Required::no, "true: HTML-escape the values of {{name}} tags"},
      {"partials", Type::table, Required::no, "partial templates by name, for {{> name}}"}};
}

}  // namespace

Module template_module() {
  std::vector<Option> for_text =
      options_after(positional({"text", Type::string, Required::yes, "the template"}));
  for_text.push_back(
      {"name", Type::string, Required::no, "name of the template, used in error messages"});
  return {
      .name = "template",
      .summary = "Mustache templates.",
      .functions = {{.name = "render",
                     .summary = "Renders a Mustache template. A missing variable raises an error. "
                                "Nothing is escaped unless html = true.",
                     .options = std::move(for_text),
                     .returns = {"string", "the rendered text"},
                     .errors = {Code::template_invalid, Code::option_invalid},
                     .compute = render},
                    {.name = "render_file",
                     .effect = Effect::read,
                     .summary = "Renders a Mustache template from a file.",
                     .options = options_after(as_input(
                         positional({"file", Type::path, Required::yes, "the template file"}))),
                     .returns = {"string", "the rendered text"},
                     .errors = {Code::template_invalid, Code::option_invalid, Code::file_not_found,
                                Code::file_unreadable, Code::encoding_invalid},
                     .run = render_file,
                     .replay = {.file = "file"}}},
      .is_local = true};
}

}  // namespace runbook
