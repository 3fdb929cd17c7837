#!/bin/sh
# Called by cluster.sh in the cluster's namespaces: starts Docker and the Nomad agents, then executes its arguments.
set -eu

[ "$PPID" = 1 ] || { echo 'start the cluster with cluster.sh' >&2; exit 2; }
directory=${RUNBOOK_TEST_CLUSTER:?}
docker=${RUNBOOK_REAL_CACHE:?}/debian/docker
unset NOMAD_TOKEN NOMAD_NAMESPACE NOMAD_REGION
export NOMAD_ADDR=https://127.0.0.1:4646 NOMAD_CACERT="$directory/nomad-agent-ca.pem"
export NOMAD_CLIENT_CERT="$directory/global-cli-nomad.pem" NOMAD_CLIENT_KEY="$directory/global-cli-nomad-key.pem"
export DOCKER_HOST="unix://$directory/docker.sock" PATH="$directory/bin:$PATH"

# start NAME COMMAND…: with a minimal environment, because raw_exec tasks inherit it.
start() {
  name=$1
  shift
  env -i PATH="$PATH" HOME="$directory" TMPDIR="$directory/tmp" setsid "$@" >"$name.log" 2>&1 &
  echo $! >"$name.pid"
}

wait_for() {
  deadline=$(($(date +%s) + 240))
  until "$@" >wait.log 2>&1; do
    if [ "$(date +%s)" -gt "$deadline" ]; then
      printf 'SET-UP FAILED: the cluster did not start: %s\n' "$*" >&2
      tail -n 5 ./*.log >&2
      exit 1
    fi
    sleep 1
  done
}

start_docker() {
  mount --mkdir -t tmpfs images docker
  ip link add tasks address 02:00:00:00:00:01 type bridge  # by default, the address changes as containers come and go
  ip address add 10.88.0.1/16 dev tasks
  printf '{"deprecated-key-path": "%s"}\n' "$directory/docker-key.json" >docker.json
  start docker env LD_LIBRARY_PATH="$(printf '%s:' "$docker"/usr/lib/*-linux-gnu "$docker"/lib/*-linux-gnu)" \
    dockerd --host "$DOCKER_HOST" --config-file docker.json --data-root "$directory/docker" --storage-driver overlay2 \
    --bridge tasks --iptables=false --default-ulimit nofile=20000:20000
  wait_for docker version
  tar -C image -c . | docker import --change 'ENTRYPOINT ["runbook"]' - runbook:1 >/dev/null
}

# start_agent NAME server|client HTTP_PORT: reads the rest of the configuration from standard input.
start_agent() {
  cat >"$1.hcl"
  cat >>"$1.hcl" <<EOF
name                 = "$1"
data_dir             = "$directory/$1"
bind_addr            = "127.0.0.1"
disable_update_check = true
advertise { http = "127.0.0.1", rpc = "127.0.0.1", serf = "127.0.0.1" }
ports { http = $3 }
consul { auto_advertise = false, server_auto_join = false, client_auto_join = false }
acl { enabled = true }
tls {
  http                = true
  rpc                 = true
  verify_https_client = true
  ca_file             = "$NOMAD_CACERT"
  cert_file           = "$directory/global-$2-nomad.pem"
  key_file            = "$directory/global-$2-nomad-key.pem"
}
EOF
  start "$1" nomad agent -config "$1.hcl"
}

# The clients share one Docker daemon, so neither may remove what it does not know.
start_client() {
  start_agent "client-$1" client "465$1" <<EOF
client {
  enabled                  = true
  servers                  = ["127.0.0.1:4647"]
  network_interface        = "lo"
  cpu_total_compute        = 16000
  memory_total_mb          = 32000
  gc_disk_usage_threshold  = 100
  gc_inode_usage_threshold = 100
  chroot_env { "$directory/image" = "/" }
  options { "fingerprint.denylist" = "env_aws,env_azure,env_gce,env_digitalocean,consul,vault" }
}
plugin "raw_exec" {
  config { enabled = true }
}
plugin "docker" {
  config {
    endpoint = "$DOCKER_HOST"
    gc {
      image = false
      dangling_containers { enabled = false }
    }
  }
}
EOF
}

bootstrap() { nomad acl bootstrap -t '{{.SecretID}}' >token; }
are_clients_ready() { [ "$(NOMAD_TOKEN=$(cat token) nomad node status -t '{{range .}}{{.Status}} {{end}}')" = 'ready ready ' ]; }

ip address add 10.99.0.1/32 dev lo
sh "$(dirname -- "$0")/../image_root.sh" "$directory/image" "$docker/bin/busybox"
(
  cd "$directory"
  chmod 711 .
  mkdir bin tmp
  ln image/usr/bin/runbook bin
  nomad tls ca create >/dev/null
  for role in server client cli; do nomad tls cert create "-$role" >tls.log 2>&1; done
  echo 'server { enabled = true, bootstrap_expect = 1 }' | start_agent server server 4646
  start_docker
  wait_for bootstrap
  start_client 1
  start_client 2
  wait_for are_clients_ready
)
NOMAD_TOKEN=$(cat "$directory/token") exec "$@"
