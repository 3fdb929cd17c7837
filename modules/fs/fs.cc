// Files and folders: the declarations. Longer than most files because each function carries its
// whole documentation.

#include "modules/declaration.h"
#include "modules/diff_option.h"
#include "modules/fs/calls.h"
#include "modules/fs/description.h"
#include "modules/fs/listed_patterns.h"
#include "modules/fs/preview.h"
#include "modules/modules.h"

namespace runbook {

namespace {

Option path_option(std::string_view name, std::string_view help) {
  return positional({name, Type::path, Required::yes, help});
}

constexpr ReplayTraits kUsesPath{.file = "path"};
constexpr ReplayTraits kReadsContent{.file = "path", .reads_content = true};

const Option kParents{"parents", Type::boolean, Required::no,
                      "true: create missing parent directories"};

Function read_function() {
  return {
      .name = "read",
      .effect = Effect::read,
      .summary = "Reads a file.",
      .options =
          {as_input(path_option("path", "the file")),
           {"bytes", Type::boolean, Required::no,
            "true: read binary data and return it as base64; otherwise the file must be UTF-8"}},
      .returns = {"string", "the file's content"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid},
      .run = fs_calls::read,
      .replay = kReadsContent};
}

Function rows_function() {
  return {
      .name = "rows",
      .effect = Effect::read,
      .summary = "Reads a file of whitespace-separated columns. Blank lines are ignored.",
      .options = {as_input(path_option("path", "the file")),
                  {"keep", Type::data, Required::no,
                   "fields to treat as secrets, as { name = \"/json/pointer\" }. For example, /*/2 "
                   "selects the third field of every line (indexes start at 0), and /*/- selects "
                   "the last field. A * in the secret's name is replaced by the line's index"}},
      .returns = {"string[][]", "the fields of each line"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid, Code::secret_missing, Code::secret_too_short},
      .run = fs_calls::rows,
      .replay = kReadsContent};
}

Function text_function() {
  return {.name = "text",
          .effect = Effect::read,
          .summary =
              "Reads and normalizes a text file: removes any byte-order mark, converts UTF-16 to "
              "UTF-8, and converts line endings to \\n.",
          .options = {as_input(path_option("path", "the file"))},
          .returns = {"string", "the normalized text"},
          .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                     Code::encoding_invalid},
          .run = fs_calls::text,
          .replay = kReadsContent};
}

Function csv_function() {
  return {
      .name = "csv",
      .effect = Effect::read,
      .summary =
          "Reads a CSV file, such as a spreadsheet export. The first row contains the column "
          "names, and every other row must have as many cells. Empty rows are ignored, and so "
          "are empty columns without a name. An empty file and a repeated header are errors.",
      .options = {as_input(path_option("path", "the file")),
                  {"separator", Type::string, Required::no,
                   "the cell separator; default: the only one of comma, semicolon, | and tab that "
                   "fits all rows. Required if the header contains a number or an address, or "
                   "starts with # or <"},
                  {"keep", Type::data, Required::no,
                   "cells to treat as secrets, as { name = \"/json/pointer\" }. For example, "
                   "/*/password selects the password column. A * in the secret's name is "
                   "replaced by the row's position"}},
      .returns = {"table<string, string>[]", "one table per row, keyed by column name"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid, Code::option_invalid, Code::secret_missing,
                 Code::secret_too_short},
      .run = fs_calls::csv,
      .replay = kReadsContent};
}

Function env_function() {
  return {
      .name = "env",
      .effect = Effect::read,
      .summary =
          "Reads variables from a file of NAME=VALUE lines, such as .env. The syntax is that "
          "of -P: nothing is expanded, and a value that a shell would read differently is an "
          "error.",
      .options = {as_input(path_option("path", "the file")),
                  {"names", Type::strings, Required::yes, "the variables to read"},
                  {"keep", Type::data, Required::no,
                   "variables to treat as secrets, as { name = \"/VARIABLE\" }"}},
      .returns = {"table<string, string>", "the values by name, without those that are not set"},
      .errors = {Code::file_not_found, Code::file_unreadable, Code::file_too_large,
                 Code::encoding_invalid, Code::secret_missing, Code::secret_too_short},
      .run = fs_calls::env,
      .replay = kReadsContent};
}

Function sha256_function() {
  return {.name = "sha256",
          .effect = Effect::read,
          .summary = "Computes the SHA-256 checksum of a file of any size.",
          .options = {as_input(path_option("path", "the file"))},
          .returns = {"string", "64 lowercase hexadecimal digits, as sha256sum prints them"},
          .errors = {Code::file_not_found, Code::file_unreadable},
          .run = fs_calls::file_sha256,
          .replay = kUsesPath};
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
          .run = fs_calls::stat,
          .replay = kUsesPath};
}

Function exists_function() {
  return {.name = "exists",
          .effect = Effect::read,
          .summary = "Checks whether a file, directory or symbolic link exists.",
          .options = {path_option("path", "the path to check")},
          .returns = {"boolean", ""},
          .errors = {Code::file_unreadable},
          .run = fs_calls::exists,
          .replay = kUsesPath};
}

Function list_function() {
  return {.name = "list",
          .effect = Effect::read,
          .summary = "Lists the names in a directory in sorted order, including hidden files.",
          .options = {path_option("path", "the directory")},
          .returns = {"string[]", ""},
          .errors = {Code::file_not_found, Code::file_unreadable, Code::encoding_invalid},
          .run = fs_calls::list,
          .replay = kUsesPath,
          .listed_patterns = fs_calls::patterns_of_list};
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
          .errors = {Code::file_unreadable, Code::option_invalid, Code::encoding_invalid},
          .run = fs_calls::glob,
          .listed_patterns = fs_calls::patterns_of_glob};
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
                  {"mode", Type::string, Required::no,
                   "octal, such as \"0644\"; default for a new file: \"0600\" if the content has a "
                   "secret"},
                  {"bytes", Type::boolean, Required::no,
                   "true: treat `content` as base64 and write the decoded bytes"},
                  {"in_place", Type::boolean, Required::no,
                   "true: overwrite the existing file, as the shell's > does, so that a container "
                   "that mounts it sees the change. The write is then not atomic"},
                  kParents,
                  diff_option()},
      .returns = table_with({{"path", "string"},
                             {"size", "integer", "in bytes"},
                             {"changed", "boolean", "false if the file was already up to date"}}),
      .errors = {Code::file_unwritable, Code::file_not_found, Code::option_invalid,
                 Code::encoding_invalid},
      .run = fs_calls::write,
      .describe = files::describe_write,
      .preview = files::preview_write,
      .replay = {.file = "path", .replaces_content = true},
      .will_change = fs_calls::write_will_change};
}

Function copy_function() {
  return {
      .name = "copy",
      .effect = Effect::idempotent,
      .summary =
          "Copies a file, or a directory recursively. Symbolic links inside a directory are copied "
          "as links. A link that is the source or the destination is followed, but the call fails "
          "if both are links. Other files at the destination are kept.",
      .options = {as_input(path_option("from", "the source path")),
                  path_option("to", "the full path of the copy (not the directory to copy into)"),
                  kParents, diff_option()},
      .returns = table_with({{"path", "string", "the destination path"}}),
      .errors = {Code::file_not_found, Code::file_unwritable, Code::option_invalid},
      .run = fs_calls::copy,
      .describe = files::describe_copy,
      .preview = files::preview_copy,
      .replay = {.file = "to", .source = "from", .replaces_content = true}};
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
          .run = fs_calls::remove,
          .describe = files::describe_remove,
          .preview = files::preview_remove,
          .replay = kUsesPath,
          .will_change = fs_calls::remove_will_change};
}

Function make_directory_function() {
  return {.name = "make_directory",
          .effect = Effect::idempotent,
          .summary = "Creates a directory and any missing parent directories.",
          .options = {path_option("path", "the directory")},
          .returns = table_with({{"path", "string"}}),
          .errors = {Code::file_unwritable, Code::file_not_found},
          .run = fs_calls::make_directory,
          .describe = files::describe_make_directory,
          .preview = files::preview_make_directory,
          .reverts_nothing = true,
          .replay = kUsesPath};
}

Function temp_function() {
  return {.name = "temp",
          .effect = Effect::idempotent,
          .summary =
              "Creates a private temporary directory inside the run's directory. A new attempt of "
              "the step gets the same path; with on_replay = 'repeat', only if finished work has "
              "used it.",
          .options = {},
          .returns = {"string", "the directory's absolute path"},
          .errors = {Code::file_unwritable},
          .run = fs_calls::temp,
          .executes_in_dry_run = true,
          .replay = {.is_temporary = true},
          .role = CallRole::temporary};
}

}  // namespace

Module fs_module() {
  return {.name = "fs",
          .summary = "Files and directories.",
          .functions = {read_function(), text_function(), rows_function(), csv_function(),
                        env_function(), sha256_function(), stat_function(), exists_function(),
                        list_function(), glob_function(), write_function(), copy_function(),
                        remove_function(), make_directory_function(), temp_function()},
          .is_local = true};
}

}  // namespace runbook
