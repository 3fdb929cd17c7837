# shellcheck shell=bash
# Checks that a store or a queue can be used. Runs with `bash -e`, on this machine or in a pod. On failure, the first
# line of stderr gives the reason.
#   URL      the address to check; it may contain credentials
#   SCHEMES  the accepted URL schemes, separated by spaces
#   CLIENT   optional: the node's name, which replaces the clientName placeholder in the URL

stop() {
  echo "$1" >&2
  exit 1
}

percent_decode() { printf '%b' "${1//%/\\x}"; }

# Since PostgreSQL 15, a user can connect to a database that another user owns, but cannot create tables in it.
check_postgres() {
  command -v psql >/dev/null || stop 'the check needs psql: apt-get install postgresql-client'
  PGUSER=$(percent_decode "${credentials%%:*}")
  PGPASSWORD=$(percent_decode "${credentials#*:}")
  PGDATABASE=$(percent_decode "$name")
  export PGUSER PGPASSWORD PGDATABASE PGHOST=$host PGPORT=$port PGCONNECT_TIMEOUT=5
  can_create=$(psql -XAtwc "select has_schema_privilege('public', 'CREATE')")
  [ "$can_create" = t ] ||
    stop "$PGUSER may not make tables in $PGDATABASE: alter database $PGDATABASE owner to $PGUSER"
}

# Uses Aerospike's info protocol. Each message has an 8-byte header, followed by text. Escapes are octal.
check_aerospike() {
  exec {socket}<>"/dev/tcp/$host/$port"
  local request='\2'        # protocol version 2
  request+='\1'             # message type 1: info
  request+='\0\0\0\0\0\13'  # length of the text: 11 bytes
  request+='namespaces\n'
  # shellcheck disable=SC2059  # the escapes are the request
  printf "$request" >&"$socket"
  read -ra header < <(head -c 8 <&"$socket" | od -An -tu1)
  [ "${header[0]:-}" = 2 ] || stop 'the server is not Aerospike'
  # The response is "namespaces", a tab, and the names separated by semicolons.
  namespaces=$(head -c $((header[6] * 256 + header[7])) <&"$socket" | cut -f2)
  [[ ";$namespaces;" == *";$name;"* ]] || stop "it has no namespace $name, only $namespaces"
}

# Sends an ApiVersions request, which every Kafka broker answers without authentication. Escapes are octal.
check_kafka() {
  exec {socket}<>"/dev/tcp/$host/$port"
  local request='\0\0\0\12'  # length of the rest: 10 bytes
  request+='\0\22'           # API key 18: ApiVersions
  request+='\0\0'            # API version 0
  request+='\0\0\0\7'        # correlation ID 7
  request+='\377\377'        # client ID: null
  # shellcheck disable=SC2059  # the escapes are the request
  printf "$request" >&"$socket"
  # The response starts with its length and the same correlation ID, 4 bytes each.
  correlation_id=$(head -c 8 <&"$socket" | tail -c 4 | od -An -tu1 | tr -d ' ') || :
  [ "$correlation_id" = 0007 ] || stop 'the server is not a Kafka broker'
}

# shellcheck disable=SC2016  # Teranode expands the placeholder in the same way
placeholder='${clientName}'
if [[ -n ${CLIENT:-} && $URL != sqlite:* ]]; then
  [[ $URL == *"$placeholder"* ]] || stop "each node needs one of its own: write $placeholder into its name"
  URL=${URL//"$placeholder"/$CLIENT}
fi

# scheme://credentials@host:port/name?query
scheme=${URL%%://*} rest=${URL#*://}
credentials=${rest%@*} location=${rest##*@}
server=${location%%/*} name=${location#*/}
name=${name%%\?*} host=${server%:*} port=${server##*:}
if [[ $server != *:* ]]; then
  case $scheme in
    postgres) port=5432 ;;
    aerospike) port=3000 ;;
    *) port=9092 ;;
  esac
fi

[[ " $SCHEMES " == *" $scheme "* ]] || stop "$scheme:// is not among $SCHEMES"
case $scheme in
  postgres) check_postgres ;;
  aerospike) check_aerospike ;;
  kafka) check_kafka ;;
esac
