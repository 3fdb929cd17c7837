runbook_library(runbook_io HOT
  SOURCES cancel.cc loop.cc process/child.cc process/child_host.cc process/child_streams.cc process/children_record.cc
    process/last_lines.cc process/launcher.cc process/line_splitter.cc process/process.cc
    process/process_log.cc process/program.cc process/reaper.cc process/reaper_process.cc process/unfinished_line.cc
    process/watched_command.cc http/http.cc http/http_curl.cc http/http_headers.cc http/http_multi.cc http/http_sockets.cc
    http/http_text.cc http/http_transfer.cc http/http_delivery.cc http/http_url.cc http/request_log.cc rpc/jsonrpc.cc rpc/jsonrpc_methods.cc
  COLD_SOURCES process/process_table.cc process/last_words.cc http/ca_bundle.cc http/retry_after.cc process/unstoppable.cc
    process/directory_identity.cc passing_clock.cc terminal/line_editor.cc terminal/signals.cc terminal/terminal.cc terminal/terminal_input.cc
    terminal/terminal_mode.cc process/first_process.cc process/lease_watch.cc process/survivors.cc process/tool_program.cc
    rpc/chain_genesis.cc rpc/chain_resets.cc rpc/node_answer.cc rpc/chain_forks.cc rpc/read_relay.cc process/git_query.cc
    process/added_variables.cc
  LINK runbook_base dependency_boost
  PRIVATE dependency_boost_process dependency_curl ${CMAKE_DL_LIBS})
