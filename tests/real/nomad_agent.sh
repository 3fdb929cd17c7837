#!/bin/sh
# A Nomad of its own on 127.0.0.1, server and client in one, until it is told to end (server.sh); setup.sh installs it.
#   sh tests/real/nomad_agent.sh FOLDER
# FOLDER/address is its NOMAD_ADDR. Tasks run on this machine, as whoever started this (raw_exec). By hand:
#   sh tests/real/nomad_agent.sh /tmp/nomad &   NOMAD_ADDR=$(cat /tmp/nomad/address) nomad node status
# With SECURED=1 it wants certificates (FOLDER/ca.pem, client.pem, client-key.pem) and tokens: that in FOLDER/token may all.
# RUNBOOK_TEST_NOMAD_PROGRAM=nomad-1.6 selects the oldest supported version. TRACKED_VERSIONS=N keeps N versions of each job.
set -eu
# shellcheck source-path=SCRIPTDIR
. "$(dirname -- "$0")/server.sh"

nomad=$cache/bin/${RUNBOOK_TEST_NOMAD_PROGRAM:-nomad}
# shellcheck disable=SC2046  # one word per port
set -- $(free_ports 3)
# Without the list it asks the addresses where clouds describe their machines.
cat >agent.hcl <<EOF
disable_update_check = true
ports {
  http = $1
  rpc  = $2
  serf = $3
}
plugin "raw_exec" {
  config { enabled = true }
}
client {
  options = { "fingerprint.denylist" = "env_aws,env_azure,env_gce,env_digitalocean" }
}
EOF
[ -z "${TRACKED_VERSIONS:-}" ] || echo "server { job_tracked_versions = $TRACKED_VERSIONS }" >>agent.hcl
scheme=http

secure() {
  scheme=https
  "$nomad" tls ca create
  "$nomad" tls cert create -server
  "$nomad" tls cert create -cli
  mv nomad-agent-ca.pem ca.pem
  mv global-cli-nomad.pem client.pem
  mv global-cli-nomad-key.pem client-key.pem
  cat >>agent.hcl <<EOF
acl {
  enabled                  = true
  token_min_expiration_ttl = "1s"
}
tls {
  http                = true
  verify_https_client = true
  ca_file             = "$folder/ca.pem"
  cert_file           = "$folder/global-server-nomad.pem"
  key_file            = "$folder/global-server-nomad-key.pem"
}
EOF
  export NOMAD_CACERT=ca.pem NOMAD_CLIENT_CERT=client.pem NOMAD_CLIENT_KEY=client-key.pem
}
[ -z "${SECURED:-}" ] || secure >/dev/null
export NOMAD_ADDR="$scheme://127.0.0.1:$1"
printf '%s\n' "$NOMAD_ADDR" >address
mkdir -p tmp

is_ready() {
  if [ -n "${SECURED:-}" ]; then
    [ -s token ] || "$nomad" acl bootstrap -t '{{.SecretID}}' >token || return
    NOMAD_TOKEN=$(cat token)
    export NOMAD_TOKEN
  fi
  [ "$("$nomad" node status -t '{{range .}}{{.Status}}{{end}}')" = ready ]
}

# The tasks of a job that was just purged outlive the agent. They and their executors inherit this variable from it.
marker=RUNBOOK_TEST_NOMAD_AGENT=$folder
stop() {
  kill "$server" && wait "$server"
  grep -lsxzF "$marker" /proc/[0-9]*/environ | cut -d / -f 3 | while read -r pid; do kill -KILL "$pid"; done
}

# With AWS_CA_BUNDLE set, the agent exits while it fingerprints the machine.
serve env -u AWS_CA_BUNDLE HOME="$folder" TMPDIR="$folder/tmp" "$marker" \
  "$nomad" agent -dev -bind 127.0.0.1 -config agent.hcl
ready_when is_ready
