#include "engine/web/pages/form_fields.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "engine/base/fs/local_path.h"
#include "engine/base/text/shown_text.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/profile_parameters.h"

namespace runbook::web {

namespace {

Html labelled(const std::string& name, const Html& label, const Html& control, const Html& help) {
  return html(
      R"(<div class="field" id="row-{}"><label for="field-{}">{}</label>{})"
      R"(<div id="help-{}"><div class="problem" data-keep></div><div class="muted">{}</div></div></div>)",
      {name, name, label, control, name, help});
}

Html control_attributes(const std::string& name, bool is_required) {
  return html(R"(id="field-{}" name="{}" aria-describedby="help-{}" {})",
              {name, name, name, is_required ? "required" : ""});
}

Html select_control(const Html& attributes, const std::string& none,
                    const std::vector<std::string>& choices, const std::string& selected) {
  Html options = html(R"(<option value="">{}</option>)", {none});
  for (const std::string& choice : choices) {
    options += html(R"(<option value="{}" {}>{}</option>)",
                    {choice, choice == selected ? "selected" : "", choice});
  }
  return html("<select {}>{}</select>", {attributes, options});
}

std::string preset_value(const Parameter& parameter, const Json& value, const std::string& source) {
  const ParameterReading reading = read_parameter_data(parameter, value, {});
  if (value.is_null() || !reading.problem.empty() || may_hold_secret(parameter, reading.value)) {
    return "from the " + source;
  }
  return fmt::format("{} ({})", one_line(value_text(value)), source);
}

/// Describes the value that applies if the control is left empty; "" if there is none.
std::string preset_of(const Parameter& parameter, const Profile* profile) {
  if (profile != nullptr) {
    std::error_code unreadable;
    if (is_in_profile(*profile, parameter.name)) {
      return preset_value(parameter, literal_in_profile(*profile, parameter), "profile");
    }
    if (std::getenv(parameter.env.c_str()) != nullptr) {
      return "from the server's $" + parameter.env;
    }
    if (std::filesystem::is_regular_file(unchecked_local_path(parameter.file, profile->root),
                                         unreadable)) {
      return "from the file " + parameter.file;
    }
  }
  return parameter.fallback.is_null() ? "" : preset_value(parameter, parameter.fallback, "default");
}

std::string type_hint(const Parameter& parameter) {
  switch (parameter.type) {
    case ParameterType::list:
      return "list, as a,b or JSON";
    case ParameterType::duration:
      return "duration, such as 30s or 2h";
    case ParameterType::path:
      return "path on the server";
    default:
      return std::string(parameter_type_name(parameter.type)) +
             (parameter.min ? fmt::format(", at least {}", *parameter.min) : "") +
             (parameter.max ? fmt::format(", at most {}", *parameter.max) : "");
  }
}

}  // namespace

Html parameter_field(const std::string& prefix, const Parameter& parameter, const Profile* profile,
                     const std::string& value) {
  const std::string name = prefix + parameter.name;
  const std::string preset = preset_of(parameter, profile);
  const bool is_required = parameter.required && parameter.unless.empty() && preset.empty();
  const Html attributes = control_attributes(name, is_required);
  Html control;
  if (parameter.type == ParameterType::enumeration) {
    control = select_control(attributes, preset, parameter.values, value);
  } else if (parameter.type == ParameterType::boolean) {
    control = select_control(attributes, preset, {"true", "false"}, value);
  } else if (parameter.type == ParameterType::json) {
    control = html(R"(<textarea {} placeholder="{}">{}</textarea>)", {attributes, preset, value});
  } else {
    control = html(
        R"(<input {} data-type="{}" type="{}" placeholder="{}" autocomplete="off" autocapitalize="off" spellcheck="false"{}>)",
        {attributes, parameter_type_name(parameter.type),
         parameter.type == ParameterType::secret ? "password" : "text", preset,
         html_if(R"( value="{}")", value)});
  }
  const Html label = html(R"({} <span class="muted">{}{}</span>)",
                          {parameter.name, type_hint(parameter), is_required ? ", required" : ""});
  return labelled(name, label, control, parameter.help);
}

Html text_field(const std::string& name, const std::string& label, const std::string& help,
                bool is_required, const std::string& value) {
  return labelled(name, label,
                  html(R"(<input type="text" {} autocomplete="off" value="{}">)",
                       {control_attributes(name, is_required), value}),
                  help);
}

Html select_field(const std::string& name, const std::string& label, const std::string& none,
                  const std::vector<std::string>& choices, const std::string& selected) {
  return labelled(name, label,
                  select_control(control_attributes(name, false), none, choices, selected), {});
}

Html checkbox_field(const std::string& name, const Html& label, bool is_checked) {
  return html(
      R"(<label class="choice"><input type="checkbox" name="{}" {}><span>{}</span></label>)",
      {name, is_checked ? "checked" : "", label});
}

Html hidden_field(const std::string& name, const Html& value) {
  return html(R"(<input type="hidden" name="{}" value="{}">)", {name, value});
}

Html submit_button(const std::string& action, const std::string& label, const char* style) {
  return html(R"(<button name="action" value="{}" class="{}">{}</button>)", {action, style, label});
}

Html form_footer(const Html& buttons) {
  return html(
      R"(<div class="equivalent" data-keep><span class="muted">Equivalent command</span>{}</div>)"
      R"(<div class="buttons">{}</div><div class="response" role="status" data-keep></div>)",
      {command_line(""), buttons});
}

}  // namespace runbook::web
