// A command for an old run does not act unnoticed: `resume` without a run, and `undo` after a later run.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../support/terminal_run.mjs';
import { cases, StopProject } from './cases.mjs';

const RELEASE = `step('deploy', { undo = function() effect('undo-' .. p.v) end }, function() effect(p.v) end)
  step('check', function() assert(p.v ~= 'bad') end)`;

/** Returns the project, and a function that starts a release and returns its run. */
function releases(t) {
  const project = new StopProject(t, `local p = recipe {
    params = { v = param.string {}, stage = param.string { default = 'prod' } },
    lock = function(given) return given.stage end,
  }`);
  project.recipe(RELEASE);
  const release = async (version, ...flags) => {
    await project.exits(version === 'bad' ? 1 : 0, 'run', 'r.lua', '-p', `v=${version}`, ...flags);
    return (await project.json('status')).run;
  };
  return { project, release };
}

describe('undo', { concurrency: 2 }, () => {
  test('names the later run', async (t) => {
    const { project, release } = releases(t);
    const [old, later] = [await release('v1'), await release('v2')];
    assert.equal((await project.json('status', old)).later_run, later);
    assert.equal((await project.json('status', later)).later_run, undefined);
    for (const args of [['status', old], ['undo', old, '--dry-run'], ['undo', old, '--yes', '--despite', later]]) {
      assert.ok((await project.exits(0, ...args)).includes(later), args.join(' '));
    }
    assert.deepEqual(project.lines('effects'), ['v1', 'v2', 'undo-v1']);
  });

  test('needs the newest later run in --despite, even if that run has failed', async (t) => {
    const { project, release } = releases(t);
    const [old, middle, newest] = [await release('v1'), await release('v2'), await release('bad')];
    await project.exits(0, 'cancel', newest);
    for (const flags of [[], ['--despite', middle], ['--accept-changes']]) {
      assert.match(await project.exits(12, 'undo', old, '--yes', ...flags), new RegExp(`--despite ${newest}`));
    }
    await project.exits(0, 'undo', old, '--yes', '--despite', newest);
    assert.equal(project.lines('effects').at(-1), 'undo-v1');
  });

  test('ignores a later run that was undone or has another lock', async (t) => {
    const { project, release } = releases(t);
    const old = await release('v1');
    await project.exits(0, 'undo', await release('v2'), '--yes');
    await release('v3', '-p', 'stage=test');
    await project.exits(0, 'undo', old, '--yes');
  });

  test('asks once at a terminal', async (t) => {
    const { project, release } = releases(t);
    const [old, later] = [await release('v1'), await release('v2')];
    const terminal = new TerminalRun(project, ['undo', old]);
    assert.ok((await terminal.expect('your choice:')).includes(later));
    terminal.press('c', 'Enter');
    assert.doesNotMatch(await terminal.expect('exit 0.'), /y\/N|your choice/);
  });
});

describe('resume without a run', { concurrency: 2 }, () => {
  test('keeps its options in the command that names the run', async (t) => {
    const project = new StopProject(t);
    const args = await cases.other_run.prepare(project, true);
    assert.match(await project.exits(12, ...args, '--until', 'deploy'), /runbook resume \S+ --until deploy$/m);
  });

  test('continues after a key', async (t) => {
    const project = new StopProject(t);
    const terminal = new TerminalRun(project, await cases.other_run.prepare(project, true));
    await terminal.shows(/your choice:/);
    await terminal.answer(/r\.lua/, 'r');
    await terminal.exits(0);
    assert.deepEqual(project.lines('effects'), ['build', 'deploy']);
  });
});
