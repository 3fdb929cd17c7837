#pragma once
// May a person be asked, and how is output wanted: each decided in one place.

#include <optional>
#include <string>
#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/view/style.h"

namespace runbook {

/// Returns whether a person can be asked: not in CI, not with --no-input, and not without a
/// terminal.
bool can_ask(const Arguments& arguments);

/// A signal has arrived at a question. cli_main() raises it again after unwinding, which releases
/// the run's lease in a shared store. It is not a std::exception, so that nothing reports it.
struct QuestionSignal {
  int number = 0;
};

/// Reads the reply to a question. Construct it before the question is printed.
class ReplyReader {
 public:
  ReplyReader();
  ~ReplyReader();
  ReplyReader(const ReplyReader&) = delete;
  ReplyReader& operator=(const ReplyReader&) = delete;

  /// Returns nothing at the end of the input. Throws QuestionSignal.
  std::optional<char> next() const;

 private:
  std::vector<int> caught_;  ///< the signals that would have ended the process at once
};

/// Prints the question on stderr as it is: it should end in a blank. Returns the line that is typed
/// behind it, without its end; nothing at the end of the input. Ask can_ask() first.
std::optional<std::string> ask_line(Context& context, const std::string& question);

/// Returns whether $CI is set to something other than 0 or false.
bool in_ci();
/// Returns whether this is a job of GitHub's runner.
bool in_github();
/// Returns the file from which the runner takes the summary of a step; empty if there is none.
std::string github_summary_file();

enum class OutputFormat { plain, json, quiet, tree, github };
/// Returns the format that --output asks for, else `auto`; a tree without a screen is plain. `auto`
/// is plain, but for a session github in a job of its runner, and tree on a screen.
OutputFormat output_format(const Arguments& arguments, bool of_session);
/// Returns the value as a line for programs. A file's name may be any bytes: what is no UTF-8 in it
/// becomes U+FFFD.
std::string json_line(const OrderedJson& value);
/// Returns which colours and signs may be used: by --color, NO_COLOR, CLICOLOR_FORCE and the
/// locale.
Style screen_style(const Arguments& arguments, OutputFormat format);

}  // namespace runbook
