# Lua in the binary. What lies in core/ is the engine's own, and in test/ the stand-ins of `runbook test`; the rest can
# be required by name.
set(at_start
  core/coroutine.lua core/declared.lua core/globals.lua core/handles.lua core/probe.lua core/require.lua core/xpcall.lua
  core/tool_settings.lua core/unknown.lua core/bytecode.lua core/capture.lua core/evaluation.lua param.lua)
runbook_embed(stdlib_source stdlib_files ${CMAKE_CURRENT_SOURCE_DIR}
  ${at_start}
  test/answers.lua test/compare.lua test/crash.lua test/failure.lua test/generated.lua test/recording.lua test/suspects.lua test/may_ask.lua test/varying_files.lua test/test.lua test/tested_run.lua
  test/findings.lua test/operator.lua test/plan.lua test/plan_calls.lua test/plan_check.lua test/redirect.lua
  test/data.lua test/files.lua test/cluster.lua test/chain.lua test/nodes.lua
  test/cluster/asking.lua test/cluster/changes.lua test/cluster/comparing.lua test/cluster/defaults.lua test/cluster/kinds.lua
  test/cluster/merging.lua test/cluster/pods.lua test/cluster/quotas.lua test/cluster/redaction.lua test/cluster/rules.lua
  test/cluster/jobs.lua test/cluster/rollouts.lua test/cluster/running.lua test/cluster/selection.lua test/cluster/waiting.lua test/cluster/world.lua
  test/chain/deployments.lua test/chain/ledger.lua test/chain/signatures.lua test/nodes/jobs.lua test/nodes/keys.lua test/server.lua)

# What every session runs is there as bytecode, too: to compile it would take a tenth of a short run.
runbook_embed_bytecode(stdlib_bytecode stdlib_bytecode stdlib/ ${CMAKE_CURRENT_SOURCE_DIR} ${at_start})

runbook_library(runbook_stdlib SOURCES ${stdlib_source} ${stdlib_bytecode} LINK runbook_base)
