# Teranode on {{network}}, one container for each service. Made by runbook, and works without it. In this folder:
#   docker compose up --detach       starts it, or goes on with the data that are there
#   docker compose ps                tells which services run, and the port of each one's health page (8000 in there)
#   docker compose logs SERVICE      shows what one says
#   docker compose stop              ends it; the data stay
#   docker compose down --volumes    removes it, with all its data
# Settings are in settings.env. Those that you write into local.env win: then `docker compose up --detach` again.
name: {{project}}

{{#nodes}}
x-{{node}}: &{{node}}
  image: {{image}}
  env_file: [{{folder}}settings.env, {{folder}}local.env]
  volumes: ['{{prefix}}data:/app/data']
  restart: unless-stopped
  stop_grace_period: 2m

{{/nodes}}
services:
{{#nodes}}
{{#services}}
  # {{says}}
  {{prefix}}{{service}}:
    <<: *{{node}}
    command: [-all=0, -{{flag}}=1]
    ports: [{{ports}}]
{{#has_settings}}
    env_file: [{{folder}}settings.env, {{folder}}settings.{{service}}.env, {{folder}}local.env]
{{/has_settings}}
{{#is_awaited}}
    healthcheck:
      # Older versions respond with HTTP status 200 even if the body reports a failure.
      test: >-
        page=$$(wget -qO- --content-on-error http://localhost:8000/health/readiness) ||
        { echo "$${page:-no response}"; exit 1; };
        case $$page in *'"503"'*) echo "$$page"; exit 1; esac
      interval: 10s
      timeout: 30s
      start_period: 5m
{{/is_awaited}}
{{#meets_others}}
    networks: { {{node}}: { aliases: [{{service}}] }, default: {} }
{{/meets_others}}
{{#has_needs}}
    depends_on:
{{#needs}}
      {{prefix}}{{need}}: { condition: service_{{is}} }
{{/needs}}
{{/has_needs}}

{{/services}}
  # moves the state machine out of IDLE, and ends: most services are not ready before
  {{prefix}}leave-idle:
    <<: *{{node}}
    entrypoint: [/bin/sh, -c]
    command:
      - |
        for state in {{states}}; do
          teranode-cli getfsmstate | grep '{{wanted}}' && exit
          teranode-cli setfsmstate --fsmstate $$state && exit
        done
        exit 1
    restart: 'no'
{{#meets_others}}
    networks: [{{node}}]
{{/meets_others}}
    depends_on:
      {{prefix}}blockchain: { condition: service_healthy }

{{#postgres}}
  # keeps the chain of headers
  {{prefix}}postgres:
    image: postgres:17
    command: [-c, max_connections=500] # each service has its own connection pool
    environment: { POSTGRES_USER: teranode, POSTGRES_PASSWORD_FILE: /run/secrets/{{prefix}}postgres }
    secrets: [{{prefix}}postgres]
    volumes: ['{{prefix}}postgres:/var/lib/postgresql/data']
    restart: unless-stopped
    stop_grace_period: 1m
    healthcheck: { test: psql -h localhost -U teranode -c 'select 1', interval: 10s, timeout: 30s, start_period: 5m }
{{#meets_others}}
    networks: { {{node}}: { aliases: [postgres] } }
{{/meets_others}}

{{/postgres}}
{{#aerospike}}
  # keeps the unspent outputs
  {{prefix}}aerospike:
    image: ghcr.io/bsv-blockchain/aerospike-server:8.1.2.0-1
    command: --config-file /etc/aerospike.conf
    ulimits: { nofile: 20000 } # it keeps 15000 for its clients
    volumes: ['./aerospike.conf:/etc/aerospike.conf:ro', '{{prefix}}aerospike:/opt/aerospike/data']
    restart: unless-stopped
    stop_grace_period: 5m
    healthcheck:
      # Newer images have no asinfo, so this sends its request: version 2, type 1 (info), length 11, "namespaces".
      test:
        - CMD
        - bash
        - -c
        - >-
          exec 3<>/dev/tcp/127.0.0.1/3000 &&
          printf '\2\1\0\0\0\0\0\13namespaces\n' >&3 && head -c 30 <&3 | grep -aq utxo-store
      interval: 10s
      timeout: 30s
      start_period: 1h

{{/aerospike}}
{{#kafka}}
  # carries messages between the services
  {{prefix}}kafka:
    image: redpandadata/redpanda:v25.2.1
    command: >-
      redpanda start --overprovisioned --smp 1 --memory 1G --node-id 0
      --kafka-addr PLAINTEXT://0.0.0.0:9092 --advertise-kafka-addr PLAINTEXT://kafka:9092
    volumes: ['{{prefix}}kafka:/var/lib/redpanda/data']
    restart: unless-stopped
    healthcheck: { test: "rpk cluster health | grep 'Healthy:.*true'", interval: 10s, timeout: 30s, start_period: 5m }
{{#meets_others}}
    networks: { {{node}}: { aliases: [kafka] } }
{{/meets_others}}

{{/kafka}}
{{/nodes}}
volumes:
{{#volumes}}
  {{.}}: {}
{{/volumes}}
{{#has_secrets}}

secrets:
{{#nodes}}
{{#postgres}}
  {{prefix}}postgres: { file: ./{{folder}}postgres_password }
{{/postgres}}
{{/nodes}}
{{/has_secrets}}
{{#has_networks}}

networks:
{{#nodes}}
  {{node}}: {}
{{/nodes}}
{{/has_networks}}
