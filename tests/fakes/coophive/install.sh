#!/bin/sh
# Puts the stand-ins of CoopHive's programs into FOLDER, for PATH:  sh tests/fakes/coophive/install.sh FOLDER
# What stands there can be copied anywhere on this machine; `coophive` is told what to do by `coophive.json` beside it.
set -eu
services=$(CDPATH='' cd -- "$(dirname -- "$0")/services" && pwd)
node=$(command -v node)
mkdir -p "$1"
for name in coophive bacalhau eth-faucet saas; do
  # Like a program in Go it trusts what the system trusts.
  cat >"$1/$name" <<END
#!/bin/sh
export NODE_EXTRA_CA_CERTS="\${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}"
[ -e "\$NODE_EXTRA_CA_CERTS" ] || unset NODE_EXTRA_CA_CERTS
exec '$node' '$services/$name.mjs' "\$0" "\$@"
END
  chmod +x "$1/$name"
done
cp "$services/go" "$services/yarn" "$1"
