# Every line of a command's output passes through command.cc.
runbook_library(module_process HOT
  SOURCES command.cc
  COLD_SOURCES ended_command.cc process.cc channel.cc channel_pool.cc channel_reply.cc preview.cc
  LINK module_tool module_fs)
