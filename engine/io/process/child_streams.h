#pragma once
// What a child reads from and writes to.

#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

struct Pipe {
  FileDescriptor read_end;
  FileDescriptor write_end;
};

/// Returns a pipe for the output of a child. With /proc there, the child's end can be read, too:
/// it can write as long as it runs, even if all others are dead. Throws Error(spawn_failed), which
/// names the program.
Pipe make_pipe(const std::string& program);

/// Returns a file in memory with the child's input: nobody need write it while the child runs.
/// Throws Error(spawn_failed), which names the program.
FileDescriptor make_input(const std::string& program, std::string_view input);

}  // namespace runbook
