#pragma once
// The files of the repository, as text.

#include <string>
#include <string_view>
#include <vector>

namespace runbook::lint {

struct File {
  std::string path;  ///< from the top: "engine/base/error.h"
  std::string text;  ///< empty for binary files
};

/// Everything but what is built or installed. Read once.
const std::vector<File>& all_files();
/// True for C++ sources and headers.
bool is_cpp(const File& file);
/// True for what people write as a program: C++, Lua, shell and CMake.
bool is_source(const File& file);
/// "engine/base" of "engine/base/error.h"; "engine" of "engine/main.cc".
std::string folder_of(const std::string& path);
/// True for what a name in C++ is made of.
bool is_word(char c);
std::vector<std::string> split(std::string_view text, char separator);
/// Returns the included names: engine/base/error.h without its quotes, <string> with its brackets.
std::vector<std::string> includes_of(const File& file);

/// Fails the running test with one line per complaint, if there are any.
void expect_none(const std::vector<std::string>& complaints);

}  // namespace runbook::lint
