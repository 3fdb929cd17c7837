#include "engine/lua/declared_module.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <sstream>

#include "engine/lua/comments.h"
#include "engine/module/command_options.h"

namespace runbook::lua {
namespace {

/// Declarations hold views, and live as long as the program: so does this text.
std::string_view kept(std::string text) {
  static std::deque<std::string> texts;
  return texts.emplace_back(std::move(text));
}

[[noreturn]] void refuse_comment(const std::string& of, const std::string& why) {
  refuse(Code::module_invalid, fmt::format("{}: {}", of, why));
}

/// "git --version (https://git-scm.com)" → the words, and what stands in brackets.
std::pair<std::vector<std::string>, std::string> command_in(const std::string& of,
                                                            const std::string& line) {
  const std::size_t bracket = line.rfind(" (");
  if (bracket == std::string::npos || !line.ends_with(")")) {
    refuse_comment(of, fmt::format("\"{}\" must end with a hint in parentheses", line));
  }
  std::istringstream words(line.substr(0, bracket));
  return {{std::istream_iterator<std::string>(words), {}},
          line.substr(bracket + 2, line.size() - bracket - 3)};
}

ToolProgram program_in(const std::string& module, const std::string& line) {
  auto [words, install] = command_in(module, line);
  if (words.empty()) {
    refuse_comment(module, "\"Program:\" does not name a program");
  }
  ToolProgram program{.name = kept(words.front()), .install = kept(std::move(install))};
  program.version_arguments.assign(words.begin() + 1, words.end());
  program.version_in = program.version_arguments.empty() ? nullptr : first_version;
  return program;
}

/// "login: shelf whoami (shelf login)": of the program that it runs.
void add_check(const std::string& module, const std::string& line,
               std::vector<ToolProgram>& tools) {
  const std::size_t colon = std::min(line.find(": "), line.size());
  auto [words, hint] = command_in(module, line.substr(std::min(colon + 2, line.size())));
  const std::string_view program = words.empty() ? std::string_view() : words.front();
  const auto tool = std::ranges::find(tools, program, &ToolProgram::name);
  if (tool == tools.end()) {
    refuse_comment(
        module,
        fmt::format("\"Check {}\" runs a program that is not declared in a \"Program:\" line",
                    line));
  }
  tool->checks.push_back(
      {kept(line.substr(0, colon)), {words.begin() + 1, words.end()}, kept(std::move(hint))});
}

/// 'json'|'yaml' → json, yaml; empty if it is no such type.
std::vector<std::string_view> words_of(std::string_view type) {
  std::vector<std::string_view> words;
  while (!type.empty()) {
    const char quote = type.front();
    const std::size_t end =
        quote == '\'' || quote == '"' ? type.find(quote, 1) : std::string_view::npos;
    if (end == std::string_view::npos || (end + 1 < type.size() && type[end + 1] != '|')) {
      return {};
    }
    words.push_back(kept(std::string(type.substr(1, end - 1))));
    type.remove_prefix(std::min(end + 2, type.size()));
  }
  return words;
}

Option option_of(const std::string& function, const Annotation& said) {
  static const std::map<std::string_view, Type> kTypes = {
      {"string", Type::string},   {"integer", Type::integer}, {"number", Type::number},
      {"boolean", Type::boolean}, {"path", Type::path},       {"duration", Type::duration},
      {"url", Type::url},         {"secret", Type::secret},   {"string[]", Type::strings},
      {"any[]", Type::list},      {"table", Type::table}};
  Option option{.name = kept(said.name),
                .required = said.is_optional ? Required::no : Required::yes,
                .help = kept(said.help)};
  if (said.type.starts_with("fun(") || said.type == "function") {
    refuse_comment(function,
                   fmt::format("\"{}\" is a function, which cannot be recorded", said.name));
  }
  option.one_of = words_of(said.type);
  const auto type = kTypes.find(said.type);
  const bool is_list = said.type.ends_with("[]");
  option.type = !option.one_of.empty() ? Type::string
                : type != kTypes.end() ? type->second
                : is_list              ? Type::list
                                       : Type::data;
  if (said.name == "[integer]") {
    option.name = "list";
    option.rest = true;
    option.type = said.type == "string" ? Type::strings : Type::list;
    option.required = Required::no;
  }
  return option;
}

/// The types that fields of results have; of others nobody knows more than that it is a value.
std::string_view field_type(const Annotation& said) {
  static const std::vector<std::string_view> kTypes = {"any",     "string", "integer", "number",
                                                       "boolean", "bigint", "table"};
  std::string_view type = said.type;
  const bool is_optional = said.is_optional || type.ends_with('?');
  type.remove_suffix(type.ends_with('?') ? 1 : 0);
  const bool is_list = type.ends_with("[]");
  const std::string_view one = type.substr(0, type.size() - (is_list ? 2 : 0));
  const bool is_known = std::ranges::find(kTypes, one) != kTypes.end();
  return kept(
      fmt::format("{}{}{}", is_known ? one : "any", is_list ? "[]" : "", is_optional ? "?" : ""));
}

/// Adds the options of a built-in class that the function does not redefine. A body in Lua applies
/// the defaults itself, so they are not part of a recorded call.
void add_class_options(const OptionClass& inherited, std::vector<Option>& options) {
  for (Option option : inherited.options) {
    if (std::ranges::find(options, option.name, &Option::name) == options.end()) {
      option.fallback = nullptr;
      if (option.type == Type::bytes) {  // only a primitive in C++ takes binary strings
        option.type = Type::string;
      }
      options.push_back(std::move(option));
    }
  }
}

/// A source, by its comments.
class Declarations {
 public:
  Declarations(std::string_view name, std::string_view source) : name_(name), source_(source) {
    for (const LuaComment& comment : lua_comments(source)) {
      Annotations said = read_annotations(comment.lines);
      if (!said.type.empty()) {
        classes_.emplace(said.type, said);
      }
      if (!said.evidence.empty()) {
        evidence_.push_back({comment.code, said, comment.line});
      }
      functions_.push_back({function_in(comment.code), std::move(said), comment.line});
    }
    // A probe needs no comment.
    constexpr std::string_view kProbe = ".probe.";
    for (std::size_t at = source.find(kProbe); at != std::string_view::npos;
         at = source.find(kProbe, at + 1)) {
      const std::string_view line = source.substr(source.rfind('\n', at) + 1);
      const std::string_view rest = source.substr(at + kProbe.size());
      if (line.starts_with("function ") && rest.find('(') != std::string_view::npos) {
        const auto line_number = std::ranges::count(source.substr(0, at), '\n') + 1;
        probes_.emplace(rest.substr(0, rest.find('(')), line_number);
      }
    }
  }

  Module module(std::string_view source) {
    Module module{.name = name_, .lua = source};
    for (const auto& [name, said, line] : functions_) {
      if (!name.empty() && !said.effect.empty()) {
        try {
          module.functions.push_back(function(name, said));
        } catch (Error& error) {
          error.detail["line"] = line;
          throw;
        }
      }
    }
    if (module.functions.empty()) {
      return module;
    }
    const auto own = classes_.find(name_);
    if (own != classes_.end()) {
      module.summary = kept(own->second.text);
      for (const std::string& line : own->second.programs) {
        module.tools.push_back(program_in(std::string(name_), line));
      }
      for (const std::string& line : own->second.checks) {
        add_check(std::string(name_), line, module.tools);
      }
    }
    for (const auto& [probe, line] : probes_) {
      const auto probed =
          std::ranges::find(module.functions, std::string_view(probe), &Function::name);
      if (probed == module.functions.end() || probed->effect != Effect::once) {
        throw Error(Code::module_invalid,
                    fmt::format("{}.probe.{}: a probe requires a function of the same name that is "
                                "declared with \"Effect: once\"",
                                name_, probe),
                    {}, {{"line", line}})
            .with_effect(EffectDone::none);
      }
    }
    declare_evidence(module);
    return module;
  }

 private:
  /// Applies the "Evidence:" lines, each of which belongs to the probe below it.
  void declare_evidence(Module& module) const {
    for (const CommentedFunction& probe : evidence_) {
      const auto probed = std::ranges::find_if(module.functions, [&probe](const Function& one) {
        return probe.name.find(fmt::format(".probe.{}(", one.name)) != std::string::npos;
      });
      const std::string& word = probe.said.evidence;
      if (probed == module.functions.end() || (word != "local" && word != "remote")) {
        throw Error(Code::module_invalid,
                    fmt::format("{}: \"Evidence: {}\" must be local or remote, and belongs in the "
                                "comment above a probe",
                                name_, word),
                    {}, {{"line", probe.line}})
            .with_effect(EffectDone::none);
      }
      probed->evidence = word == "remote" ? Evidence::remote : Evidence::local;
    }
  }

  /// "put" of "function M.put(options)"; empty if the line is another.
  static std::string function_in(std::string_view code) {
    constexpr std::string_view kFunction = "function ";
    const std::size_t dot = std::min(code.find('.'), code.size());
    const std::string_view name = code.substr(std::min(dot + 1, code.size()));
    const std::string_view bare = name.substr(0, name.find('('));
    return code.starts_with(kFunction) && bare.find_first_of(".:") == std::string_view::npos
               ? std::string(bare)
               : std::string();
  }

  static Effect effect_of(const std::string& function, const std::string& word) {
    for (const Effect effect : {Effect::pure, Effect::read, Effect::idempotent, Effect::once}) {
      if (effect_name(effect) == word) {
        return effect;
      }
    }
    refuse_comment(function,
                   fmt::format("\"Effect: {}\" must be pure, read, idempotent or once", word));
  }

  /// Returns the class, followed by each class that it extends.
  std::vector<std::string> lineage_of(const std::string& type) const {
    std::vector<std::string> lineage{type};
    for (std::size_t next = 0; next < lineage.size(); ++next) {
      const auto found = classes_.find(lineage[next]);
      std::istringstream parents(found == classes_.end() ? "" : found->second.parent);
      for (std::string parent; std::getline(parents >> std::ws, parent, ',');) {
        if (std::ranges::count(lineage, parent) == 0) {
          lineage.push_back(parent);
        }
      }
    }
    return lineage;
  }

  std::vector<Annotation> fields_of(const std::string& type) const {
    std::vector<Annotation> fields;
    for (const std::string& name : lineage_of(type)) {
      if (const auto found = classes_.find(name); found != classes_.end()) {
        fields.insert(fields.end(), found->second.fields.begin(), found->second.fields.end());
      }
    }
    return fields;
  }

  void add_built_in_options(const std::string& type, std::vector<Option>& options) const {
    const std::vector<std::string> lineage = lineage_of(type);
    for (const OptionClass& built_in : command_option_classes()) {
      if (std::ranges::count(lineage, built_in.name) > 0) {
        add_class_options(built_in, options);
      }
    }
  }

  /// Finds "function M.preview.put(" and "M.preview.put = ".
  bool has_preview(const std::string& name) const {
    return source_.find(fmt::format(".preview.{}(", name)) != std::string_view::npos ||
           source_.find(fmt::format(".preview.{} =", name)) != std::string_view::npos;
  }

  Function function(const std::string& name, const Annotations& said) const {
    const std::string full = fmt::format("{}.{}", name_, name);
    Function function{.name = kept(name),
                      .effect = effect_of(full, said.effect),
                      .summary = kept(said.text),
                      .returns = result_of(said.result),
                      .errors = annotated_codes(said.errors),
                      .example = kept(said.example.substr(0, said.example.rfind('\n'))),
                      .tagged = true,
                      .takes_tagged = true,
                      .in_lua = true,
                      .probed_in_lua = probes_.contains(name),
                      .previewed_in_lua = has_preview(name),
                      .executes_in_dry_run = said.executes_in_dry_run,
                      .reverts_nothing = said.reverts_nothing,
                      .role = said.role};
    for (const Annotation& parameter : said.parameters) {
      if (classes_.contains(parameter.type)) {
        for (const Annotation& field : fields_of(parameter.type)) {
          function.options.push_back(option_of(full, field));
        }
        add_built_in_options(parameter.type, function.options);
      } else {
        function.options.push_back(option_of(full, parameter));
        function.options.back().positional = true;
      }
    }
    for (Option& option : function.options) {
      option.is_input =
          option.name == "stdin_file" || std::ranges::count(said.inputs, option.name) > 0;
    }
    const auto takes = [&function](std::string_view option) {
      return std::ranges::find(function.options, option, &Option::name) != function.options.end();
    };
    if (takes("reads") && takes("idempotent")) {
      function.effect_of = effect_by_options;
    }
    return function;
  }

  Result result_of(const std::string& text) const {
    Annotation said = read_type(text);
    if (said.type.empty()) {
      return {"nil", "nothing"};
    }
    const std::string named = said.type.substr(0, said.type.find_first_of("[?"));
    std::vector<Field> fields;
    for (const Annotation& field : fields_of(named)) {
      fields.push_back({kept(field.name), field_type(field), kept(field.help)});
    }
    if (!fields.empty()) {
      said.type.replace(0, named.size(), "table");
    }
    const std::string_view type = field_type(said);
    return {type, kept(said.help.empty() && type == "any" ? said.type : said.help),
            std::move(fields)};
  }

  std::string_view name_;
  std::string_view source_;
  std::map<std::string, Annotations, std::less<>> classes_;
  struct CommentedFunction {
    std::string name;
    Annotations said;
    int line;
  };
  std::vector<CommentedFunction> functions_;
  std::vector<CommentedFunction> evidence_;       ///< with "Evidence:"; `name` is the line of code
  std::map<std::string, std::ptrdiff_t> probes_;  ///< the lines where they stand
};

}  // namespace

bool declares_primitives(std::string_view source) {
  return source.find("\n--- Effect: ") != std::string_view::npos ||
         source.find("\n---Effect: ") != std::string_view::npos;
}

Module declared_module(std::string_view name, std::string_view source) {
  const std::string_view text = kept(std::string(source));
  return Declarations(kept(std::string(name)), text).module(text);
}

std::vector<std::string_view> body_parameters(const Function& function) {
  std::vector<std::string_view> parameters;
  bool has_table = false;
  for (const Option& option : function.options) {
    if (option.positional) {
      parameters.push_back(option.name);
    }
    has_table = has_table || !option.positional;
  }
  if (has_table) {
    parameters.emplace_back();
  }
  return parameters;
}

}  // namespace runbook::lua
