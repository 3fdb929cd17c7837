// A project whose finished steps have each copied one kind of input, and the places in which its run can continue.
import assert from 'node:assert/strict';

import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';
import { cache, Project, runbook, top } from '../../support/project.mjs';
import { COMMIT } from './inputs/checkout.mjs';

const RECIPE = `local fs, sh = require 'fs', require('process').sh
local OUT = env 'OUT'
local VERSION = 'old'
step('command', function() sh { 'cp app.conf "$OUT/command"', idempotent = true } end)
step('file', function() fs.copy('values.yaml', OUT .. '/file') end)
step('directory', function() fs.copy('site', OUT .. '/directory') end)
step('constant', function() fs.write(OUT .. '/constant', VERSION) end)
step('check', function() sh { 'test -e "$OUT/ready"', reads = true } end)
`;
const FILES = { 'r.lua': RECIPE, 'app.conf': 'old', 'values.yaml': 'old', 'site/page': 'old', '.gitignore': '*.tmp\ntmux*\n' };

/** `project` is the checkout in which commands are typed. `system` has the results, and the programs on PATH. */
export class Deployment {
  constructor(t) {
    this.t = t;
    this.system = new Project(t);
    this.project = new Project(t, { OUT: this.system.root, PATH: this.system.env.PATH });
    this.launchWith(`exec '${runbook}' "$@"`);
    for (const [name, content] of Object.entries(FILES)) this.project.write(name, content);
  }

  /** Sets the script that the command `runbook` executes. */
  launchWith(script) {
    this.system.install('runbook', script);
  }

  /** Commits the project, and runs it until its last step fails. That step would now succeed. */
  async fail(flags = '') {
    await this.project.sh(`git init -q; git add -A; ${COMMIT}`);
    assert.match(await this.exits(1, `runbook run r.lua ${flags}`), /RB0612/);
    this.system.write('ready', '');
  }

  type(line) {
    return this.project.start('sh', '-c', line).ended;
  }

  async exits(expected, line) {
    const { code, output } = await this.type(line);
    assert.equal(code, expected, `${line}\n${output}`);
    return output;
  }

  /** Continues in a new clone, which gets a copy of the local store. */
  async clone(options = '') {
    const { root, env } = this.project;
    this.project = new Project(this.t);
    this.project.env = env;
    await this.project.sh(`git clone -q ${options} 'file://${root}' .; [ -n "\${RUNBOOK_STATE:-}" ] || cp -a '${root}/.runbook' .`);
  }

  /** Returns the steps whose result is the corrected content. */
  corrected() {
    const results = { command: 'command', file: 'file', directory: 'directory/page', constant: 'constant' };
    return Object.keys(results).filter((step) => this.system.read(results[step]) === 'new');
  }

  /** Returns the run's lasting warnings. */
  async warnings() {
    return JSON.parse((await this.type('runbook status @last -o json')).stdout).warnings ?? [];
  }
}

/** Returns the printed command that runs the undecided steps again, or that accepts this checkout. */
export function printedAnswer(output) {
  return /runbook resume .*--(ANSWER|rerun|from|accept-changes)( ?[\w-]+)*/.exec(output)?.[0].replaceAll('--ANSWER', '--rerun');
}

/**
 * Builds the project's Dockerfile around the tested program. Returns a function that moves a Deployment into containers,
 * which get the named secrets from the environment.
 */
export async function startContainers(t) {
  const daemon = new Project(t, { RUNBOOK_REAL_CACHE: cache, STORAGE_DRIVER: 'overlay2' });
  await daemon.serveReal('docker_daemon.sh');
  const docker = `'${cache}/bin/docker' --host 'unix://${daemon.path('socket')}'`;
  const context = new Project(t);
  context.write('deb/DEBIAN/control', 'Package: runbook\nVersion: 1\nArchitecture: all\nMaintainer: tests\nDescription: runbook\n');
  await context.sh(`mkdir -p deb/usr/bin; strip -o deb/usr/bin/runbook '${runbook}'; chmod -R 755 deb
    dpkg-deb -Znone --build deb runbook_1.deb; rm -r deb; cp '${top}/engine/packages/Dockerfile' .
    ${docker} import --change 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' '${cache}/debian/image.tar' debian:12
    ${docker} build --network none -t runbook .`);
  return (deployment, secrets = []) => {
    const variables = ['OUT', ...secrets].map((name) => `-e ${name}`).join(' ');
    // As on a workstation, the container's root does not own the project.
    deployment.launchWith(`chown nobody . .git; trap 'chown root . .git' EXIT
      ${docker} run --rm --network none ${variables} -v "$OUT:$OUT" -v "$PWD:/work" runbook "$@"`);
  };
}

/** Returns a function that gives a Deployment a shared store, and the Nomad test cluster as `prod`. Jobs get the named secrets from runbook/test. */
export async function startNomad(t) {
  const { HOST, OPERATOR } = await import('../cluster/nomad.mjs');
  const database = await startPostgres(t, { listen: HOST, roles: ['alice', 'job'] });
  return ({ project, system }, secrets = []) => {
    const prod = {
      nomad: { namespace: 'ops', driver: 'raw_exec' }, state: database.url('job'), exclude: ['excluded'],
      secrets: { RUNBOOK_STATE_KEY: 'runbook/state_key', ...Object.fromEntries(secrets.map((name) => [name, `runbook/test/${name}`])) },
      env: { OUT: system.root, NOMAD_ADDR: OPERATOR.NOMAD_ADDR },
    };
    project.write('runbook.yaml', JSON.stringify({ version: 1, clusters: { prod } }));
    Object.assign(project.env, OPERATOR, {
      NOMAD_NAMESPACE: 'ops', RUNBOOK_STATE: database.url(), RUNBOOK_PROJECT: project.id, RUNBOOK_STATE_KEY: STATE_KEY,
    });
  };
}
