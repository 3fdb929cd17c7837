runbook_embed(progress_trap_source progress_trap_files ${CMAKE_CURRENT_SOURCE_DIR} progress_trap.lua)
# Every command passes through these sources, and every line of its output through command.cc.
runbook_library(module_process HOT
  SOURCES command.cc channel_pool.cc ended_command.cc process.cc ${progress_trap_source}
  COLD_SOURCES channel.cc channel_reply.cc creation_memory.cc preview.cc script_progress.cc
  LINK module_tool module_fs)
