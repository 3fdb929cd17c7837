#include "modules/kubectl/manifests.h"

#include <algorithm>

#include "engine/base/text_file.h"
#include "modules/declaration.h"
#include "modules/kubectl/file_modes.h"

namespace runbook::kubectl {

namespace {

namespace fs = std::filesystem;

constexpr std::array<const char*, 4> kSources{"file", "url", "text", "objects"};

const Option kFileOption = positional({"file", Type::string, Required::no,
                                       "manifest file or directory, relative to the project root"});
const Option kUrlOption{"url", Type::url, Required::no, "URL of a manifest"};
const Option kTextOption{
    "text", Type::string, Required::no,
    "manifests as YAML or JSON, for example from template.render or yaml.encode"};
const Option kObjectsOption{"objects", Type::list, Required::no,
                            "manifests as a list of tables, one per object"};
const Option kRecursiveOption{"recursive", Type::boolean, Required::no,
                              "if the file option is a directory, include its subdirectories"};

/// `path`, or what kubectl reads of a folder.
std::vector<fs::path> files_at(const fs::path& path, bool is_recursive) {
  std::error_code failed;  // kubectl says what cannot be read
  if (fs::is_regular_file(path, failed)) {
    return {path};
  }
  std::vector<fs::path> files;
  for (fs::recursive_directory_iterator next(path, failed), end; !failed && next != end;
       next.increment(failed)) {
    const std::string ending = next->path().extension();
    if (ending == ".yaml" || ending == ".yml" || ending == ".json") {
      files.push_back(next->path());
    }
    if (!is_recursive) {
      next.disable_recursion_pending();
    }
  }
  return files;
}

/// kubectl puts a replacement character where a text is not UTF-8, and says nothing.
void check_encoding(const std::vector<fs::path>& files) {
  for (const fs::path& file : files) {
    try {
      read_text_file(file);
    } catch (const Error& error) {
      if (error.code == Code::encoding_invalid) {
        throw;
      }
    }
  }
}

std::string list_of(Json objects) {
  for (Json& object : objects) {
    read_file_modes(object);
  }
  return dump_json({{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(objects)}});
}

}  // namespace

std::vector<Option> with_manifests(std::vector<Option> more) {
  return joined({kFileOption, kUrlOption, kTextOption, kObjectsOption, kRecursiveOption}, more);
}

bool has_manifests(const Call& call) {
  const auto given =
      std::ranges::count_if(kSources, [&](const char* name) { return call.has(name); });
  if (given > 1) {
    refuse(Code::option_invalid, "the options file, url, text and objects are mutually exclusive");
  }
  return given == 1;
}

Task<void> add_manifests(Call& call, tool::Command& command) {
  if (!has_manifests(call)) {
    refuse(Code::option_missing, "no manifest is specified",
           "set one of these options: file = \"web.yaml\", url, text, or objects = { { apiVersion "
           "= \"v1\", … } }");
  }
  if (call.has("file")) {
    std::function<void()> check = [&call] {
      check_encoding(files_at(call.host().root / call.text("file"), call.flag("recursive")));
    };
    co_await call.host().loop.blocking(std::move(check));
  }
  if (call.has("file") || call.has("url")) {
    command.arguments.push_back("--filename=" + call.text(call.has("file") ? "file" : "url"));
  } else {
    command.input = call.has("text") ? call.text("text") : list_of(call.options().at("objects"));
    command.arguments.emplace_back("--filename=-");
  }
  if (call.flag("recursive")) {
    command.arguments.emplace_back("--recursive");
  }
}

void add_object(const Json& object, tool::Command& command) {
  command.input = dump_json(object);
  command.arguments.emplace_back("--filename=-");
}

}  // namespace runbook::kubectl
