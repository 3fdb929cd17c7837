// Files into a container and out of it.

#include <fcntl.h>
#include <fmt/core.h>

#include "engine/base/fs/file_replacement.h"
#include "modules/declaration.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/describe.h"

namespace runbook::kubectl {

namespace fs = std::filesystem;

namespace {

/// "pod/web-1" → "web-1": kubectl cp knows nothing else.
std::string pod_of(const Call& call) {
  const std::string object = object_of(call);
  const std::string kind = kind_of(object);
  if (kind != "pod" && kind != "pods" && kind != "po") {
    refuse(Code::option_invalid, fmt::format("kubectl cp: {} is not a pod", object),
           "use object = \"pod/web-1\"; to find the pod names, call kubectl.list { \"pods\", "
           "selector = … }");
  }
  return object.substr(kind.size() + 1);
}

/// kubectl would take what stands before a colon for the name of a pod.
std::string local_file(Call& call, const char* option) {
  std::string file = call.text(option);
  refuse_option_like(option, file);
  if (file.find(':') != std::string::npos) {
    refuse(Code::option_invalid,
           fmt::format("{}: kubectl cp cannot copy {} because its name contains a colon", option,
                       file));
  }
  return file;
}

Task<void> copy_between(Call& call, std::string from, std::string to) {
  std::vector<std::string> words{"cp", std::move(from), std::move(to)};
  if (call.has("container")) {
    words.push_back("--container=" + call.text("container"));
  }
  tool::Command command =
      command_of(call, {.name = "cp", .words = std::move(words), .lasts = true});
  command.timeout = call.duration_or("timeout", std::chrono::minutes{10});
  co_await tool::run(call, program(), std::move(command));
}

Task<Json> upload(Call& call, std::string remote) {
  std::string local = local_file(call, "upload");
  if (!fs::exists(call.host().root / local)) {
    refuse(Code::file_not_found, fmt::format("kubectl cp: {} does not exist", local));
  }
  if (remote.ends_with('/') && !fs::is_directory(call.host().root / local)) {
    remote += fs::path(local).filename().string();  // kubectl would ignore the slash
  }
  co_await copy_between(call, local, std::move(remote));
  co_return Json{{"uploaded", local}};
}

/// As with kubectl, an existing file keeps its mode, its owner and the symbolic links to it, and an
/// existing directory keeps its other files.
void install_download(const fs::path& downloaded, const fs::path& target) {
  if (fs::is_directory(downloaded) && fs::is_directory(target)) {
    for (const fs::directory_entry& entry : fs::directory_iterator(downloaded)) {
      install_download(entry.path(), target / entry.path().filename());
    }
    fs::remove(downloaded);
    return;
  }
  if (!fs::exists(target) || !fs::is_regular_file(downloaded)) {
    fs::rename(downloaded, target);
    return;
  }
  const FileDescriptor content(::open(downloaded.c_str(), O_RDONLY | O_CLOEXEC));
  FileReplacement replacement(link_target(target), FileReplacement::Method::rename_unnamed);
  replacement.write_file(content.get());
  replacement.commit({});
  fs::remove(downloaded);
}

// kubectl succeeds even if the source is missing, so the download first gets an unused name.
Task<Json> download(Call& call, std::string remote) {
  const std::string local = local_file(call, "download");
  const fs::path root = call.host().root;
  fs::path file = local;
  if (local.ends_with('/') || fs::is_directory(root / local)) {
    file /= fs::path(call.text("path")).filename();
  }
  const std::string coming = file.string() + ".coming";
  fs::remove_all(root / coming);
  try {
    co_await copy_between(call, remote, coming);
  } catch (const Error&) {
    fs::remove_all(root / coming);
    throw;
  }
  if (!fs::exists(root / coming)) {
    refuse(Code::file_not_found,
           fmt::format("kubectl cp: {} does not exist in the container", remote));
  }
  const fs::path target = root / (fs::is_directory(root / coming) ? fs::path(local) : file);
  std::function<void()> install = [&] { install_download(root / coming, target); };
  co_await call.host().loop.blocking(std::move(install));
  co_return Json{{"downloaded", local}};
}

Task<Json> copy(Call& call) {
  const bool uploads = call.has("upload");
  if (uploads == call.has("download")) {
    refuse(Code::option_missing, "kubectl cp: specify exactly one of upload and download",
           "kubectl.cp { \"pod/web-1\", path = \"/etc/web.conf\", upload = \"web.conf\" }");
  }
  std::string remote = fmt::format("{}:{}", pod_of(call), call.text("path"));
  if (uploads) {
    co_return co_await upload(call, std::move(remote));
  }
  co_return co_await download(call, std::move(remote));
}

}  // namespace

Function cp_function() {
  return {
      .name = "cp",
      .effect = Effect::idempotent,
      .summary =
          "Copies a file or directory to or from a container. tar must be installed in the "
          "container.",
      .options = with_namespace(
          {positional({"object", Type::string, Required::yes, "\"pod/web-1\""}),
           {"path", Type::string, Required::yes, "path in the container"},
           as_input(
               {"upload", Type::string, Required::no,
                "local file or directory to copy to the container, relative to the project root"}),
           {"download", Type::path, Required::no,
            "local destination for the file or directory copied from the container; alternative to "
            "the upload option"},
           {"container", Type::string, Required::no, "default: the first container of the pod"},
           with_fallback({"timeout", Type::duration, Required::no, "timeout for the whole copy"},
                         "10m")}),
      .returns = table_with({{"uploaded", "string?", "local path that was uploaded"},
                             {"downloaded", "string?", "local path of the download"}}),
      .errors = with_errors({Code::file_not_found, Code::kubernetes_not_found,
                             Code::kubernetes_exec_failed, Code::process_timed_out,
                             Code::secret_in_arguments}),
      .run = copy,
      .describe = describe_cp};
}

}  // namespace runbook::kubectl
