-- A node that does not fetch the whole chain, but begins with a snapshot: headers, and the unspent outputs at a block.

local fs = require 'fs'
local git_ignore = require 'git_ignore'
local node = require 'node'
local process = require 'process'

local seed = {}

--- Defines for scripts in bash: fill FOLDER HASH headers -skipUTXOs, then fill FOLDER HASH UTXOs -skipHeaders. The
--- seeder of 0.14 ends with status 0 also if it has failed, or was stopped: only its words tell. They are without the
--- logins of the stores.
seed.FILL = [[
fill() {
  logLevel=INFO teranode-cli seeder -inputDir "$1" -hash "$2" "$4" 2>&1 | {
    status=1
    while IFS= read -r line; do
      printf '%s\n' "${line/:\/\/*@/://}"
      case $line in *"Finished processing $3"*) status=0 ;; esac
    done
    exit "$status"
  }
}
]]

-- The program makes the stores when it first starts. The seeder fills them, and has to be of the same version. They
-- become the node's data when they are whole, and only where it has none.
local PLANT = seed.FILL .. [[
if [ ! -e "$NODE/data" ]; then mv "$NODE/data.new" "$NODE/data"; exit; fi
FROM=$(realpath "$FROM")
set -a
. "$NODE/settings.env"
. "$NODE/local.env"
DATADIR=$NODE/data.new dataFolder=$NODE/data.new
health_check_httpListenAddress=127.0.0.1:$HEALTH profilerAddr=127.0.0.1:$METRICS
PATH=$LD_LIBRARY_PATH:$PATH
set +a
rm -rf "$dataFolder"
mkdir "$dataFolder"
cd "$LD_LIBRARY_PATH"
teranode.run -all=0 -blockchain=1 &
until teranode-cli getfsmstate 2>/dev/null; do
  kill -0 $!
  [ "$SECONDS" -lt 600 ] || { kill $!; echo 'the program does not answer after ten minutes' >&2; exit 1; }
  sleep 0.5
done
kill $!
wait $! || :
fill "$FROM" "$HASH" headers -skipUTXOs
fill "$FROM" "$HASH" UTXOs -skipHeaders
rmdir "$NODE/data"
mv "$dataFolder" "$NODE/data"
]]

-- Ends with the folder of the snapshot, which is named after the file. The URL may have a login, and everybody can read
-- the arguments of curl.
local BRING = [[
name=${URL%%[?#]*} name=${name##*/}
place=$PLACE/${name%.zip}
if [ ! -e "$place" ]; then
  command -v unzip >/dev/null || { echo 'unzip is needed: apt-get install unzip' >&2; exit 1; }
  rm -rf "$place.new"
  mkdir -p "$place.new"
  cd "$place.new"
  printf 'url = %s\n' "$URL" | curl --config - --fail --location --silent --show-error --output seed.zip
  unzip -q seed.zip
  rm seed.zip
  mv -T "$place.new" "$place"
fi
echo "$place"]]

--- Returns the folder of a snapshot, which may be a URL.
local function bring(from, folder)
  if not from:find '^https?://' then
    return from
  end
  git_ignore.directory(folder .. '/seed')
  return process.sh({
    BRING, env = { PLACE = folder .. '/seed', URL = from }, idempotent = true, timeout = '2d',
  }).text:match '[^\n]+$'
end

--- Returns what the seeder says of its failure; what the script does, if it has not come to that.
local function reason_of(problem)
  for _, line in ipairs((problem.detail or {}).lines or {}) do
    local said = line:match 'Failed to process.*'
    if said then
      return said
    end
  end
  return problem.message
end

--- Fills the stores of a node that has not run yet. A node that has its data stays as it is.
--- @param one teranode.Node
--- @param from string a folder with HASH.utxo-headers and HASH.utxo-set, or the URL of a .zip with them
--- @param p table parameters of `binary`
function seed.plant(one, from, p)
  step('load the snapshot', { timeout = '3d', on_replay = 'repeat' }, function()
    local data = one.folder .. '/data'
    if fs.exists(data) and #fs.list(data) > 0 then
      return log 'the node already has data'
    end
    local place = bring(from, p.folder)
    local found = fs.glob('**/*.utxo-set', { root = place })[1] or fail {
      ('there is no HASH.utxo-set in %s'):format(place), exit = 2,
      hint = 'to create a snapshot, use: teranode-cli bitcointoutxoset',
    }
    local ports, is_given = one.ports[node.processes(one, 'blockchain')[1]], p.blockchain_store or p.utxostore
    local is_filled, problem = pcall(process.sh, {
      PLANT, idempotent = not is_given, timeout = '2d', env = {
        NODE = one.folder, HEALTH = tostring(ports.health), METRICS = tostring(ports.metrics),
        FROM = (place .. '/' .. found):match '^(.*)/', HASH = found:match '([^/]+)%.utxo%-set$',
      },
    })
    if not is_filled then
      problem.message = 'cannot load the snapshot into the stores: ' .. reason_of(problem)
      if is_given then -- the next attempt would stumble over what is there
        problem.hint = 'your stores may contain part of the snapshot: empty them, then runbook resume'
      end
      error(problem, 0)
    end
  end)
end

return seed
