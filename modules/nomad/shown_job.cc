#include "modules/nomad/shown_job.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "engine/base/error.h"
#include "engine/base/secrets/credential_fields.h"
#include "engine/base/secrets/credential_masker.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/session_masking.h"
#include "engine/base/text/shown_text.h"
#include "modules/masks.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/included_files.h"

namespace runbook::nomad {

namespace {

/// Texts and headers in which credentials have no name of their own.
constexpr std::array<std::string_view, 4> kSecretFields{"EmbeddedTmpl", "GetterHeaders",
                                                        "GetterOptions", "Payload"};

/// Of a new job it says nothing that a setting has these.
constexpr std::array<std::string_view, 2> kDefaults{"0", "false"};

template <typename Names>
bool has_name(const Names& names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

/// Of a field of a job, or of a difference: "Env[DB_PASSWORD]", "auth[0][password]".
bool is_hidden(std::string_view name) {
  if (name.find("[Header][") != std::string_view::npos) {
    return true;
  }
  const std::string_view first = name.substr(0, name.find('['));
  std::string last(name.ends_with(']') ? name.substr(name.rfind('[') + 1) : name);
  std::ranges::replace_if(
      last, [](char letter) { return letter == '-' || letter == '.' || letter == ']'; }, '_');
  return has_name(kSecretFields, first) ||
         names_secret(last.substr(0, last.find_last_not_of('_') + 1));
}

/// "postgres://user:password@host" in any text.
std::string without_login(std::string text) {
  return replace_url_logins(std::move(text), fmt::format("{}@", kRedacted));
}

/// Returns the list element before "args[2]" among the fields of a diff; empty if there is none.
std::string previous_element(const Json& fields, const std::string& name, const char* side) {
  const std::size_t digits = name.rfind('[') + 1;
  int index = 0;
  std::from_chars(name.data() + digits, name.data() + name.size(), index);
  const std::string wanted =
      fmt::format("{}{}]", name.substr(0, digits), index > 0 ? index - 1 : -1);
  for (const Json& other : fields) {
    if (string_field(other, "Name") == wanted) {
      return string_field(other, side);
    }
  }
  return {};
}

/// `side` is "Old" or "New".
std::string shown_value(const Json& fields, const Json& changed, const char* side) {
  const std::string& name = string_field(changed, "Name");
  const std::string& value = string_field(changed, side);
  if (!value.empty() && (is_hidden(name) || has_private_key(value) ||
                         (name.ends_with(']') && is_credential_field(name, value)) ||
                         is_credential_argument(previous_element(fields, name, side), value))) {
    return std::string(kRedacted);
  }
  return one_line(mask_credentials(without_login(mask_session_secrets(value)), kRedacted));
}

void add_differences(const Json& node, const std::string& where, bool is_new,
                     std::vector<std::string>& lines) {
  for (const Json& changed : field(node, "Fields")) {
    const std::string name = string_field(changed, "Name");
    const std::string old = shown_value(field(node, "Fields"), changed, "Old");
    const std::string now = shown_value(field(node, "Fields"), changed, "New");
    const bool is_default = is_new && !name.ends_with(']') && has_name(kDefaults, now);
    if (!is_edited_field(changed) || is_default) {
      continue;
    }
    const bool has_both = !old.empty() && !now.empty();
    lines.push_back(fmt::format("{} {}{}: {}{}{}",
                                has_both      ? '~'
                                : old.empty() ? '+'
                                              : '-',
                                where, one_line(name), old, has_both ? " -> " : "", now));
  }
  for (const auto& [kind, label] :
       {std::pair("Objects", ""), std::pair("TaskGroups", "group "), std::pair("Tasks", "task ")}) {
    for (const Json& child : field(node, kind)) {
      add_differences(child,
                      fmt::format("{}{}{}, ", where, label, one_line(string_field(child, "Name"))),
                      is_new, lines);
    }
  }
}

void redact_strings(const std::string& /*name*/, Json& values) {
  walk_scalars(values, [](const std::string& /*name*/, Json& value) {
    if (value.is_string()) {
      value = kRedacted;
    }
  });
}

void redact_logins(const std::string& /*name*/, Json& value) {
  if (value.is_string()) {
    value = without_login(value.get<std::string>());
  }
}

}  // namespace

Json shown_job(const Json& job, const Json& keep) {
  Json shown = job;
  const FieldTest is_redacted = [](const DataField& one) { return is_hidden(one.key); };
  walk_fields(shown, is_redacted, redact_strings, redact_logins);
  for (const auto& [name, pointer] : keep.items()) {
    const Json::json_pointer at(pointer.get<std::string>());
    if (!job.contains(at) || !job.at(at).is_string()) {
      refuse(Code::secret_missing,
             fmt::format("keep: the job has no string at {} for \"{}\"", pointer.dump(), name));
    }
    shown[at] = job.at(at);
  }
  return shown;
}

void drop_submission_fields(Json& job) {
  if (!string_field(job, "SubmitTime").empty()) {
    job.erase("SubmitTime");
  }
  for (const char* name :
       {"ConsulToken", "DispatchIdempotencyToken", "NomadTokenID", "VaultToken"}) {
    if (string_field(job, name) == kRedacted) {
      job.erase(name);
    }
  }
}

void reject_masked_job(const Json& job, const std::string& name) {
  reject_masks(job, name,
               "nomad.job redacts credentials and templates. To edit a live job, read it with "
               "cluster:run(\"GET\", \"/v1/job/ID\").value");
}

void reject_masked_source(Call& call, const Json& job) {
  const auto reject = [&job] { reject_masked_job(job, "job"); };
  const bool has_literal_masks = call.flag(kLiteralMasks);
  if (!has_literal_masks && !masked_fields(call.options(), "").empty()) {
    reject();
  }
  const std::filesystem::path& root = call.host().root;
  std::vector<std::filesystem::path> files;
  if (call.has("file")) {
    files = job_inputs(root, root / call.text("file"), call.options());
  }
  for (const std::string& file : call.options().value("var_files", std::vector<std::string>())) {
    files.push_back(root / file);
  }
  const std::vector<std::filesystem::path> sources = masked_files(std::move(files));
  if (!sources.empty() || !has_literal_masks) {
    reject_file_masks(call, sources, reject);
  }
}

std::vector<std::string> differences(const Json& diff) {
  std::vector<std::string> lines;
  add_differences(diff, "", string_field(diff, "Type") == "Added", lines);
  return lines;
}

}  // namespace runbook::nomad
