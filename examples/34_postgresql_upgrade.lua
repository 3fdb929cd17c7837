-- Upgrades a PostgreSQL server to a new major version with pg_upgrade. See docs/postgresql-upgrade.md.
--
--   runbook test examples/34_postgresql_upgrade_test.lua

local process = require 'process'

local p = recipe {
  summary = 'Upgrade a PostgreSQL server to a new major version',
  params = {
    old_bin = param.path { help = 'directory of the old programs' },
    new_bin = param.path { help = 'directory of the new programs' },
    old_data = param.path { help = 'data directory of the running server' },
    new_data = param.path { help = 'data directory to create' },
    initdb_options = param.string { default = '', help = 'such as --data-checksums, to match the old cluster' },
  },
}

-- The new cluster is built in a work directory, and moves to new_data only after it is verified.
local work = p.new_data .. '.upgrade'
local old = { bin = p.old_bin, data = p.old_data }
local copy = { bin = p.new_bin, data = work .. '/data' }
local new = { bin = p.new_bin, data = p.new_data }

-- Runs a script with a cluster's programs and data directory, and returns its output. Every script is safe to repeat.
local function sh(cluster, script)
  local env = {
    BIN = cluster.bin, PGDATA = cluster.data, OLD_BIN = old.bin, OLD_DATA = old.data, NEW_DATA = new.data,
    WORK = work, INITDB_OPTIONS = p.initdb_options, PGCTLTIMEOUT = '3600',
  }
  return process.sh { script, env = env, idempotent = true }.text
end

-- Like sh, with clients connected to the server that is running in the cluster's data directory.
local function client(cluster, script)
  return sh(cluster, [[
    PGPORT=$(sed -n 4p "$PGDATA/postmaster.pid")
    PGHOST=$(sed -n 5p "$PGDATA/postmaster.pid")
    export PGPORT PGHOST PGDATABASE=postgres
  ]] .. script)
end

local function stop(cluster)
  sh(cluster, [[if "$BIN/pg_ctl" status &>/dev/null; then "$BIN/pg_ctl" stop --mode fast; fi]])
end

local function start(cluster)
  stop(cluster)
  sh(cluster, [["$BIN/pg_ctl" start --log "$PGDATA/server.log" || { tail "$PGDATA/server.log" >&2; exit 1; }]])
end

-- Starts a server that applications cannot reach, writes the row count of each table to a file, and stops it again.
local function count_rows(cluster, file)
  stop(cluster)
  sh(cluster, [["$BIN/pg_ctl" start --log "$WORK/server.log" -o "-h '' -k '$WORK'"]])
  client(cluster, [[
    "$BIN/psql" -XAtc 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' | while read -r database; do
      PGDATABASE=$database "$BIN/psql" -XAt -v ON_ERROR_STOP=1 <<<"
        SELECT format('SELECT current_database(), %L, count(*) FROM %s', name, name)
        FROM pg_tables, format('%I.%I', schemaname, tablename) AS name
        WHERE schemaname NOT IN ('pg_catalog', 'information_schema') ORDER BY name \gexec"
    done >"$WORK"/]] .. file)
  stop(cluster)
end

local function create_copy()
  stop(copy)
  sh(copy, [[
    rm -rf "$WORK/data"
    "$BIN/initdb" --auth peer $INITDB_OPTIONS
    cp "$OLD_DATA"/*.conf "$PGDATA"
    "$BIN/postgres" -C port # fails if the new version rejects a setting
  ]])
end

-- The control file changes whenever its server starts.
local function old_checksum()
  return sh(old, [[cksum <"$PGDATA/global/pg_control"]])
end

-- Also stops the servers that a failed or interrupted step has left running.
local function return_to_old()
  stop(new)
  stop(copy)
  start(old)
end

step('check the server', function()
  sh(old, [["$BIN/pg_ctl" status]])
  sh(new, [[if [ -e "$PGDATA" ]; then echo "$PGDATA already exists" >&2; exit 1; fi]])
  local unsupported = client(old, [["$BIN/psql" -XAtc "
    SELECT 'tablespaces' FROM pg_tablespace WHERE spcname NOT IN ('pg_default', 'pg_global')
    UNION SELECT 'replication' FROM pg_stat_replication UNION SELECT 'replication' FROM pg_replication_slots
    UNION SELECT 'replication' WHERE pg_is_in_recovery()
    UNION SELECT 'WAL archiving' WHERE current_setting('archive_mode') <> 'off'"]])
  if unsupported ~= '' then fail('this recipe does not handle servers with ' .. unsupported:gsub('\n', ' or ')) end
end)

step('check compatibility', function()
  sh(copy, [[mkdir -p -m 700 "$WORK"]])
  create_copy()
  sh(copy, [[cd "$WORK"; "$BIN/pg_upgrade" --check -b "$OLD_BIN" -d "$OLD_DATA" -D "$PGDATA"]])
end)

step('back up', function()
  client(old, [["$BIN/pg_dumpall" | gzip >"$WORK/backup.sql.gz"]])
end)

gate('approve the downtime', {
  text = 'Stop the server and upgrade it?',
  show = { from = old.data, to = new.data, backup = work .. '/backup.sql.gz' },
})

step('stop the old server', { undo = return_to_old }, function() stop(old) end)

local checksum = step('upgrade', function()
  count_rows(old, 'rows.old')
  create_copy()
  sh(copy, [[cd "$WORK"; "$BIN/pg_upgrade" -b "$OLD_BIN" -d "$OLD_DATA" -D "$PGDATA"]])
  return old_checksum()
end)

step('verify', function()
  count_rows(copy, 'rows.new')
  sh(copy, [[diff "$WORK/rows.old" "$WORK/rows.new"]])
end)

step('start the new server', { undo = function() stop(new) end }, function()
  if old_checksum() ~= checksum then
    fail { 'the old server has run since the upgrade, so the copy may lack data',
      hint = 'upgrade again: runbook resume --from upgrade' }
  end
  sh(copy, [[if [ -e "$PGDATA" ]; then mv -T "$PGDATA" "$NEW_DATA"; fi]])
  start(new)
end)

step('update the statistics', function()
  client(new, [["$BIN/vacuumdb" --all --analyze-in-stages]])
end)

local version = step('read the version', function()
  return client(new, [["$BIN/psql" -XAtc 'SHOW server_version']])
end)
output { version = version }
