#include "engine/base/text/synonyms.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>

namespace runbook {
namespace {

struct SynonymRow {
  std::string_view guesses;  ///< separated by spaces
  std::string_view names;    ///< separated by "|"; the first one that is a candidate wins
};

constexpr auto kSynonymRows = std::to_array<SynonymRow>({
    // Options
    {"cwd folder dir directory chdir workdir working_dir working_directory", "cwd|folder"},
    {"url address addr uri endpoint server rpc rpc_url", "url|address"},
    {"cmd command args", "argv|script"},
    {"args flags arguments extra_args", "args|flags"},
    {"ignore_errors ignore_error allow_failure continue_on_error",
     "check = false|keep_going|expect"},
    {"check status status_code", "expect"},
    {"expect", "check = false"},
    {"json parse", "decode = 'json'"},
    {"decode", "json = true"},
    {"data payload", "json|body|content"},
    {"params", "query"},
    {"auth", "basic"},
    {"input", "stdin"},
    {"environment", "env"},
    {"username login remote_user", "user"},
    {"hostname", "host"},
    {"identity identity_file key_file private_key", "key"},
    {"become", "sudo"},
    {"ctx kube_context", "context"},
    {"name", "release|object"},
    {"ns", "namespace"},
    {"src source", "from"},
    {"dest dst destination", "to|path|folder"},
    {"retries tries attempts max_attempts max_retries times count", "retry|attempts"},
    {"delay interval poll backoff", "every|initial"},
    {"rollback", "undo"},
    {"parallel concurrency forks workers", "jobs"},
    {"serial batch_size", "batches"},
    {"message prompt", "text"},
    {"approvers", "by"},
    {"parameters args vars inputs", "params"},
    {"requires tools", "needs"},
    // Fields of results
    {"rc returncode return_code exit exit_code exitcode status status_code code", "code|status"},
    {"out output content text body stdout", "text|body"},
    {"err", "stderr"},
    {"msg", "message"},
    // Functions
    {"shell bash script system", "sh"},
    {"run command call task exec execute cmd capture check_output check_call spawn",
     "command|task|run|call"},
    {"loads load parse safe_load", "decode"},
    {"dumps dump stringify", "encode"},
    {"read_file readfile read_text cat slurp", "read"},
    {"write_file writefile write_text", "write"},
    {"mkdir mkdirs makedirs mkdir_p", "make_directory"},
    {"rm unlink rmtree delete remove", "remove|delete|uninstall"},
    {"ls listdir", "list"},
    {"cp copy upload put scp", "copy|copy_to|cp"},
    {"download fetch", "copy_from"},
    {"init", "workspace"},
    {"install", "upgrade"},
    {"strftime date", "format"},
    {"append push", "insert"},
    {"join", "concat"},
    // Modules
    {"sh shell bash subprocess exec cmd command os", "process"},
    {"io file files path lfs shutil", "fs"},
    {"requests curl uri socket.http", "http"},
    {"k8s kube kubernetes", "kubectl"},
    {"tf tofu", "terraform"},
    {"date datetime", "time"},
    {"ethereum web3 ethers", "eth"},
    {"base64 hash hashlib", "crypto"},
});

}  // namespace

std::string_view equivalent_name(std::string_view word,
                                 const std::vector<std::string_view>& candidates) {
  for (const SynonymRow& row : kSynonymRows) {
    std::string_view names = is_listed_word(word, row.guesses) ? row.names : "";
    while (!names.empty()) {
      const std::size_t end = std::min(names.find('|'), names.size());
      const std::string_view name = names.substr(0, end);
      if (std::ranges::count(candidates, name.substr(0, name.find(' '))) > 0) {
        return name;
      }
      names.remove_prefix(std::min(end + 1, names.size()));
    }
  }
  return {};
}

bool is_listed_word(std::string_view word, std::string_view words) {
  return word.find(' ') == std::string_view::npos &&
         fmt::format(" {} ", words).find(fmt::format(" {} ", word)) != std::string::npos;
}

}  // namespace runbook
