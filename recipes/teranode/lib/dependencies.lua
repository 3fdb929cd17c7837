-- What Teranode needs beside itself, given as addresses: the store of headers, the UTXO store, the queue. The check
-- logs in and finds the database, the namespace or the broker: an open port is not enough.

local process = require 'process'

local dependencies = {}

--- Looks at a dependency, in bash; its first line says what is wrong. It needs URL and SCHEMES, as check has them.
dependencies.LOOK = [==[
stop() { echo "$1" >&2; exit 1; }
plain() { printf '%b' "${1//%/\\x}"; }
if [[ -n ${CLIENT:-} && $URL != sqlite:* ]]; then
  [[ $URL == *'${clientName}'* ]] || stop 'each node needs one of its own: write ${clientName} into its name'
  URL=${URL//'${clientName}'/$CLIENT} # as the program itself does
fi
scheme=${URL%%://*} rest=${URL#*://}
login=${rest%@*} place=${rest##*@}
server=${place%%/*} name=${place#*/}
name=${name%%\?*} host=${server%:*} port=${server##*:}
if [[ $server != *:* ]]; then
  case $scheme in postgres) port=5432 ;; aerospike) port=3000 ;; *) port=9092 ;; esac
fi
[[ " $SCHEMES " == *" $scheme "* ]] || stop "$scheme:// is not among $SCHEMES"
case $scheme in
sqlite) ;;
postgres) # since PostgreSQL 15 a database that somebody else owns can be read, and not filled
  command -v psql >/dev/null || stop 'psql is needed to ask it: apt-get install postgresql-client'
  PGUSER=$(plain "${login%%:*}") PGPASSWORD=$(plain "${login#*:}") PGDATABASE=$(plain "$name")
  export PGUSER PGPASSWORD PGDATABASE PGHOST=$host PGPORT=$port PGCONNECT_TIMEOUT=5
  may=$(psql -XAtwc "select has_schema_privilege('public', 'CREATE')")
  [ "$may" = t ] || stop "$PGUSER may not make tables in $PGDATABASE: alter database $PGDATABASE owner to $PGUSER"
  ;;
aerospike) # in the protocol of asinfo: 2, 1, the length in six bytes, the question
  exec {socket}<>"/dev/tcp/$host/$port"
  printf '\2\1\0\0\0\0\0\13namespaces\n' >&$socket
  read -ra head < <(head -c 8 <&$socket | od -An -tu1)
  [ "${head[0]:-}" = 2 ] || stop 'what listens there is no Aerospike'
  names=$(head -c $((head[6] * 256 + head[7])) <&$socket | cut -f2)
  [[ ";$names;" == *";$name;"* ]] || stop "it has no namespace $name, only $names"
  ;;
kafka) # any broker says which versions it speaks: the length, 18, 0, a number that comes back, no name
  exec {socket}<>"/dev/tcp/$host/$port"
  printf '\0\0\0\12\0\22\0\0\0\0\0\7\377\377' >&$socket
  [ "$(head -c 8 <&$socket | tail -c 4 | od -An -tu1 | tr -d ' ')" = 0007 ] || stop 'what listens there is no Kafka'
  ;;
esac]==]

--- @class teranode.Dependency
--- @field what string for people: "the UTXO store"
--- @field url string a secret where it has a password
--- @field schemes string those that it may have: 'postgres sqlite'
--- @field is_store? boolean each node has one of its own

--- Returns the dependencies whose addresses were given.
--- @param p table parameters blockchain_store, utxostore, queue
--- @param schemes { blockchain_store: string, utxostore: string }
--- @return teranode.Dependency[]
function dependencies.given(p, schemes)
  local given = {}
  for _, one in ipairs {
    { what = 'the blockchain store', url = p.blockchain_store, schemes = schemes.blockchain_store, is_store = true },
    { what = 'the UTXO store', url = p.utxostore, schemes = schemes.utxostore, is_store = true },
    { what = 'the queue', url = p.queue and 'kafka://' .. p.queue, schemes = 'kafka' },
  } do
    given[#given + 1] = one.url and one
  end
  return given
end

--- Looks whether a dependency can be used, for the body of a step. Where it cannot, the error says why.
--- @param one teranode.Dependency
--- @param client? string name of a node, where several have one each: for it stands ${clientName} in the URL
function dependencies.check(one, client)
  local is_answered, looked = pcall(process.sh, {
    dependencies.LOOK, env = { URL = one.url, SCHEMES = one.schemes, CLIENT = client }, reads = true, quiet = true,
    check = false, timeout = '15s',
  })
  if is_answered and looked.code == 0 then
    return
  end
  local said = is_answered and looked.stderr:match '[^\n]+' or 'no response'
  fail {
    ('%s cannot be used: %s'):format(one.what, (said:gsub('^/dev/fd/%d+: ', ''))),
    hint = 'start that server, then runbook resume. To use another address, run `runbook cancel` and start a new '
      .. 'run', exit = 40,
  }
end

return dependencies
