#!/bin/sh
# Records tests/modules/terraform/recorded anew: what the real terraform says, of states here and in a server of its own.
# By hand, where a newer one is tried: unshare -rn sh tests/modules/terraform/record.sh
set -eu
here=$(CDPATH='' cd -- "$(dirname "$0")" && pwd)
tests=$(CDPATH='' cd -- "$here/../.." && pwd)
ip link set lo up
folder=$(mktemp -d)
export PATH="${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}/bin:$PATH" CHECKPOINT_DISABLE=1 TF_IN_AUTOMATION=1 TF_CLI_CONFIG_FILE=/dev/null
cd "$folder"
python3 - "$folder" 2>/dev/null <<'END' &
import http.server, os, sys
os.chdir(sys.argv[1])
kept = {'state': b'', 'lock': b''}
class State(http.server.BaseHTTPRequestHandler):
    def answer(self):
        body = self.rfile.read(int(self.headers.get('Content-Length') or 0))
        method = self.command
        status, text = 200, b''
        if os.path.exists('no-login'): status = 401
        elif method == 'POST' and os.path.exists('no-store'): status = 500
        elif method == 'GET': status, text = (200, kept['state']) if kept['state'] else (404, b'')
        elif method == 'POST': kept['state'] = body
        elif method == 'LOCK' and kept['lock']: status, text = 423, kept['lock']
        elif method == 'LOCK': kept['lock'] = body
        elif method == 'UNLOCK': kept['lock'] = b''
        self.send_response(status)
        self.send_header('Content-Length', str(len(text)))
        self.end_headers()
        self.wfile.write(text)
    do_GET = do_POST = do_LOCK = do_UNLOCK = answer
http.server.ThreadingHTTPServer(('127.0.0.1', 8099), State).serve_forever()
END
server=$!
trap 'kill $server; rm -rf "$folder"' EXIT
until curl -s -o /dev/null http://127.0.0.1:8099/state; do sleep 0.1; done

keep() { name=$1; shift; sh "$tests/fakes/tool/record.sh" "$here/recorded" "$name" terraform "$@" </dev/null; rm "$here/recorded/$name.argv"; }
begin() { mkdir "$folder/$1"; cd "$folder/$1"; cat >main.tf; }
quiet() { terraform "$@" >/dev/null 2>&1 </dev/null; }

begin local <<'END'
variable "size" { default = 1 }
resource "terraform_data" "web" {
  count = var.size
  input = "web ${count.index}"
}
resource "terraform_data" "db" {
  triggers_replace = var.size
  provisioner "local-exec" { command = "test -e ../mended" }
}
END
quiet init -input=false
quiet plan -input=false -out=first
keep show-first show -json first
keep apply-fails apply -input=false -no-color first
keep stale apply -input=false -no-color first
quiet plan -input=false -out=rest
keep show-rest show -json rest
touch ../mended
keep apply-rest apply -input=false -no-color rest
quiet plan -input=false -var size=2 -out=more
keep show-more show -json more
keep state-list state list
keep workspaces workspace list
printf 'variable "must" {}\n' >more.tf
keep no-value plan -input=false -no-color
printf 'resource "terraform_data" "x" { input = var.nope }\n' >more.tf
keep no-variable plan -input=false -no-color
printf 'resource "terraform_data" {\n' >more.tf
keep no-brace plan -input=false -no-color
printf 'resource "local_file" "x" { filename = "x" }\n' >more.tf
keep no-provider init -input=false -no-color
rm more.tf

begin slow <<'END'
resource "terraform_data" "web" {
  provisioner "local-exec" { command = "touch ../begun; until [ -e ../go ]; do sleep 0.05; done" }
}
END
quiet init -input=false
quiet apply -input=false -auto-approve &
apply=$!
until [ -e ../begun ]; do sleep 0.05; done
keep locked plan -input=false -no-color -lock-timeout=0s
keep locked-in-frame state rm -dry-run -lock-timeout=0s terraform_data.nothing
touch ../go
wait $apply

begin remote <<'END'
terraform {
  backend "http" {
    address = "http://127.0.0.1:8099/state"
    lock_address = "http://127.0.0.1:8099/state"
    unlock_address = "http://127.0.0.1:8099/state"
    retry_max = 0
  }
}
resource "terraform_data" "web" {}
END
quiet init -input=false
quiet plan -input=false -out=first
touch ../no-store
keep unsaved apply -input=false -no-color first
rm ../no-store errored.tfstate
keep no-workspaces workspace list
touch ../no-login
keep no-login plan -input=false -no-color
keep no-login-state state pull
rm ../no-login
curl -s -X LOCK -d '{"ID":"1f0c8e2a-0000-4000-8000-000000000000","Who":"ada@web1"}' http://127.0.0.1:8099/state
keep locked-by-nobody plan -input=false -no-color -lock-timeout=0s
curl -s -X UNLOCK http://127.0.0.1:8099/state
sed -i 's,8099/state,8099/other,' main.tf
keep other-backend init -input=false -no-color
keep other-backend-plan plan -input=false -no-color
kill $server
sed -i 's,8099/other,8099/state,' main.tf
keep no-answer plan -input=false -no-color
server=
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/empty"
cd "$folder/empty"
keep no-files plan -input=false -no-color
