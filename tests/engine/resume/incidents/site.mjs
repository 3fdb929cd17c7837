// A Git checkout, and the files in servers/ that stand for the systems which its recipe changes.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { constants } from 'node:os';

import { Project, runbook } from '../../../support/project.mjs';
import { inPlace } from '../../../support/resume_place.mjs';

// The client of a hosting platform. In the checkout, it reads only the file that `upload` names.
const CLIENT = `
[ ! -e "servers/down-$1" ] || { echo "$1: service unavailable" >&2; exit 1; }
[ ! -e servers/token ] || [ "$TOKEN" = "$(cat servers/token)" ] || { echo 'invalid token' >&2; exit 1; }
if [ -e "servers/signal-$1" ]; then
  signal=$(cat "servers/signal-$1")
  rm "servers/signal-$1"
  kill "-$signal" "$(cat ~/pid)"
  [ "$signal" != KILL ] || exit 1
fi
case $1 in
  upload) cp "$2" servers/uploaded ;;
  release) cp servers/uploaded servers/live ;;
  backup) cp servers/db servers/backup ;;
  migrate) echo migrated >>servers/db; echo migrate >>servers/once ;;
  migrate-if-needed) grep -q migrated servers/db || echo migrated >>servers/db ;;
  once) echo "$2" >>servers/once ;;
  set) echo "$3" >"servers/$2" ;;
  health) ;;
  *) echo "unknown command: $1" >&2; exit 2 ;;
esac`;

// The shell functions of the incidents.
const FUNCTIONS = `
put() { case $1 in */*) mkdir -p "\${1%/*}" ;; esac; echo "$2" >"$1"; }
has() { grep -qs "$1" "$2"; }
commit() { git add -A; git commit -qm change; }
share() { git clone -q . ~/origin; git remote add origin ~/origin; git fetch -q; git branch -qu origin/main; }
colleague() (cd ~/origin; "$@"; commit)
pull() { colleague "$@"; git pull -q; }
new_checkout() { mv ~/app ~/old; git clone -q ~/origin ~/other; mv ~/old/.runbook ~/other; }
[ -d ~/app ] && cd ~/app || cd ~/other`;

const GIT_CONFIG = `[user]
name = Operator
email = operator@example.com
[maintenance]
auto = false
`;

export class Site extends inPlace(Project, ['servers']) {
  /** All commands that the operator has typed, with their output. */
  transcript = '';

  constructor(t, files, env) {
    super(t, env);
    this.install('srv', this.#absolute(CLIENT));
    symlinkSync(runbook, this.path('bin/runbook'));
    this.write('.gitconfig', GIT_CONFIG);
    mkdirSync(this.path('servers'));
    this.write('servers/db', 'rows\n');
    const usual = { '.gitignore': 'bin\ndist\n.env', 'README.md': '# App' };
    for (const [name, text] of Object.entries({ ...usual, ...files })) this.write(`app/${name}`, `${this.#absolute(text)}\n`);
  }

  #absolute(text) {
    return text.replaceAll('servers/', this.path('servers/'));
  }

  async #shell(script) {
    const { code, signal, output } = await this.start('sh', '-c', `${FUNCTIONS}\n${this.#absolute(script)}`).ended;
    return { code: code ?? 128 + constants.signals[signal], output };
  }

  /** Runs a script in the checkout. It must succeed. */
  async prepare(script) {
    const { code, output } = await this.#shell(`set -e; ${script}`);
    assert.equal(code, 0, `the set-up failed: ${script}\n${output}${this.transcript}`);
  }

  async holds(condition) {
    return (await this.#shell(condition)).code === 0;
  }

  /** Runs a command of the operator, and returns its exit code and output. */
  async type(command) {
    const screen = await this.#shell(command);
    this.transcript += `\n$ ${command}\n${screen.output}[exit code ${screen.code}]`;
    return screen;
  }
}
