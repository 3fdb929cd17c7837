#!/bin/sh
# The entry point of the image `postgres`, as far as the recipes use it: the first start makes the database that
# POSTGRES_USER, POSTGRES_PASSWORD or POSTGRES_PASSWORD_FILE, and POSTGRES_DB say.
set -eu
as_postgres() { su -s /bin/sh postgres -c "$1"; }

export options="$*" # arguments of the container are options of the server
export user="${POSTGRES_USER:-postgres}"
export database="${POSTGRES_DB:-$user}"
mkdir -p "$PGDATA" /var/run/postgresql
chown -R postgres "$PGDATA" /var/run/postgresql
chmod 700 "$PGDATA"
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  password=${POSTGRES_PASSWORD:-$(cat "${POSTGRES_PASSWORD_FILE:-/dev/null}")}
  [ -n "$password" ] || { echo 'Error: Database is uninitialized and superuser password is not specified.' >&2; exit 1; }
  printf '%s\n' "$password" >/tmp/password
  chown postgres /tmp/password
  as_postgres 'initdb --username="$user" --pwfile=/tmp/password --auth=trust --locale=C --no-sync \
    --encoding=UTF8'
  rm /tmp/password
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  # Without a port: whoever asks by the network waits until the database is there.
  as_postgres 'pg_ctl --wait --options="-c listen_addresses=" start'
  [ "$database" = postgres ] || as_postgres 'createdb --username="$user" --maintenance-db=postgres "$database"'
  as_postgres 'pg_ctl --wait --mode=fast stop'
fi
exec su -s /bin/sh postgres -c 'exec postgres -c listen_addresses="*" -c fsync=off $options'
