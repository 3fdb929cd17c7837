#include "modules/kubectl/describe.h"

#include <fmt/core.h>

#include "engine/base/secrets/credential_masker.h"
#include "engine/base/text/shown_text.h"
#include "modules/kubectl/kustomize.h"
#include "modules/kubectl/redaction.h"

namespace runbook::kubectl {

namespace {

std::string without_url_credentials(const std::string& text) {
  const std::size_t scheme = text.find("://");
  if (scheme == std::string::npos) {
    return text;
  }
  const std::size_t host = scheme + 3;
  const std::string shown =
      mask_credentials(replace_url_logins(text.substr(0, text.find('?', host)), ""), "...");
  return text.find('?', host) == std::string::npos ? shown : shown + "?...";
}

std::string shown_value(const Json& value) {
  if (value.is_structured()) {
    return "...";
  }
  return value.is_string() ? without_url_credentials(value.get<std::string>()) : value.dump();
}

std::string shown_assignment(const std::string& name, const Json& value) {
  const std::string shown = shown_value(value);
  const bool is_hidden = is_credential(name) || is_credential_field(name, shown);
  return fmt::format("{}={}", name, is_hidden ? "..." : shown);
}

void show_manifests(Call& call, ShownCommand& line) {
  if (uses_kustomize(call)) {
    line.option("file", "--kustomize=");
    return;
  }
  line.option("file", "--filename=").option("url", "--filename=").flag("recursive", "--recursive");
  if (call.has("text") || call.has("objects")) {
    line.word("--filename=-");
  }
}

void show_selection(ShownCommand& line) {
  line.option("object").option("kind").option("selector", "--selector=");
  line.flag("all_namespaces", "--all-namespaces");
}

std::string describe_marks(const Call& call, std::string_view verb, const char* option) {
  ShownCommand line = shown_kubectl(call);
  show_selection(line.word(verb));
  line.flag("overwrite", "--overwrite");
  for (const auto& [key, value] : call.options().at(option).items()) {
    line.word(value == Json(false) ? key + "-" : shown_assignment(key, value));
  }
  return line.text();
}

}  // namespace

ShownCommand& ShownCommand::word(std::string_view text) {
  text_ += " " + shell_word(text);
  return *this;
}

ShownCommand& ShownCommand::option(const char* name, const std::string& prefix) {
  if (!call_.has(name)) {
    return *this;
  }
  return word(prefix + shown_value(call_.options().at(name)));
}

ShownCommand& ShownCommand::flag(const char* name, std::string_view argument) {
  return call_.flag(name) ? word(argument) : *this;
}

ShownCommand& ShownCommand::list(const char* name, const std::string& prefix) {
  for (const Json& item : call_.options().value(name, Json::array())) {
    word(prefix + shown_value(item));
  }
  return *this;
}

ShownCommand& ShownCommand::flags() {
  const Json given = call_.options().value("flags", Json::object());
  for (const auto& [name, value] : given.items()) {
    word("--" + (value == Json(true) ? name : shown_assignment(name, value)));
  }
  return *this;
}

ShownCommand shown_kubectl(const Call& call) {
  ShownCommand line(call, "kubectl");
  line.option("kubeconfig", "--kubeconfig=").option("context", "--context=");
  if (!call.flag("all_namespaces")) {
    line.option("namespace", "--namespace=");
  }
  return line;
}

std::string describe_run_job(Call& call) {
  ShownCommand line = shown_kubectl(call);
  show_manifests(call, line.word("create"));
  if (call.has("cronjob")) {
    line.word("job").option("cronjob", "--from=cronjob/");
  }
  return line.text();
}

std::string describe_apply(Call& call) {
  ShownCommand line = shown_kubectl(call);
  line.word("apply").flag("server_side", "--server-side");
  line.flag("force_conflicts", "--force-conflicts").flag("dry_run", "--dry-run=server");
  show_manifests(call, line.option("field_manager", "--field-manager="));
  return line.text();
}

std::string describe_delete(Call& call) {
  ShownCommand line = shown_kubectl(call);
  show_selection(line.word("delete"));
  show_manifests(call, line);
  return line.text();
}

std::string describe_label(Call& call) {
  return describe_marks(call, "label", "labels");
}

std::string describe_annotate(Call& call) {
  return describe_marks(call, "annotate", "annotations");
}

std::string describe_scale(Call& call) {
  return shown_kubectl(call)
      .word("scale")
      .option("object")
      .option("replicas", "--replicas=")
      .text();
}

std::string describe_patch(Call& call) {
  ShownCommand line = shown_kubectl(call);
  line.word("patch").option("object").option("type", "--type=");
  return line.word("--patch-file=/dev/stdin").text();
}

std::string describe_create_secret(Call& call) {
  ShownCommand line = shown_kubectl(call);
  line.word("apply").word("--server-side").flag("force_conflicts", "--force-conflicts");
  return fmt::format("{} --filename=- (secret/{})", line.text(), call.text("name"));
}

std::string describe_create_namespace(Call& call) {
  ShownCommand line(call, "kubectl");
  line.option("kubeconfig", "--kubeconfig=").option("context", "--context=");
  return line.word("create").word("namespace").option("name").text();
}

std::string describe_restart(Call& call) {
  return shown_kubectl(call).word("rollout").word("restart").option("object").text();
}

std::string describe_undo(Call& call) {
  ShownCommand line = shown_kubectl(call);
  line.word("rollout").word("undo").option("object");
  if (call.options().value("revision", Json()).is_number()) {
    line.option("revision", "--to-revision=");
  }
  return line.text();
}

std::string describe_exec(Call& call) {
  ShownCommand line = shown_kubectl(call);
  line.word("exec").option("object").option("container", "--container=");
  if (call.has("stdin")) {
    line.word("--stdin");
  }
  return line.word("--").list("argv").text();
}

std::string describe_cp(Call& call) {
  const std::string object = call.text("object");
  const std::string pod = object.substr(object.find('/') + 1);
  ShownCommand line = shown_kubectl(call);
  line.word("cp").option("upload").option("path", pod + ":").option("download");
  return line.option("container", "--container=").text();
}

std::string describe_run(Call& call) {
  return shown_kubectl(call).list("argv").text();
}

}  // namespace runbook::kubectl
