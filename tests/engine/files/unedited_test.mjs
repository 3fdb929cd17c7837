// A failure that no edit follows leads to no question and no stop, wherever the run continues.
// RUNBOOK_TEST_PLACES=docker or nomad selects the places that need that server.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { Deployment, startContainers, startNomad } from './places.mjs';

// The finished steps have used everything that a stop watches: files, values, helpers, the commit, an approval and a secret.
const recipe = (mayChange) => `local p = recipe { params = {
  token = param.secret { env = 'TOKEN', may_change = ${mayChange} },
  values = param.path { default = 'values.yaml' },
} }
local fs, sh, names = require 'fs', require('process').sh, require 'names'
local OUT, HOSTS = env 'OUT', { 'a', 'b' }
local function effect(name) sh { 'echo "$NAME" >>"$OUT/effects"; test -n "$KEY"', env = { NAME = name, KEY = p.token } } end
local function check(name) sh { 'test -e "$OUT/' .. name .. '"', reads = true } end
local commit = step('commit', function() return sh { 'git rev-parse HEAD 2>/dev/null || echo none', reads = true }.text end)
step('build', function() sh { 'cp app.conf "$OUT/command"', idempotent = true } fs.write(OUT .. '/commit', commit) end)
gate 'review'
step('upload', function() fs.copy(p.values, OUT .. '/file') fs.copy('site', OUT .. '/directory') end)
step('log in', function() sh { 'echo "$KEY" >"$OUT/login"', env = { KEY = p.token }, idempotent = true } end)
each('deploy', HOSTS, function(host) effect(names.of(host)) end)
step('verify', function() check 'ready' end)
step('announce', { undo = function() effect 'retracted' end }, function() effect 'announced' end)
step('close', function() check 'closed' effect 'closed' end)
`;

const UNSHARE = 'unshare --map-root-user --uts';
const canIsolate = spawnSync('sh', ['-c', `${UNSHARE} true`]).status === 0;
const NEW_HOST = `exec ${UNSHARE} sh -ec 'hostname c$$; exec "$@"' sh '${runbook}' "$@"`;

const SERVER = process.env.RUNBOOK_TEST_PLACES;
const PLACES = {
  'the same checkout': {},
  'the same checkout, at a terminal': { isTerminal: true },
  'another checkout, at a terminal': { isTerminal: true, isCloned: true },
  'a new CI checkout': { env: { CI: 'true' }, isCloned: true },
  'a new shallow CI checkout': { env: { CI: 'true' }, isCloned: true, clone: '--depth 1' },
  'a new host name': { env: { CI: 'true' }, launch: NEW_HOST },
  'a new CI checkout with a new host name': { env: { CI: 'true' }, isCloned: true, launch: NEW_HOST },
  'a new container': { server: 'docker' },
  'a Nomad job': { server: 'nomad', run: '--on prod' },
  'a Nomad job with --update': { server: 'nomad', run: '--on prod', resume: '--update' },
  'a Nomad job after a local session': { server: 'nomad', resume: '--on prod' },
  'a checkout after a Nomad job': { server: 'nomad', run: '--on prod', resume: '--here' },
};

class Release extends Deployment {
  #tokens = 0;

  constructor(t, place, moveToServer) {
    super(t);
    this.place = place;
    Object.assign(this.project.env, place.env);
    if (place.launch) this.launchWith(place.launch);
    moveToServer?.(this, ['TOKEN']);
  }

  async rotateToken() {
    this.project.env.TOKEN = `token-number-${++this.#tokens}`;
    if (this.place.server !== 'nomad') return;
    const { putVariable } = await import('../cluster/nomad.mjs');
    await putVariable('runbook/test', { TOKEN: this.project.env.TOKEN });
  }

  async start({ mayChange }) {
    this.project.write('r.lua', recipe(mayChange));
    this.project.write('lib/names.lua', "return { of = function(host) return 'web-' .. host end }");
    await this.rotateToken();
    await this.fail(`--approve review ${this.place.run ?? ''}`);
  }

  /** Resumes in a new place, with a new token. Returns the output. */
  async resume(code) {
    const { isCloned, clone, isTerminal, resume = '' } = this.place;
    if (isCloned) await this.clone(clone);
    await this.rotateToken();
    if (!isTerminal) return this.exits(code, `runbook resume @last ${resume}`);
    const terminal = new TerminalRun(this.project, ['resume', '@last']);
    await terminal.shows(/your choice|\[y\/N\]|^exit \d+\./m);
    assert.match(terminal.screen, new RegExp(`^exit ${code}\\.`, 'm'));
    return terminal.screen;
  }
}

test('a failure without an edit', async (t) => {
  const moveToServer = await { docker: startContainers, nomad: startNomad }[SERVER]?.(t);
  const places = Object.entries(PLACES).filter(([, { server }]) => server === SERVER);
  assert.notEqual(places.length, 0);
  for (const [where, place] of places) {
    const skip = place.launch && !canIsolate && 'needs user namespaces';

    await t.test(`continues in ${where}`, { skip }, async (inner) => {
      const release = new Release(inner, place, moveToServer);
      await release.start({ mayChange: true });
      const failure = await release.resume(1);
      assert.deepEqual([...new Set(failure.match(/RB\d+/g))], ['RB0612'], failure);
      assert.match(/Next:[^]*?(runbook .*)/.exec(failure)[1], /^runbook resume \S+( --here)?$/, failure);
      release.system.write('closed', '');
      assert.doesNotMatch(await release.resume(0), /RB\d|warning|--rerun|--from/);
      assert.deepEqual(release.system.lines('effects'), ['web-a', 'web-b', 'announced', 'closed']);
      assert.deepEqual(await release.warnings(), []);
    });

    if (place.isTerminal) continue;
    await t.test(`stops in ${where} if the rotated token lacks may_change`, { skip }, async (inner) => {
      const release = new Release(inner, place, moveToServer);
      await release.start({ mayChange: false });
      assert.match(await release.resume(12), /--may-change token/);
      assert.deepEqual(release.system.lines('effects'), ['web-a', 'web-b']);
    });
  }
});
