// Files and folders: the declarations. Longer than most files because each function carries its
// whole documentation.

#include "engine/base/file.h"
#include "engine/base/formats/csv.h"
#include "engine/base/id.h"
#include "engine/base/text_file.h"
#include "engine/store/shared_store.h"
#include "modules/declaration.h"
#include "modules/fs/change.h"
#include "modules/fs/checksum.h"
#include "modules/fs/copy.h"
#include "modules/fs/description.h"
#include "modules/fs/look.h"
#include "modules/fs/overlay.h"
#include "modules/fs/preview.h"
#include "modules/modules.h"

namespace runbook {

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

Task<Json> read(Call& call) {
  return inspect(
      call, [path = call.text("path"), bytes = call.flag("bytes")](const files::Overlay* overlay) {
        return files::content_value(content_of(overlay, path), path, bytes);
      });
}

Task<Json> rows(Call& call) {
  return inspect(call, [path = call.text("path")](const files::Overlay* overlay) {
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
    return overlay != nullptr ? Json(overlay->list(path)) : files::list_folder(path);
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
  return inspect(call, [path = call.text("path"), separator](const files::Overlay* overlay) {
    return parse_csv(clean_text(content_of(overlay, path), path), path,
                     separator.empty() ? '\0' : separator.front());
  });
}

Task<Json> glob(Call& call) {
  const std::string pattern = call.text("pattern");
  const bool is_absolute = pattern.starts_with('/');
  if (is_absolute && call.has("root")) {
    refuse(Code::option_invalid, "fs.glob: the root option cannot be used with an absolute pattern",
           "remove the root option, or use a relative pattern");
  }
  const std::string root = is_absolute ? "/" : call.text_or("root", call.host().root.string());
  return inspect(call, [pattern, is_absolute, root](const files::Overlay* overlay) {
    std::vector<std::string> found =
        overlay != nullptr ? overlay->glob(root, pattern) : glob_files(root, pattern);
    for (std::string& path : found) {
      path.insert(0, is_absolute ? "/" : "");
    }
    return Json(std::move(found));
  });
}

Task<Json> file_sha256(Call& call) {
  const files::Checksum checksum = co_await files::current_checksum(call, call.text("path"));
  co_return checksum.sha256;
}

Task<Json> write(Call& call) {
  const std::string content = call.text("content");
  return change_path(
      call, "path",
      [path = call.text("path"), bytes = call.flag("bytes") ? from_base64(content) : content,
       options = files::WriteOptions{call.text_or("mode", ""), call.flag("parents")}] {
        return files::write(path, bytes, options);
      });
}

Task<Json> copy(Call& call) {
  return change_path(
      call, "to", [from = call.text("from"), to = call.text("to"), parents = call.flag("parents")] {
        files::copy_tree(from, to, parents);
        return Json{{"path", to}};
      });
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
  return blocking(call, [folder = call.host().run_folder / "files" / ("tmp-" + new_uuid())] {
    make_private_directory(folder);
    return Json(folder.string());
  });
}

Option path_option(std::string_view name, std::string_view help) {
  return positional({name, Type::path, Required::yes, help});
}

const Option kParents{"parents", Type::boolean, Required::no,
                      "true: create missing parent directories"};

Function read_function() {
  return {
      .name = "read",
      .effect = Effect::read,
      .summary = "Reads a file.",
      .options =
          {path_option("path", "the file"),
           {"bytes", Type::boolean, Required::no,
            "true: read binary data and return it as base64; otherwise the file must be UTF-8"}},
      .returns = {"string", "the file's content"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid},
      .run = read};
}

Function rows_function() {
  return {
      .name = "rows",
      .effect = Effect::read,
      .summary = "Reads a file of whitespace-separated columns. Blank lines are ignored.",
      .options = {path_option("path", "the file"),
                  {"keep", Type::data, Required::no,
                   "fields to treat as secrets, as { name = \"/json/pointer\" }. For example, /*/2 "
                   "selects the third field of every line (indexes start at 0), and /*/- selects "
                   "the last field. A * in the secret's name is replaced by the line's index"}},
      .returns = {"string[][]", "the fields of each line"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid, Code::secret_missing, Code::secret_too_short},
      .run = rows};
}

Function text_function() {
  return {.name = "text",
          .effect = Effect::read,
          .summary =
              "Reads and normalizes a text file: removes any byte-order mark, converts UTF-16 to "
              "UTF-8, and converts line endings to \\n.",
          .options = {path_option("path", "the file")},
          .returns = {"string", "the normalized text"},
          .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                     Code::encoding_invalid},
          .run = text};
}

Function csv_function() {
  return {.name = "csv",
          .effect = Effect::read,
          .summary =
              "Reads a CSV file, such as a spreadsheet export. The first row contains the column "
              "names. Empty rows are ignored.",
          .options = {path_option("path", "the file"),
                      {"separator", Type::string, Required::no,
                       "the cell separator; default: comma, semicolon, | or tab, whichever is most "
                       "frequent in the first row"},
                      {"keep", Type::data, Required::no,
                       "cells to treat as secrets, as { name = \"/json/pointer\" }. For example, "
                       "/*/password selects the password column. A * in the secret's name is "
                       "replaced by the row's position"}},
          .returns = {"table<string, string>[]", "one table per row, keyed by column name"},
          .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                     Code::encoding_invalid, Code::option_invalid, Code::secret_missing,
                     Code::secret_too_short},
          .run = csv};
}

Function sha256_function() {
  return {.name = "sha256",
          .effect = Effect::read,
          .summary = "Computes the SHA-256 checksum of a file of any size.",
          .options = {path_option("path", "the file")},
          .returns = {"string", "64 lowercase hexadecimal digits, as sha256sum prints them"},
          .errors = {Code::file_not_found, Code::file_unreadable},
          .run = file_sha256};
}

Function stat_function() {
  return {.name = "stat",
          .effect = Effect::read,
          .summary = "Returns information about a path. Does not follow symbolic links.",
          .options = {path_option("path", "a file, directory or symbolic link")},
          .returns = {"table?",
                      "nil if the path does not exist",
                      {{"type", "string", "file, folder, link or other"},
                       {"size", "integer", "in bytes"},
                       {"mode", "string", "octal, such as \"0644\""},
                       {"modified", "number", "Unix time in seconds"},
                       {"target", "string?", "the target of a symbolic link"}}},
          .errors = {Code::file_unreadable},
          .run = stat};
}

Function exists_function() {
  return {.name = "exists",
          .effect = Effect::read,
          .summary = "Checks whether a file, directory or symbolic link exists.",
          .options = {path_option("path", "the path to check")},
          .returns = {"boolean", ""},
          .errors = {Code::file_unreadable},
          .run = exists};
}

Function list_function() {
  return {.name = "list",
          .effect = Effect::read,
          .summary = "Lists the names in a directory in sorted order, including hidden files.",
          .options = {path_option("path", "the directory")},
          .returns = {"string[]", ""},
          .errors = {Code::file_not_found, Code::file_unreadable},
          .run = list};
}

Function glob_function() {
  return {.name = "glob",
          .effect = Effect::read,
          .summary = "Returns the sorted paths that match a shell-style pattern.",
          .options =
              {positional(
                   {"pattern", Type::string, Required::yes,
                    "the pattern; supports *, ?, [] and ** (any depth). Wildcards do not match the "
                    "leading dot of a hidden file. An absolute pattern returns absolute paths"}),
               {"root", Type::path, Required::no,
                "the directory to search (wildcards in this path are not expanded); "
                "default: the project root"}},
          .returns = {"string[]", "the matching paths, relative to the root option"},
          .errors = {Code::file_unreadable, Code::option_invalid},
          .run = glob};
}

Function write_function() {
  return {
      .name = "write",
      .effect = Effect::idempotent,
      .summary =
          "Writes a file atomically: readers see either the old or the new content. Preserves the "
          "mode of an existing file.",
      .options = {path_option("path", "the file"),
                  positional({"content", Type::bytes, Required::yes, "the content to write"}),
                  {"mode", Type::string, Required::no, "octal, such as \"0600\""},
                  {"bytes", Type::boolean, Required::no,
                   "true: treat `content` as base64 and write the decoded bytes"},
                  kParents},
      .returns = table_with({{"path", "string"},
                             {"size", "integer", "in bytes"},
                             {"changed", "boolean", "false if the file was already up to date"}}),
      .errors = {Code::file_unwritable, Code::file_not_found, Code::option_invalid,
                 Code::encoding_invalid},
      .run = write,
      .describe = files::describe_write,
      .preview = files::preview_write};
}

Function copy_function() {
  return {
      .name = "copy",
      .effect = Effect::idempotent,
      .summary =
          "Copies a file, or a directory recursively. Symbolic links are copied as links. "
          "Other files at the destination are kept.",
      .options = {path_option("from", "the source path"),
                  path_option("to", "the full path of the copy (not the directory to copy into)"),
                  kParents},
      .returns = table_with({{"path", "string", "the destination path"}}),
      .errors = {Code::file_not_found, Code::file_unwritable, Code::option_invalid},
      .run = copy,
      .describe = files::describe_copy,
      .preview = files::preview_copy};
}

Function remove_function() {
  return {.name = "remove",
          .effect = Effect::idempotent,
          .summary =
              "Removes a file, symbolic link or directory. A missing path is not an error. The "
              "project directory is never removed.",
          .options = {path_option("path", "the path to remove"),
                      {"recursive", Type::boolean, Required::no,
                       "true: allow removing a directory with all its contents"}},
          .returns = table_with({{"removed", "boolean", "false if the path did not exist"}}),
          .errors = {Code::file_unwritable, Code::option_invalid},
          .run = remove,
          .describe = files::describe_remove,
          .preview = files::preview_remove};
}

Function make_directory_function() {
  return {.name = "make_directory",
          .effect = Effect::idempotent,
          .summary = "Creates a directory and any missing parent directories.",
          .options = {path_option("path", "the directory")},
          .returns = table_with({{"path", "string"}}),
          .errors = {Code::file_unwritable, Code::file_not_found},
          .run = make_directory,
          .describe = files::describe_make_directory,
          .preview = files::preview_make_directory};
}

Function temp_function() {
  return {.name = "temp",
          .effect = Effect::idempotent,
          .summary = "Creates a private temporary directory inside the run's directory.",
          .options = {},
          .returns = {"string", "the directory's absolute path"},
          .errors = {Code::file_unwritable},
          .run = temp,
          .executes_in_dry_run = true};
}

}  // namespace

Module fs_module() {
  return {.name = "fs",
          .summary = "Files and directories.",
          .functions = {read_function(), text_function(), rows_function(), csv_function(),
                        sha256_function(), stat_function(), exists_function(), list_function(),
                        glob_function(), write_function(), copy_function(), remove_function(),
                        make_directory_function(), temp_function()},
          .is_local = true};
}

}  // namespace runbook
