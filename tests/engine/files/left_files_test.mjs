// A resume in another working directory compares the files that steps have left, and the recipe's sources.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

/** A repository in `origin`, with a first checkout in `a`. Recipes append to the shared file `effects` with `did(text)`. */
async function checkout(t, files) {
  const project = new Project(t);
  project.env.EFFECTS = project.path('effects');
  project.write('origin/.git/HEAD', '');
  project.write('origin/lib/did.lua',
    `return function(text) require('process').run { 'sh', '-c', 'echo "$0" >> "$EFFECTS"', text } end`);
  for (const [name, text] of Object.entries(files)) {
    const prelude = name.endsWith('.lua') ? `local did, fs, process = require 'did', require 'fs', require 'process'\n` : '';
    project.write(`origin/${name}`, prelude + text);
  }
  await project.sh('cp -a origin a');
  project.clone = (from, to) => project.sh(`cp -a origin ${to} && cp -a ${from}/.runbook ${to}/`);
  project.exits = async (code, directory, ...args) => {
    const ran = await project.start('env', '-C', directory, runbook, ...args).ended;
    assert.equal(ran.code, code, `${directory}: ${args.join(' ')}\n${ran.output}`);
    return ran.output;
  };
  return project;
}

const SHIP = `gate 'go'\nstep('ship', function() did('ship ' .. fs.read 'version') end)`;
const RELEASE = {
  version: '1',
  'r.lua': `recipe { params = { tag = param.string { default = 'x' } } }
    step('bump', { undo = function() did 'undo' end }, function() did 'ticket' fs.write('version', '2') end)\n${SHIP}`,
};
const GO = ['resume', '--approve', 'go'];

describe('files', { concurrency: 2 }, () => {
  test('a fresh checkout does not ship a file that a finished step changed elsewhere', async (t) => {
    const p = await checkout(t, RELEASE);
    await p.exits(10, 'a', 'run', 'r.lua');
    for (const directory of ['copied', 'rerun', 'accepted']) await p.clone('a', directory);
    const journal = await p.exits(0, 'copied', 'show', '@last', '-o', 'json');
    const refusal = /RB1225.*\/a that[^]*version is different \(step "bump"\)[^]*Copy the files[^]*once calls.*\n.*--rerun bump[^]*--accept-files/;
    assert.match(await p.exits(12, 'copied', ...GO), refusal);
    assert.match(await p.exits(12, 'copied', ...GO), refusal);
    assert.match(await p.exits(12, 'copied', 'run', 'r.lua', '--continue', '-p', 'tag=y'), /RB1225[^]*new run was not started/);
    assert.match(await p.exits(0, 'copied', ...GO, '--dry-run'), /would stop with RB1225/);
    assert.equal(await p.exits(0, 'copied', 'show', '@last', '-o', 'json'), journal);
    await p.sh('cp a/version copied/');
    await p.exits(0, 'copied', ...GO);
    await p.exits(0, 'rerun', ...GO, '--rerun', 'bump');
    await p.exits(10, 'accepted', 'resume', '--accept-files');
    await p.clone('accepted', 'next');
    await p.exits(0, 'next', ...GO);
    assert.deepEqual(p.lines('effects'), ['ticket', 'ship 2', 'ticket', 'ship 2', 'ship 1']);
  });

  test('a file that a tool has changed since is attributed to that step too, even after a kill', async (t) => {
    const p = await checkout(t, {
      'r.lua': `step('write', function() fs.write('work', 'a') end)
        step('extend', function() require('kubectl').run { 'cp', 'pod:work', 'work', context = 'a', namespace = 'b' } end)
        step('crash', function() process.run { 'sh', '-c', 'test -e ../crashed || { touch ../crashed; kill -9 $PPID; }', idempotent = true } end)`,
    });
    p.install('kubectl', `case "$*" in *version*) echo '{"clientVersion": {"gitVersion": "v1.34.3"}}' ;; *cp*) echo b >>work ;; esac`);
    await p.exits(null, 'a', 'run', 'r.lua');
    await p.clone('a', 'b');
    assert.match(await p.exits(12, 'b', 'resume'), /--rerun write --rerun extend/);
    await p.sh('cp a/work b/');
    await p.exits(0, 'b', 'resume');
  });

  test('with --state, a new checkout at the same path is compared; a renamed directory is not', async (t) => {
    const p = await checkout(t, RELEASE);
    const state = ['--state', p.path('state')];
    await p.exits(10, 'a', 'run', 'r.lua', ...state);
    await p.sh('mv a moved && cp -a origin a');
    assert.match(await p.exits(12, 'a', ...GO, ...state), /RB1225[^]*--state/);
    await p.sh('rm -r a && printf 3 > moved/version');
    await p.exits(0, 'moved', ...GO, ...state);
    assert.deepEqual(p.lines('effects'), ['ticket', 'ship 3']);
  });

  test('an undo is rejected, and a cancel warns without accepting the files', async (t) => {
    const p = await checkout(t, RELEASE);
    await p.exits(10, 'a', 'run', 'r.lua');
    await p.clone('a', 'b');
    assert.doesNotMatch(await p.exits(12, 'b', 'undo', '@last', '--yes'), /--rerun/);
    assert.match(await p.exits(0, 'b', 'cancel', '@last'), /warning: cancelling with files.*version/);
    assert.match(await p.exits(12, 'b', 'undo', '@last', '--yes'), /RB1225.*\/a that/);
    await p.exits(0, 'b', 'undo', '@last', '--yes', '--accept-files');
    assert.deepEqual(p.lines('effects'), ['ticket', 'undo']);
  });

  test('changes by later commands are recorded, also before a kill', async (t) => {
    const p = await checkout(t, {
      old: '',
      'r.lua': `step('write', function() fs.write('version', '1') fs.make_directory 'dist' fs.remove 'old' end)
        step('edit', function() process.sh 'printf 2 > version; echo app > dist/app' end)
        step('crash', function()
          fs.write('scratch', 'written again by the next attempt')
          process.sh { 'test -e "$EFFECTS" || { touch "$EFFECTS"; kill -9 $PPID; }', idempotent = true }
        end)\n${SHIP}`,
    });
    await p.exits(null, 'a', 'run', 'r.lua');
    await p.clone('a', 'b');
    await p.sh('printf 1 > b/version; mkdir b/dist; cp -a a c');
    const refusal = await p.exits(12, 'b', ...GO);
    assert.match(refusal, /dist is different \(steps "write", "edit"\)\n.*old exists here, but not there.*\n.*version is different[^]*killed/);
    assert.doesNotMatch(refusal, /scratch/);
    await p.exits(12, 'b', ...GO, '--rerun', 'write');
    await p.exits(0, 'c', ...GO);
    assert.deepEqual(p.lines('effects'), ['ship 2']);
  });

  test('a record at the end of a session does not make its failure count as handled', async (t) => {
    const p = await checkout(t, {
      'r.lua': `step('write', function() fs.write('version', '1') end)
        if not pcall(step, 'last', function() process.sh { 'printf 3 > version; test -e ready', idempotent = true } end) then
          fail 'not ready'
        end\n${SHIP}`,
    });
    await p.exits(1, 'a', 'run', 'r.lua');
    await p.sh('touch a/ready; cp -a a b');
    await p.exits(0, 'b', ...GO);
    assert.deepEqual(p.lines('effects'), ['ship 3']);
  });

  test('after a rewind, the files of the earlier steps are compared in their latest state', async (t) => {
    const p = await checkout(t, {
      'r.lua': `step('one', function() fs.write('version', '1') end)
        step('two', function() fs.write('version', '2') fs.write('notes', '') end)\n${SHIP}`,
    });
    await p.exits(10, 'a', 'run', 'r.lua');
    await p.exits(0, 'a', 'rewind', '@last', '--to', 'two', '--yes');
    await p.clone('a', 'b');
    assert.match(await p.exits(12, 'b', ...GO), /directory:\n +version is missing \(step "one"\)\nNext/);
    await p.sh('cp a/version b/');
    await p.exits(0, 'b', ...GO);
  });

  test('--rerun does not keep a stale file that would skip its command', async (t) => {
    const p = await checkout(t, {
      'r.lua': `step('build', function() process.sh { 'printf 2 > version', creates = 'version' } end)\n${SHIP}`,
    });
    await p.exits(10, 'a', 'run', 'r.lua');
    await p.clone('a', 'b');
    p.write('b/version', '1');
    assert.match(await p.exits(12, 'b', ...GO, '--rerun', 'build'), /remove version here/);
    await p.sh('rm b/version');
    await p.exits(0, 'b', ...GO, '--rerun', 'build');
    assert.deepEqual(p.lines('effects'), ['ship 2']);
  });

  test('downloads, large files and files with secrets are compared', async (t) => {
    const p = await checkout(t, {
      'r.lua': `local token = secret('token', { env = 'TOKEN' })
        step('get', function()
          require('http').download { env 'URL', path = 'version' }
          fs.write('token', token)
          process.sh { 'truncate -s 1G image', creates = 'image' }
        end)\n${SHIP}`,
    });
    const serve = `require('http').createServer((_, r) => r.end('2')).listen(0, '127.0.0.1', function () { console.log(this.address().port) })`;
    const port = await p.serve([process.execPath, '-e', serve], (server) => parseInt(server.stdout));
    Object.assign(p.env, { TOKEN: 'correct-horse', URL: `http://127.0.0.1:${port}/` });
    assert.match(await p.exits(10, 'a', 'run', 'r.lua', '-o', 'json'), /"key":"token","value":\{"fingerprint":"\w+","type":"file"\}/);
    await p.clone('a', 'b');
    assert.match(await p.exits(12, 'b', ...GO), /image is missing[^]*token is missing[^]*version is missing/);
    await p.sh('cp -a a/image a/token a/version b/');
    await p.exits(0, 'b', ...GO);
  });
});

describe('sources', { concurrency: 2 }, () => {
  const LATE = {
    'the recipe': ['r.lua', `did 'new'`],
    'a library that loads late': ['lib/late.lua', `require('late')()`],
    'a library with a computed name': ['lib/late.lua', `require('la' .. 'te')()`],
    'a called recipe': ['recipes/child.lua', `run_recipe 'child'`],
    'a called recipe with a computed name': ['recipes/child.lua', `run_recipe('chi' .. 'ld')`],
  };
  for (const [name, [file, code]] of Object.entries(LATE)) {
    test(`a stale branch does not run under an old approval: ${name}`, async (t) => {
      const p = await checkout(t, {
        'r.lua': `gate 'go'\nstep('ship', function() ${code} end)`,
        'lib/late.lua': `return function() did 'new' end`,
        'recipes/child.lua': `step('act', function() did 'new' end)`,
      });
      await p.exits(10, 'a', 'run', 'r.lua');
      await p.exits(0, 'a', 'approve', '@last', 'go');
      await p.clone('a', 'same');
      await p.clone('a', 'stale');
      await p.sh(`sed -i s/new/stale/ stale/${file}`);
      const refusal = new RegExp(`RB1226.*\n +${file} has changed\n[^]*--accept-changes`);
      assert.match(await p.exits(12, 'stale', 'resume'), refusal);
      assert.match(await p.exits(12, 'stale', 'run', 'r.lua', '--continue', '--accept-files'), refusal);
      await p.exits(0, 'same', 'resume');
      await p.exits(0, 'stale', 'resume', '--accept-changes');
      assert.deepEqual(p.lines('effects'), ['new', 'stale']);
    });
  }
});
