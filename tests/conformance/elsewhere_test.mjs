// In another working directory, "not done" counts only if the probe's evidence is remote.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project, runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';
import { fundAccount, start as startAnvil } from './systems/eth.mjs';
import { effect, hold, trapRequest } from '../support/traps.mjs';

const EXIT_UNKNOWN = 11;
const CONCURRENT = { concurrency: 4 };

/** The first time, records a side effect outside the checkout and kills runbook. Later it also creates `made`. */
const SCRIPT = `echo once >> "$HOME/ledger"
if [ ! -e "$HOME/killed" ]; then touch "$HOME/killed"; kill -9 "$(cat "$HOME/pid")"; exit 1; fi
touch made`;
const CREATES = `process.run { 'effect', creates = 'made' }`;

/** A project with the checkout a/. `state` is the command-line option for a shared state directory, or empty. */
class Checkouts extends Project {
  constructor(t, recipe, state = '--state "$HOME/state"') {
    super(t);
    this.state = state;
    this.install('effect', SCRIPT);
    this.write('a/.git/HEAD', '');
    this.write('a/recipe.lua', `local process = require 'process'\n${recipe}\n`);
  }

  startIn(directory, command) {
    return this.start('sh', '-c', `cd ${directory} && echo $$ > "$HOME/pid" && exec '${runbook}' ${command} ${this.state}`);
  }

  async expect(code, directory, command = 'resume @last --no-input') {
    const ended = await this.startIn(directory, command).ended;
    assert.equal(ended.code, code, ended.output);
    return ended.output.replace(/\s+/g, ' ');
  }

  interrupt() {
    return this.expect(null, 'a', 'run recipe.lua --no-input');
  }

  async interruptWhenHeld() {
    const session = this.startIn('a', 'run recipe.lua --no-input');
    await waitUntil(() => this.exists('held'), { process: session });
    session.child.kill('SIGKILL');
    this.write('release', '');
    await session.ended;
  }

  /** Creates b/, and hides a/: with --state, a run resumes in its own directory as long as that exists. */
  clone() {
    return this.sh('cp -a a b; rm -rf b/.runbook; mv a hidden');
  }

  effects() {
    return this.lines('ledger').length;
  }
}

function step(options, body) {
  return `step('act', { ${options} }, function() ${body} end)`;
}

test('an interrupted `creates` command', CONCURRENT, async (t) => {
  const cases = {
    'is not repeated in a fresh checkout, until the operator says so': async (own) => {
      const project = new Checkouts(own, step('', CREATES));
      await project.interrupt();
      await project.clone();
      assert.ok((await project.expect(EXIT_UNKNOWN, 'b')).includes(`:${project.path('a')})`));
      await project.expect(EXIT_UNKNOWN, 'b');
      assert.equal(project.effects(), 1);
      await project.expect(0, 'b', 'mark @last act not-done --reason checked');
      await project.expect(0, 'b');
      assert.ok(project.exists('b/made'));
    },
    'is repeated back in its own directory': async (own) => {
      const project = new Checkouts(own, step('', CREATES));
      await project.interrupt();
      await project.clone();
      await project.expect(EXIT_UNKNOWN, 'b');
      await project.sh('mv hidden a');
      await project.expect(0, 'a');
    },
    'is repeated after mv, but not after cp -a': async (own) => {
      const project = new Checkouts(own, step('', CREATES), '');
      await project.interrupt();
      await project.sh('cp -a a copy; mv a moved');
      await project.expect(EXIT_UNKNOWN, 'copy');
      assert.equal(project.effects(), 1);
      await project.expect(0, 'moved');
      assert.equal(project.effects(), 2);
    },
    'is not repeated after .runbook was restored from a cache': async (own) => {
      const project = new Checkouts(own, step('', CREATES), '');
      await project.interrupt();
      await project.sh('cp -a a/.runbook cache; rm -r a/.runbook; cp -a cache a/.runbook');
      await project.expect(EXIT_UNKNOWN, 'a');
    },
    'is not repeated after git clean': async (own) => {
      const project = new Checkouts(own, step('', CREATES));
      await project.interrupt();
      await project.sh('rm -r a/.runbook');
      assert.match(await project.expect(EXIT_UNKNOWN, 'a'), /since replaced or cleaned/);
    },
    'is repeated by on_unknown, with a notice': async (own) => {
      const project = new Checkouts(own, step(`on_unknown = 'rerun'`, CREATES));
      await project.interrupt();
      await project.clone();
      assert.match(await project.expect(0, 'b'), /on_unknown repeats process.run, which may have taken effect in/);
    },
    'does not prevent a cancel elsewhere': async (own) => {
      const project = new Checkouts(own, step('', CREATES));
      await project.interrupt();
      await project.clone();
      assert.match(await project.expect(0, 'b', 'cancel @last'), /another working directory/);
    },
  };
  await Promise.all(Object.entries(cases).map(([name, check]) => t.test(name, check)));
});

test('a probe in Lua settles a call elsewhere only if it is declared remote', CONCURRENT, async (t) => {
  const library = (comment, outcome) => `--- @class tool
local M = { probe = {} }
--- Acts.
--- Effect: once
function M.act() require('process').run { 'effect', as = 'tool.act' } end
${comment}
function M.probe.act() return ${outcome} end
return M`;
  const probed = (more) => step(`probe = function() return outcome.not_done() end, ${more}`, `process.run { 'effect' }`);
  const byModule = `local tool = require 'tool'\n${step('', 'tool.act()')}`;
  const cases = [
    ['a step', EXIT_UNKNOWN, probed('')],
    ['a step, remote', 0, probed(`evidence = 'remote'`)],
    ['a module', EXIT_UNKNOWN, byModule, library('', 'outcome.not_done()')],
    ['a module, remote', 0, byModule, library('--- Evidence: remote', 'outcome.not_done()')],
    ['an outcome, local', EXIT_UNKNOWN, byModule, library('--- Evidence: remote', `outcome.not_done { evidence = 'local' }`)],
  ];
  await Promise.all(cases.map(([name, code, recipe, tool]) => t.test(name, async (own) => {
    const project = new Checkouts(own, recipe);
    if (tool) project.write('a/lib/tool.lua', tool);
    await project.interrupt();
    await project.clone();
    await project.expect(code, 'b');
    assert.equal(project.effects(), code === 0 ? 2 : 1);
  })));
});

test('the clean index of a fresh clone does not prove that git.commit is done', async (t) => {
  const project = new Checkouts(t, `local git = require 'git'\n${step('', `git.commit 'release'`)}`);
  project.write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.org\n');
  await project.sh(`cd a; rm -r .git; git init -q; echo old > file; git add .; git commit -qm first; git clone -q . ../b
    echo new > file; ln -s ../../../bin/effect .git/hooks/pre-commit`);
  await project.interrupt();
  await project.sh('rm -rf a');
  assert.match(await project.expect(12, 'b'), /RB1225.*staged changes of file/);
  await project.expect(EXIT_UNKNOWN, 'b', 'resume @last --no-input --accept-files');
});

test('a payment settles by itself in a fresh checkout, also under a local step probe', async (t) => {
  const project = new Checkouts(t, '');
  const { url } = await startAnvil(project);
  const nonce = await fundAccount(project, url);
  await project.sh('rm -r .runbook'); // it would make the parent of both checkouts the project root
  project.write('a/recipe.lua', `local chain = require('eth').chain {
      url = '${await trapRequest(project, url, /eth_sendRawTransaction/)}', key = secret('key', { env = 'KEY' }) }
    ${step('probe = function() return outcome.not_done() end', `chain:transfer { to = '0x${'11'.repeat(20)}', value = 1 }`)}`);
  await project.interruptWhenHeld();
  await project.clone();
  await project.expect(0, 'b');
  assert.equal(await nonce(), 1);
});

async function settlesOverSsh(t) {
  for (const hasBegun of [true, false]) {
    const project = new Checkouts(t, '');
    await project.serveReal('ssh_server.sh');
    project.env.XDG_RUNTIME_DIR = project.root;
    project.defer(() => project.sh('for socket in $(find . -type s); do ssh -F config -S $socket -O exit server || :; done'));
    project.write('a/recipe.lua', `local host = require('ssh').host { 'server', config = '${project.path('config')}' }
      ${step('', `host:run { 'sh', '-c', [=[${effect(project.root)}]=], env = { A = 'b' } }`)}`);
    if (!hasBegun) {
      // With `env` the command has a client of its own, which is held instead.
      project.install('ssh', `case "$*" in *ledger*) [ -e ${project.path('held')} ] || { ${hold(project.root)}; exit 255; } ;; esac
        exec '${await project.sh('command -v ssh')}' "$@"`);
    }
    await project.interruptWhenHeld();
    assert.equal(project.effects(), hasBegun ? 1 : 0);
    await project.clone();
    await project.expect(0, 'b');
    assert.equal(project.effects(), 1);
  }
}

// This case needs sshd, so it belongs to the integration tests.
if (process.env.CONFORMANCE?.split(' ').includes('ssh')) {
  test('an ssh command settles by itself in a fresh checkout, done or not begun', settlesOverSsh);
}
