#pragma once
// Commands and sentences as data. engine/advice completes the commands, and advice_text.h renders
// them.

#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace runbook {

/// A command of this program. It contains no secret: values are masked when it is built.
struct CommandLine {
  struct Option {
    std::string flag{};    ///< as typed, with any value that is not a step: "--timeout 5m"
    std::string step{};    ///< the path that follows the flag, if it takes one
    std::string suffix{};  ///< ".FIELD=VALUE" after the step of --answer
    bool operator==(const Option&) const = default;
  };
  using Options = std::vector<Option>;

  std::string command{};  ///< "resume"; empty if `preparation` is the whole line
  std::string run{};      ///< in a Sentence, empty means the run that the output is about
  Options options{};
  std::string step{};
  std::vector<std::string> words{};  ///< after the step, such as "done"; the recipe of `run`
  std::string preparation{};         ///< a shell command that precedes it, with &&
  std::string comment{};             ///< printed as a shell comment
  bool needs_confirmation = false;   ///< its --from or --restart needs a terminal, or --yes
};

/// Text from a recipe, a module or a stored record. Only this is scanned for commands.
struct ForeignText {
  std::string text;
};

/// Text that may mention commands. format_sentence() builds it.
struct Sentence {
  using Part = std::variant<std::string, CommandLine, ForeignText>;

  Sentence() = default;
  Sentence(std::string text) { append(std::move(text)); }
  Sentence(const char* text) { append(text); }
  Sentence(ForeignText text) { append(std::move(text)); }
  explicit Sentence(CommandLine command) { append(std::move(command)); }

  /// Joins adjacent strings, and omits an empty text.
  void append(Part part);
  Sentence& operator+=(const Sentence& more);
  friend Sentence operator+(Sentence start, const Sentence& more) { return start += more; }
  [[nodiscard]] bool empty() const { return parts.empty(); }

  std::vector<Part> parts{};
};

}  // namespace runbook
