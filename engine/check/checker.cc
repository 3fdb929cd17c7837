#include "engine/check/checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/check/analyser.h"
#include "engine/check/parameter_annotations.h"
#include "engine/lua/declared_module.h"
#include "engine/lua/library_search.h"
#include "engine/lua/required_sources.h"
#include "engine/lua/sandbox.h"
#include "engine/module/module.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/header_reader.h"
#include "engine/recipe/project.h"

namespace runbook {

namespace {

/// "recipes/a.lua:12: text" → 12; 0 if the error is of no line of a file.
Mistake mistake_of(const Error& error, const std::string& recipe) {
  Mistake mistake{recipe, 1, 1, error.code, error.message, ""};
  if (error.detail.is_object() && error.detail.contains("file") && error.detail.contains("line")) {
    mistake.file = error.detail["file"].get<std::string>();
    mistake.line = error.detail["line"].get<int>();
    const std::string place = fmt::format("{}:{}: ", mistake.file, mistake.line);
    if (mistake.message.starts_with(place)) {
      mistake.message.erase(0, place.size());
    }
    if (error.code == Code::recipe_syntax && !error.hint.empty()) {
      mistake.message += "; " + error.hint;
    }
    return mistake;
  }
  const std::size_t end = error.message.find(".lua:");
  if (end == std::string::npos || error.message.find(' ') < end) {
    return mistake;
  }
  const char* number = error.message.data() + end + 5;
  const auto [behind, failed] =
      std::from_chars(number, error.message.data() + error.message.size(), mistake.line);
  if (failed == std::errc() && std::string_view(behind).starts_with(": ")) {
    mistake.file = error.message.substr(0, end + 4);
    mistake.message = behind + 2;
  }
  return mistake;
}

/// What editors are told has not the name by which a list, `{ "ls", "-l" }`, can be given too, and
/// of a function in Lua not those of what it takes by position.
std::string option_names(const Module& module) {
  std::string text;
  for (const Function& function : module.functions) {
    for (const Option& option : function.options) {
      if (option.rest || function.in_lua) {
        const bool is_optional = option.rest || option.required == Required::no;
        text += fmt::format("--- @class {}.{}.Options\n--- @field {}{} {} \n{}\n", module.name,
                            function.name, option.name, is_optional ? "?" : "",
                            option.rest ? "any" : annotated_type(option),
                            option.rest ? "--- @field [integer] any \n" : "");
      }
    }
  }
  return text;
}

/// Whether one of them is what keeps a file from loading.
bool is_known(const Mistake& broken, const std::vector<Mistake>& mistakes) {
  return std::ranges::any_of(mistakes, [&](const Mistake& one) {
    return one.file == broken.file && (one.line == broken.line || one.code == broken.code);
  });
}

std::vector<std::filesystem::path> lua_files_in(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files;
  std::error_code unreadable;  // then nobody there uses the library
  const FileDescriptor announcement = announce_read(folder);
  for (const auto& entry : std::filesystem::directory_iterator(folder, unreadable)) {
    if (entry.path().extension() == ".lua") {
      files.push_back(entry.path());
    }
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace

struct Checker::Impl {
  Impl(std::filesystem::path folder, ModuleList all, Annotations of_module)
      : root(std::move(folder)), modules(std::move(all)), annotations(std::move(of_module)) {}

  /// Adds the recipe's text, and the libraries and built-in modules that it requires.
  void gather(std::string text, ProgramText& program) {
    std::set<std::string> without_library;
    const auto may_be_library = [&](const std::string& name) {
      if (!lua::gives_way(name) && add_module(name, program)) {
        warn_if_shadowed(name, program);
        return false;
      }
      without_library.insert(name);
      return true;
    };
    for (lua::SourceFile& file : lua::required_sources(
             root, {.path = program.recipe, .text = std::move(text)}, source, may_be_library)) {
      if (!file.name.empty()) {
        without_library.erase(file.name);
        program.libraries[file.name] = file.path;
        if (lua::declares_primitives(file.text)) {
          add_declared(file.name, file.path, file.text, program);
        }
      }
      program.files[file.path] = without_byte_order_mark(file.text);
    }
    for (const std::string& name : without_library) {
      add_module(name, program);
    }
  }

  void warn_if_shadowed(const std::string& name, const ProgramText& program) {
    for (const std::string& path : lua::library_files(root, program.recipe, name)) {
      if (source(path)) {
        warnings.insert(fmt::format(
            "{} is never loaded: require '{}' returns the built-in module; rename the file", path,
            name));
      }
    }
  }

  /// Of what is built in; `module` is null for "data" and the globals.
  const std::string& builtin_annotations(const std::string& name, const Module* module) {
    std::string& known = annotated[name];
    if (known.empty()) {
      known = annotations(name, module);
    }
    return known;
  }

  bool add_module(const std::string& name, ProgramText& program) {
    const Module* module = modules.find(name);
    if (module == nullptr && name != "data") {
      return false;
    }
    program.annotations[name] = builtin_annotations(name, module);
    if (module == nullptr) {
      return true;
    }
    program.annotations[name] += option_names(*module);
    program.effects.add(name, *module);
    return true;
  }

  void add_declared(const std::string& name, const std::string& path, const std::string& text,
                    ProgramText& program) {
    try {
      const Module module = lua::declared_module(name, text);
      program.annotations[name] = annotations(name, &module) + option_names(module);
      program.effects.add(name, module);
    } catch (const Error& error) {
      const int line = error.detail.is_object() ? error.detail.value("line", 1) : 1;
      program.undeclared.push_back({path, line, 1, error.code, error.message, ""});
    }
  }

  /// A recipe with all that it requires.
  ProgramText program_of(const std::filesystem::path& recipe) {
    ProgramText program;
    program.recipe = recipe_name({root, {}}, recipe);
    program.root = root;
    program.absent = lua::absent_globals();
    source = lua::project_source(root, recipe.parent_path());
    program.modules = lua::known_modules(root, program.recipe, modules.names());
    program.annotations[""] = builtin_annotations("", nullptr);
    gather(read_file(recipe), program);
    return program;
  }

  /// Loads what the recipe requires behind its header, in functions too. `loaded`: what its header
  /// has loaded.
  void add_broken_libraries(const ProgramText& program, const std::filesystem::path& recipe,
                            const std::map<std::string, std::string>& loaded,
                            std::vector<Mistake>& mistakes) const {
    const auto disk = lua::project_source(root, recipe.parent_path());
    for (const auto& [name, path] : program.libraries) {
      if (loaded.contains(path)) {
        continue;
      }
      const std::string own = fmt::format("require '{}'\n", name);
      try {
        read_recipe_file(root, recipe, modules,
                         [&, is_recipe = true](const std::string& file) mutable {
                           const bool is_first = std::exchange(is_recipe, false);
                           return is_first ? std::optional(own) : disk(file);
                         });
      } catch (const Error& error) {
        Mistake broken = mistake_of(error, path);
        if (!is_known(broken, mistakes)) {
          mistakes.push_back(std::move(broken));
        }
      }
    }
  }

  /// Adds the parameters. Returns the error if the header cannot be read.
  std::optional<Error> read_header(ProgramText& program, const std::filesystem::path& recipe,
                                   std::map<std::string, std::string>& loaded) {
    try {
      RecipeFile header = read_recipe_file(root, recipe, modules);
      loaded = std::move(header.sources);
      program.parameters = header.header ? annotations_of(header.header->parameters) : "";
      return std::nullopt;
    } catch (const Error& error) {
      return error;
    }
  }

  std::vector<Mistake> check(ProgramText program, const std::filesystem::path& recipe) {
    std::map<std::string, std::string> loaded;
    const std::optional<Error> unreadable = read_header(program, recipe, loaded);
    std::vector<Mistake> mistakes = program.undeclared;
    for (Suspicion& suspicion : analyser.analyse(program)) {
      if (const Mistake& at = suspicion.mistake; !suspicion.advice.empty()) {
        step_warnings.insert({at.file, at.line, at.column, at.message, suspicion.advice});
      } else {
        mistakes.push_back(std::move(suspicion.mistake));
      }
    }
    add_broken_libraries(program, recipe, loaded, mistakes);
    // What keeps the header from being read is mostly one of these already, with its column.
    if (unreadable && mistakes.empty()) {
      mistakes.push_back(mistake_of(*unreadable, program.recipe));
    }
    std::ranges::stable_sort(
        mistakes, {}, [](const Mistake& one) { return std::tie(one.file, one.line, one.column); });
    return mistakes;
  }

  std::filesystem::path root;
  ModuleList modules;
  Annotations annotations;
  std::map<std::string, std::string> annotated;
  lua::ReadSource source;
  std::set<std::string> warnings;
  std::set<StepWarning> step_warnings;
  Analyser analyser;
};

std::string annotated_type(const Option& option) {
  if (!option.one_of.empty()) {
    return fmt::format("\"{}\"", fmt::join(option.one_of, "\"|\""));
  }
  switch (option.type) {
    case Type::integer:
      return "integer";
    case Type::number:
      return "number";
    case Type::boolean:
      return "boolean";
    case Type::list:
      return "any[]";
    case Type::strings:
      return "string[]";
    case Type::table:
      return "table";
    case Type::data:
      return "any";
    case Type::duration:
      return "duration";
    case Type::string:
    case Type::bytes:
    case Type::path:
    case Type::url:
    case Type::secret:
      return "string";
  }
  return "any";
}

Checker::Checker(std::filesystem::path root, ModuleList modules, Annotations annotations)
    : impl_(std::make_unique<Impl>(std::move(root), std::move(modules), std::move(annotations))) {}

Checker::~Checker() = default;

void Checker::skip_cleanup() {
  impl_->analyser.skip_cleanup();
}

const std::set<std::string>& Checker::warnings() const {
  return impl_->warnings;
}

const std::set<StepWarning>& Checker::step_warnings() const {
  return impl_->step_warnings;
}

std::string Mistake::sentence() const {
  return suggestion.empty() ? message : fmt::format("{}; did you mean {}?", message, suggestion);
}

bool Checker::has_used_other_files() const {
  return impl_->analyser.has_used_other_files();
}

std::vector<Mistake> Checker::check_before_run(const std::filesystem::path& recipe,
                                               bool shows_null) {
  ProgramText program = impl_->program_of(recipe);
  program.shows_null = shows_null;
  program.is_limited = true;
  std::map<std::string, std::string> loaded;
  const std::optional<Error> unreadable = impl_->read_header(program, recipe, loaded);
  std::vector<Mistake> mistakes;
  for (Suspicion& found : impl_->analyser.analyse(program)) {
    if (found.before_run) {
      mistakes.push_back(std::move(found.mistake));
    }
  }
  if (unreadable && mistakes.empty()) {
    mistakes.push_back(mistake_of(*unreadable, program.recipe));
  }
  return mistakes;
}

std::vector<EffectSite> Checker::effect_sites(const std::filesystem::path& recipe,
                                              bool is_limited) {
  ProgramText program = impl_->program_of(recipe);
  program.is_limited = is_limited;
  return impl_->analyser.find_effects(program);
}

std::vector<Mistake> Checker::check(const std::filesystem::path& file) {
  Impl& impl = *impl_;
  const std::string name = recipe_name({impl.root, {}}, file);
  if (file.parent_path().filename() != "lib") {
    return impl.check(impl.program_of(file), file);
  }
  // What a library is given tells most of the recipe that uses it together with most others.
  std::filesystem::path user = file;
  ProgramText program = impl.program_of(file);
  for (const std::filesystem::path& recipe : lua_files_in(file.parent_path().parent_path())) {
    try {
      ProgramText whole = impl.program_of(recipe);
      if (whole.files.contains(name) && whole.files.size() > program.files.size()) {
        user = recipe;
        program = std::move(whole);
      }
    } catch (const Error&) {
      continue;  // what cannot be read tells nothing of the library
    }
  }
  return impl.check(std::move(program), user);
}

}  // namespace runbook
