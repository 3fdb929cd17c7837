runbook_library(runbook_io HOT
  SOURCES cancel.cc loop.cc passing_clock.cc
          terminal/line_editor.cc terminal/signals.cc terminal/terminal.cc terminal/terminal_input.cc
          terminal/terminal_mode.cc
          process/child.cc process/child_host.cc process/child_streams.cc process/children_record.cc process/first_process.cc
          process/last_lines.cc process/last_words.cc process/launcher.cc process/lease_watch.cc process/line_splitter.cc process/process.cc
          process/process_log.cc process/process_table.cc process/program.cc process/reaper.cc process/reaper_process.cc process/survivors.cc
          process/tool_program.cc process/watched_command.cc
          http/http.cc http/http_curl.cc http/http_headers.cc http/http_multi.cc http/http_sockets.cc http/http_text.cc
          http/http_transfer.cc http/http_url.cc http/request_log.cc
          rpc/chain_genesis.cc rpc/chain_resets.cc rpc/jsonrpc.cc rpc/jsonrpc_methods.cc rpc/node_answer.cc
  LINK runbook_base dependency_boost)
target_link_libraries(runbook_io PRIVATE dependency_boost_process dependency_curl ${CMAKE_DL_LIBS})
runbook_library(runbook_forks SOURCES rpc/chain_forks.cc rpc/read_relay.cc LINK runbook_io)
