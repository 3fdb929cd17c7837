#pragma once
// Anonymous files in memory. Unlike a pipe, such a file never blocks its writer.

#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

/// Returns a file with this content, positioned at its start. Throws Error(file_unwritable).
FileDescriptor memory_file(std::string_view content);
/// Returns a path by which this process can open the file again.
std::string descriptor_path(const FileDescriptor& file);

}  // namespace runbook
