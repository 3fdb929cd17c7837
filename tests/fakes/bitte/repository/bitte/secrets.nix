# The program generate-secrets, with the faults of the real one: its lock holds nobody back; the consul key is made each time,
# so that a clients file that is made later has another one; the CA depends on a file that git does not keep.
{ lib, pkgs, cluster }:
let
  names = [{ O = "Bitte"; C = "JP"; L = "Tokyo"; }];
  key = { algo = "ecdsa"; size = 256; };
  authority = pkgs.writeJson "ca.json" { hosts = [ "consul" ]; inherit names key; };
  profiles = pkgs.writeJson "ca-config.json" {
    signing = {
      default.expiry = "43800h";
      profiles.core = {
        usages = [ "signing" "key encipherment" "server auth" "client auth" "cert sign" "crl sign" ];
        expiry = "43800h";
      };
    };
  };
  request = pkgs.writeJson "core.json" {
    CN = cluster.domain;
    inherit names key;
    hosts = [
      "consul.service.consul"
      "vault.service.consul"
      "nomad.service.consul"
      "server.${cluster.region}.consul"
      "vault.${cluster.domain}"
      "consul.${cluster.domain}"
      "nomad.${cluster.domain}"
      "monitoring.${cluster.domain}"
      "127.0.0.1"
    ] ++ lib.mapAttrsToList (_: instance: instance.privateIP) cluster.instances;
  };
in pkgs.writeShellScriptBin "generate-secrets" ''
  set -euo pipefail
  mkdir -p secrets encrypted
  exec 100>secrets/generate.lock
  flock -n 100 || (
    echo "secrets/generate.lock exists, not generating secrets!"
    exit
  )
  trap 'rm -f secrets/generate.lock' EXIT

  encrypt() { sops --encrypt --input-type json --output-type json --kms '${cluster.kms}' /dev/stdin; }

  if [ ! -s secrets/ca.pem ]; then
    ca=$(cfssl gencert -initca ${authority})
    cfssljson -bare secrets/ca <<<"$ca"
    encrypt <<<"$ca" >encrypted/ca.json
  fi
  jq --arg ip "$IP" '.hosts += [$ip]' <${request} >cert.config
  if [ ! -s encrypted/cert.json ]; then
    cert=$(cfssl gencert -ca secrets/ca.pem -ca-key secrets/ca-key.pem -config ${profiles} -profile core cert.config)
    cfssljson -bare secrets/cert <<<"$cert"
    cat secrets/ca.pem secrets/cert.pem >secrets/full.pem
    jq --rawfile ca secrets/ca.pem --rawfile full secrets/full.pem '.ca = $ca | .full = $full' <<<"$cert" |
      encrypt >encrypted/cert.json
  fi
  rm -f cert.config

  if [ ! -s encrypted/nix-public-key-file ]; then
    if [ ! -s secrets/nix-secret-key-file ] || [ ! -s secrets/nix-public-key-file ]; then
      nix-store --generate-binary-cache-key "${cluster.name}-0" secrets/nix-secret-key-file secrets/nix-public-key-file
    fi
    cp secrets/nix-public-key-file encrypted/nix-public-key-file
  fi
  if [ ! -s encrypted/nix-cache.json ]; then
    echo generating encrypted/nix-cache.json
    jq -n --rawfile private secrets/nix-secret-key-file --rawfile public secrets/nix-public-key-file \
      '{ $private, $public }' | encrypt >encrypted/nix-cache.json
  fi

  gossip=$(consul keygen)
  if [ ! -s encrypted/consul-core.json ]; then
    echo generating encrypted/consul-core.json
    { echo "$gossip"; cat /proc/sys/kernel/random/uuid; } | jq -nR '{ encrypt: input, acl: { tokens: { master: input } } }' |
      encrypt >encrypted/consul-core.json
  fi
  if [ ! -s encrypted/consul-clients.json ]; then
    echo generating encrypted/consul-clients.json
    jq -R '{ encrypt: . }' <<<"$gossip" | encrypt >encrypted/consul-clients.json
  fi

  if [ ! -s encrypted/nomad.json ]; then
    echo generating encrypted/nomad.json
    # `nomad operator keygen` before 1.4.
    nomad operator gossip keyring generate | jq -R '{ server: { encrypt: . } }' | encrypt >encrypted/nomad.json
  fi
  git add encrypted/
''
