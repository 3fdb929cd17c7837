# The stand-in for Teranode. Of shared libraries it needs those of libc alone: it also runs in images made from nothing.
add_executable(teranode program/main.cc program/assembly.cc program/asset.cc program/block.cc program/blockchain.cc
  program/chain.cc program/cli.cc program/daemon.cc program/dependencies.cc program/http.cc program/identity.cc
  program/legacy.cc program/log.cc program/machine.cc program/node.cc program/peer.cc program/persister.cc
  program/postgres.cc program/questions.cc program/queue.cc program/rpc.cc program/settings.cc program/socket.cc
  program/store.cc program/text.cc program/validation.cc program/world.cc)
set_target_properties(teranode PROPERTIES OUTPUT_NAME teranode.run)
set_target_properties(teranode PROPERTIES UNITY_BUILD_BATCH_SIZE 100)
target_link_libraries(teranode PRIVATE dependency_json dependency_openssl)
target_link_options(teranode PRIVATE -static-libstdc++ -static-libgcc)
runbook_compile(teranode cold)
add_custom_command(TARGET teranode POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink teranode.run $<TARGET_FILE_DIR:teranode>/teranode-cli)
