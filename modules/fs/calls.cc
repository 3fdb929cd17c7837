#include "modules/fs/calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/formats/csv.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/id.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/utf8.h"
#include "engine/module/env_file.h"
#include "engine/module/parse_limit.h"
#include "engine/store/shared_store.h"
#include "modules/fs/change.h"
#include "modules/fs/checksum.h"
#include "modules/fs/copy.h"
#include "modules/fs/look.h"
#include "modules/fs/overlay.h"
#include "modules/fs/preview.h"
#include "modules/fs/writing.h"

namespace runbook::fs_calls {
namespace {

/// Runs `work` on the blocking pool: a disk may be slow, and the loop never waits for one.
Task<Json> blocking(Call& call, std::function<Json()> work) {
  Json result;
  co_await call.host().loop.blocking([&result, &work] { result = work(); });
  co_return result;
}

/// Runs a change on the blocking pool, and records the path in the option `target`.
Task<Json> change_path(Call& call, const char* target, std::function<Json()> work) {
  Json result = co_await blocking(call, std::move(work));
  co_await call.record_file(call.text(target));
  co_return result;
}

/// Runs a read on the blocking pool. `work` gets the overlay in a dry run, and null otherwise.
Task<Json> inspect(Call& call, std::function<Json(const files::Overlay*)> work) {
  Json result;
  if (call.is_dry_run()) {
    co_await files::with_overlay(
        call, [&result, &work](files::Overlay& overlay) { result = work(&overlay); });
  } else {
    co_await call.host().loop.blocking([&result, &work] { result = work(nullptr); });
  }
  co_return result;
}

std::string content_of(const files::Overlay* overlay, const std::string& path) {
  return overlay != nullptr ? overlay->read(path) : read_file(path);
}

Json status_of(const files::Overlay* overlay, const std::string& path) {
  return overlay != nullptr ? overlay->stat(path) : files::look(path);
}

/// Returns the last line that sets each variable.
std::map<std::string, EnvValue> env_lines(const std::string& text, const std::string& path) {
  std::map<std::string, EnvValue> lines;
  try {
    for (const EnvValue& line : parse_env_file(text)) {
      lines.insert_or_assign(line.name, line);
    }
  } catch (const Error& error) {
    refuse(Code::encoding_invalid, fmt::format("{}: {}", path, error.message),
           "correct that line, then runbook resume");
  }
  return lines;
}

Json env_variables(const std::string& text, const std::string& path,
                   const std::vector<std::string>& names) {
  Json variables = Json::object();
  for (const auto& [name, line] : env_lines(text, path)) {
    if (std::ranges::find(names, name) == names.end()) {
      continue;
    }
    const std::string defect =
        line.is_unclosed ? "starts with a quote that does not close" : shell_difference(line);
    if (!defect.empty()) {
      refuse(Code::encoding_invalid,
             fmt::format("{}:{}: the value of {} {}", path, line.line, name, defect),
             "correct that line, then runbook resume");
    }
    variables[name] = line.value;
  }
  return variables;
}

/// Returns the names of files, which can be any bytes, if Lua can receive them all.
Json recordable_names(Json names, const std::string& directory) {
  for (const Json& name : names) {
    if (const auto& text = name.get_ref<const std::string&>(); !is_utf8(text)) {
      refuse(Code::encoding_invalid,
             fmt::format("the name of the file {:?} in {} is not valid UTF-8", text, directory),
             "rename the file, or use fs.glob with a pattern that excludes it");
    }
  }
  return names;
}

}  // namespace

Task<Json> read(Call& call) {
  return inspect(
      call, [path = call.text("path"), bytes = call.flag("bytes")](const files::Overlay* overlay) {
        return files::content_value(content_of(overlay, path), path, bytes);
      });
}

Task<Json> rows(Call& call) {
  return inspect(
      call, [path = call.text("path"), limit = parse_limit(call)](const files::Overlay* overlay) {
        const ParseBudget budget(limit, path);
        return files::split_rows(clean_text(content_of(overlay, path), path));
      });
}

Task<Json> stat(Call& call) {
  return inspect(call, [path = call.text("path")](const files::Overlay* overlay) {
    return status_of(overlay, path);
  });
}

Task<Json> exists(Call& call) {
  return inspect(call, [path = call.text("path")](const files::Overlay* overlay) {
    if (overlay != nullptr && overlay->resolve(path, files::Follow::no).node.is_download) {
      return true;
    }
    return !status_of(overlay, path).is_null();
  });
}

Task<Json> list(Call& call) {
  return inspect(call, [path = call.text("path")](const files::Overlay* overlay) {
    return recordable_names(
        overlay != nullptr ? Json(overlay->list(path)) : files::list_folder(path), path);
  });
}

Task<Json> text(Call& call) {
  return inspect(call, [path = call.text("path")](const files::Overlay* overlay) {
    return clean_text(content_of(overlay, path), path);
  });
}

Task<Json> csv(Call& call) {
  const std::string separator = call.text_or("separator", "");
  if (separator.size() > 1) {
    refuse(Code::option_invalid, "fs.csv: separator must be a single character");
  }
  return inspect(call, [path = call.text("path"), limit = parse_limit(call),
                        may_pack = !call.keeps(), separator](const files::Overlay* overlay) {
    const ParseBudget budget(limit, path);
    return parse_csv(clean_text(content_of(overlay, path), path), path,
                     separator.empty() ? '\0' : separator.front(), may_pack);
  });
}

Task<Json> env(Call& call) {
  return inspect(call, [path = call.text("path"),
                        names = call.options().at("names").get<std::vector<std::string>>()](
                           const files::Overlay* overlay) {
    return env_variables(clean_text(content_of(overlay, path), path), path, names);
  });
}

Task<Json> glob(Call& call) {
  std::string pattern = call.text("pattern");
  const bool is_absolute = pattern.starts_with('/') || starts_at_home(pattern);
  if (is_absolute && call.has("root")) {
    refuse(Code::option_invalid, "fs.glob: the root option cannot be used with an absolute pattern",
           "remove the root option, or use a relative pattern");
  }
  std::string root = is_absolute ? "/" : call.text_or("root", call.host().root.string());
  if (starts_at_home(pattern)) {  // the name of the home directory is not a pattern
    root = local_path(pattern, call.host().root, "fs.glob").string();
    pattern.erase(0, 2);
    root = std::filesystem::path(root.substr(0, root.size() - pattern.size())).lexically_normal();
  }
  return inspect(call, [pattern, is_absolute, root](const files::Overlay* overlay) {
    std::vector<std::string> found =
        overlay != nullptr ? overlay->glob(root, pattern) : glob_files(root, pattern);
    for (std::string& path : found) {
      path.insert(0, is_absolute ? root : "");
    }
    return recordable_names(std::move(found), root);
  });
}

Task<Json> file_sha256(Call& call) {
  const files::Checksum checksum = co_await files::current_checksum(call, call.text("path"));
  co_return checksum.sha256;
}

Task<Json> write(Call& call) {
  const std::string content = files::content_to_write(call);
  std::function<Json()> work = [&content, path = call.text("path"),
                                options = files::write_options(call, content)] {
    return files::write(path, content, options);
  };
  co_await files::remember_written(call, "path");
  co_return co_await change_path(call, "path", std::move(work));
}

bool write_will_change(Call& call) {
  return files::would_change(call.text("path"), files::content_to_write(call),
                             call.text_or("mode", ""));
}

bool remove_will_change(Call& call) {
  std::error_code absent;
  return std::filesystem::exists(std::filesystem::symlink_status(call.text("path"), absent));
}

Task<Json> copy(Call& call) {
  std::function<Json()> work = [from = call.text("from"), to = call.text("to"),
                                parents = call.flag("parents")] {
    files::copy_path(from, to, parents);
    return Json{{"path", to}};
  };
  co_await files::remember_written(call, "to");
  co_return co_await change_path(call, "to", std::move(work));
}

Task<Json> remove(Call& call) {
  return change_path(
      call, "path",
      [path = call.text("path"), recursive = call.flag("recursive"), root = call.host().root] {
        return Json{{"removed", files::remove_path(path, recursive, root)}};
      });
}

Task<Json> make_directory(Call& call) {
  return change_path(call, "path", [path = call.text("path")] {
    files::make_directory(path);
    return Json{{"path", path}};
  });
}

Task<Json> temp(Call& call) {
  require_state_key(call.host().shared_store, "a directory of fs.temp");
  call.set_source(Source::run);
  const std::filesystem::path earlier = call.text_or("path", "tmp-" + new_uuid());
  return blocking(call, [folder = call.host().run_folder / "files" / earlier.filename(),
                         root = call.host().root] {
    files::remove_path(folder, true, root);
    make_private_directory(folder);
    return Json(folder.string());
  });
}

}  // namespace runbook::fs_calls
