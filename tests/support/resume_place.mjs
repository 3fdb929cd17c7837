// Runs the tests of the resume rules in the place that RUNBOOK_TEST_RESUME names. Without it, they use SQLite and one directory.
//
//   postgres     The store is PostgreSQL.
//   checkout     Also, the first session runs in another checkout, whose commits the project then pulls.
//   nomad        Each session is a Nomad job with a new directory. Needs tests/real/nomad/cluster.sh, as do the next two.
//   to_nomad     The first session is local, and the others are Nomad jobs.
//   from_nomad   The first session is a Nomad job, and the others are local.
import assert from 'node:assert/strict';
import { after, test as nodeTest } from 'node:test';

import { STATE_KEY, startPostgres } from './postgres.mjs';
import { Project, runbook } from './project.mjs';

export const PLACE = process.env.RUNBOOK_TEST_RESUME;

export const SAME_DIRECTORY = ['postgres'];
export const CHECKOUTS = [...SAME_DIRECTORY, 'checkout'];
export const EVERYWHERE = [...CHECKOUTS, 'nomad', 'to_nomad', 'from_nomad'];
assert.ok(PLACE === undefined || EVERYWHERE.includes(PLACE), `RUNBOOK_TEST_RESUME must be one of: ${EVERYWHERE}`);

/** Declares a test that runs on SQLite, and in these places. */
export function testIn(places, name, body) {
  if (PLACE === undefined || places.includes(PLACE)) nodeTest(name, body);
}

/** Declares a test that runs only on SQLite. */
export function test(name, body) {
  testIn([], name, body);
}

const nomad = PLACE?.endsWith('nomad') ? await import('../engine/cluster/nomad.mjs') : undefined;
const database = PLACE && await startPostgres({ after }, { listen: nomad?.HOST, roles: ['alice', 'job'] });

const ON_PROD = 'case $* in *--on\\ prod*) ;; *) set -- "$@" --on prod ;; esac';

// These scripts add the flag that an edit needs in each place. A printed command names its run, and is left as it is.
const LAUNCHERS = {
  postgres: () => '',
  checkout: (first) => `if [ "$1" = run ] && [ ! -e '${first}' ]; then
      cp -a . '${first}'
      (cd '${first}' && exec '${runbook}' "$@")
      code=$?
      while test -s '${first}'/.runbook/runs/*/children.lock; do sleep 0.02; done
      git pull -q --ff-only --tags '${first}' && exit $code
      exit 99
    fi
    case "$1 \${2:--}" in 'resume -'* | 'resume @last' | run\\ *)
      [ "$(git rev-parse HEAD)" = "$(git -C '${first}' rev-parse HEAD)" ] && git diff --quiet HEAD || set -- "$@" --accept-changes
    esac`,
  nomad: () => `case "$1 \${2:--}" in
      run\\ *) ${ON_PROD} ;;
      'resume -'* | 'resume @last') set -- "$@" --update ;;
    esac`,
  to_nomad: () => `case "$1 \${2:--}" in 'resume -'* | 'resume @last') set -- "$@" --on prod --update --accept-changes ;; esac`,
  from_nomad: () => `case "$1 \${2:--}" in
      run\\ *) ${ON_PROD} ;;
      'resume -'* | 'resume @last') set -- "$@" --here --accept-changes ;;
    esac`,
};

/**
 * Returns a subclass of a Project class that runs in the selected place. `systemFiles` are the files that stand for the deployed
 * system. Recipes get their absolute paths, so that all sessions share them with the test.
 */
export function inPlace(Base, systemFiles) {
  if (PLACE === undefined) return Base;
  const systemFile = new RegExp(`(?<![\\w/.])(${systemFiles.join('|')})\\b`, 'g');
  return class extends Base {
    #launcher;

    constructor(t, env) {
      super(t, env);
      const machine = new Project(t);
      machine.write('git/ignore', ['bin', ...systemFiles].join('\n'));
      machine.install('runbook', `[ -e .git ] || { git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm start; } || exit 99
        ${LAUNCHERS[PLACE](machine.path('first'))}
        exec '${runbook}' "$@"`);
      this.#launcher = machine.path('bin/runbook');
      Object.assign(this.env, nomad && { ...nomad.OPERATOR, NOMAD_NAMESPACE: 'ops' }, {
        PATH: `${machine.path('bin')}:${this.env.PATH}`, XDG_CONFIG_HOME: machine.root,
        RUNBOOK_STATE: database.url(), RUNBOOK_PROJECT: this.id, RUNBOOK_STATE_KEY: STATE_KEY,
      });
      if (nomad) this.write('runbook.yaml', 'version: 1');
    }

    write(name, content, mode) {
      if (nomad && name === 'runbook.yaml') {
        const prod = {
          nomad: { namespace: 'ops', driver: 'raw_exec' }, state: database.url('job'),
          secrets: { RUNBOOK_STATE_KEY: 'runbook/state_key' }, env: { NOMAD_ADDR: nomad.OPERATOR.NOMAD_ADDR },
        };
        super.write(name, `${content}\nclusters: ${JSON.stringify({ prod })}\n`, mode);
      } else {
        super.write(name, name.endsWith('.lua') ? content.replace(systemFile, `${this.root}/$1`) : content, mode);
      }
    }

    runbook(...args) {
      return this.start(this.#launcher, ...args).ended;
    }
  };
}
