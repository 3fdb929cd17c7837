runbook_library(runbook_io
  SOURCES asio.cc cancel.cc loop.cc passing_clock.cc terminal.cc line_editor.cc terminal_input.cc terminal_mode.cc signals.cc
          launcher.cc program.cc line_splitter.cc process_table.cc child_streams.cc child.cc process.cc
          watched_command.cc children_record.cc last_words.cc survivors.cc reaper.cc reaper_process.cc
          http.cc http_curl.cc http_headers.cc http_multi.cc http_sockets.cc http_transfer.cc http_url.cc jsonrpc.cc
          jsonrpc_methods.cc node_answer.cc tool_program.cc chain_genesis.cc first_process.cc http_text.cc last_lines.cc
          chain_resets.cc
  LINK runbook_base dependency_boost)
target_link_libraries(runbook_io PRIVATE dependency_curl ${CMAKE_DL_LIBS})
