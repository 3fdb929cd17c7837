#include "modules/kubectl/diff_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "engine/base/formats/yaml_reader.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/credential_masker.h"
#include "engine/step/masked_diff.h"
#include "modules/kubectl/object_difference.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// "/tmp/MERGED-3954960982/v1.Secret.web.login<tab>2026-11-20 …" → "v1.Secret.web.login".
std::string_view file_of(std::string_view path) {
  path = path.substr(0, path.find('\t'));
  const std::size_t slash = path.rfind('/');
  return slash == std::string_view::npos ? path : path.substr(slash + 1);
}

/// The two YAML files that kubectl compared.
struct ComparedFiles {
  std::string name{};
  std::string live{};
  std::string merged{};
  bool is_partial = false;
};

std::vector<ComparedFiles> compared_files(std::string_view text) {
  std::vector<ComparedFiles> all;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.starts_with("--- ")) {
      all.push_back({.name = std::string(file_of(line))});
      continue;
    }
    if (all.empty() || line.starts_with("+++ ")) {
      continue;
    }
    if (line.starts_with("@@ ") && !line.starts_with("@@ -1,") && !line.starts_with("@@ -0,")) {
      all.back().is_partial = true;
    }
    if (line.starts_with(' ') || line.starts_with('-')) {
      all.back().live.append(line.substr(1)) += '\n';
    }
    if (line.starts_with(' ') || line.starts_with('+')) {
      all.back().merged.append(line.substr(1)) += '\n';
    }
  }
  return all;
}

/// Tells changes apart whose content is not shown, because recipes compare diffs.
std::string checksum_line(const std::string& before, const std::string& after) {
  const std::string masked = mask_credentials(before + "\n---\n" + after, kRedacted);
  return "\nchecksum " + to_hex(sha256(masked)).substr(0, 12);
}

std::string masked_object_diff(const ComparedFiles& files) {
  if (files.is_partial) {
    return files.name + ": the content changes (not shown: kubectl printed only a part)" +
           checksum_line(files.live, files.merged);
  }
  std::optional<Difference> difference;
  try {
    difference = object_difference(files.name, parse_yaml(files.live, files.name),
                                   parse_yaml(files.merged, files.name), redacted);
  } catch (const Error&) {  // its message may quote a credential
    return files.name + ": the content changes (not shown: unsupported YAML)" +
           checksum_line(files.live, files.merged);
  }
  if (!difference) {
    return files.name + ": only fields that the cluster maintains change";
  }
  std::vector<std::string> lines = masked_diff(*difference, Redactor(), kRedacted);
  if (lines.empty()) {
    return files.name + kOnlyLastAppliedChanges;
  }
  if (lines.size() == 1) {
    return lines[0] + checksum_line(difference->before, difference->after);
  }
  lines[0] = "--- live/" + files.name;
  lines[1] = "+++ merged/" + files.name;
  return fmt::to_string(fmt::join(lines, "\n"));
}

}  // namespace

std::string diff_file_name(const Json& object) {
  std::string api = text_at(object, "/apiVersion");
  std::ranges::replace(api, '/', '.');
  return fmt::format("{}.{}.{}.{}", api, text_at(object, "/kind"),
                     text_at(object, "/metadata/namespace"), text_at(object, "/metadata/name"));
}

std::string readable_diff(std::string_view text, const MigrationsByFile& migrations) {
  std::string readable;
  for (const ComparedFiles& files : compared_files(text)) {
    const std::string shown = masked_object_diff(files);
    const bool has_notes =
        migrations.contains(files.name) && !migrations.at(files.name).notes(files.name).empty();
    if (!has_notes || shown != files.name + kOnlyLastAppliedChanges) {
      readable += shown + '\n';
    }
  }
  for (const auto& [name, migration] : migrations) {
    for (const std::string& line : migration.notes(name)) {
      readable += line + '\n';
    }
  }
  return readable;
}

}  // namespace runbook::kubectl
