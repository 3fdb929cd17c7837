// A program of the build: `write_empty_database FILE` writes the empty database, which each new
// store copies. To make its tables would take a tenth of a short run.

#include <iostream>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/store/sqlite_schema.h"

int main(int argc, char* argv[]) {
  try {
    RB_CHECK(argc == 2);
    runbook::write_file_atomically(argv[1], runbook::empty_database());
    return 0;
  } catch (const runbook::Error& error) {
    std::cerr << error.message << '\n';
    return 1;
  }
}
