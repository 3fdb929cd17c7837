# Every command passes through these sources, and every line of its output through command.cc.
runbook_library(module_process HOT
  SOURCES command.cc channel_pool.cc ended_command.cc process.cc
  COLD_SOURCES channel.cc channel_reply.cc preview.cc
  LINK module_tool module_fs)
