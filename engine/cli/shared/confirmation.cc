#include "engine/cli/shared/confirmation.h"

#include <fmt/format.h>

#include <optional>
#include <string_view>

#include "engine/base/error.h"
#include "engine/cli/shared/terminal.h"
#include "engine/io/terminal/terminal_mode.h"

namespace runbook {

bool ask_yes(Context& context, const std::string& question) {
  const ReplyReader reply;  // first, or the mode would handle the signals
  TerminalMode mode(Typing::keys);
  mode.drop_typed();
  context.err.write(question + " [y/N]: ");
  constexpr std::string_view kNo = "nN\r\n\x04";
  while (const std::optional<char> key = reply.next()) {
    const bool is_yes = key == 'y' || key == 'Y';
    if (is_yes || kNo.find(*key) != std::string_view::npos) {
      mode.drop_typed();  // the rest of "yes"
      context.err.write(is_yes ? "y\n" : "n\n");
      return is_yes;
    }
    context.err.write(fmt::format("\n{} y or n [y/N]: ", question));
  }
  context.err.write("\n");
  return false;
}

void check_yes_option(const Arguments& arguments, std::string_view option) {
  if (arguments.has("yes") && !arguments.has(option)) {
    throw Error(
        Code::usage, fmt::format("--yes only confirms --{}", option),
        "remove --yes. To approve a gate, pass --approve STEP; to never prompt, pass --no-input");
  }
}

bool is_confirmed(Context& context, const std::string& question) {
  if (context.arguments.has("yes")) {
    return true;
  }
  if (!can_ask(context.arguments)) {
    throw Error(Code::usage, "this command needs confirmation, but input is not interactive",
                "add --yes to confirm");
  }
  return ask_yes(context, question);
}

}  // namespace runbook
