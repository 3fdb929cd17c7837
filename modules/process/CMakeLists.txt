runbook_library(module_process SOURCES command.cc ended_command.cc process.cc channel.cc channel_pool.cc channel_reply.cc preview.cc
                LINK module_tool module_fs)
