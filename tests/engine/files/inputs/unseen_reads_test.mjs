// Reads that no call declares and no read-only descriptor shows, and a comparison that fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkout, corrected } from './checkout.mjs';

const CHANGED = /conf has changed since it was read while "s" ran/;
const command = (script) => `step('s', function() change '${script}' end)`;

test('a file that a command has opened for reading and writing counts as read', async (t) => {
  const project = await corrected(t, command('sleep 0.02') + command('cat <>conf >out').replace("'s'", "'load'"));
  const report = await project.exits(11, 'resume');
  assert.match(report, /conf has changed since it was read while "load" ran/);
  await project.applyChange(report);
  assert.equal(project.read('out'), 'new');
});

for (const script of ['echo more >>conf', 'echo other >conf', 'touch conf']) {
  test(`a file that a command has only written does not: ${script}`, async (t) => {
    await (await corrected(t, command(script), 'printf new >conf')).exits(0, 'resume');
  });
}

const TOOL = {
  conf: 'old',
  '.env': 'token',
  'lib/tool.lua': `local M = {}
--- Applies the configuration.
--- Effect: idempotent
function M.apply() require('process').sh { 'cat conf .env >out', idempotent = true } end
return M`,
};
const HELM = '#!/bin/sh\ncase $1 in version) echo v3.16.0 ;; *) cat conf .env >out ;; esac';

for (const [name, call] of [
  ['in Lua', "require('tool').apply()"],
  ['in C++', "require('helm').run { 'package', 'chart', context = 'test', namespace = 'shop', idempotent = true }"],
]) {
  async function failed(t) {
    const project = await checkout(t, `step('s', function() ${call} end) step('check', verify)`, TOOL);
    project.write('bin/helm', HELM, 0o755);
    return project.failAndCorrect({});
  }

  test(`a tracked file that the tool of a module ${name} has read is compared`, async (t) => {
    const project = await failed(t);
    project.write('conf', 'new');
    const report = await project.exits(11, 'resume');
    assert.match(report, CHANGED);
    await project.applyChange(report);
    assert.equal(project.read('out'), 'newtoken');
  });

  test(`the untracked credentials of a module ${name} are not compared`, async (t) => {
    const project = await failed(t);
    project.write('.env', 'rotated');
    await project.exits(0, 'resume');
  });
}

/** Returns a project in which Git cannot tell whether the new file site/new is ignored. */
async function uncomparable(t) {
  const project = await corrected(t, command('ls site >out'), 'touch site/new', { 'site/old': '' });
  project.install('git', 'case $* in *--others*) echo broken >&2; exit 1 ;; esac; PATH=${PATH#*:} exec git "$@"');
  return project;
}

test('a failed comparison stops the resume, and the next one finds the change', async (t) => {
  const project = await uncomparable(t);
  assert.match(await project.exits(12, 'resume'), /RB1225[^]*cannot compare the files[^]*broken/);
  await project.exits(12, 'resume');
  await project.sh('rm bin/git');
  assert.match(await project.exits(11, 'resume'), /site\/new is new since its directory was listed while "s" ran/);
});

test('the printed command continues without the comparison', async (t) => {
  const project = await uncomparable(t);
  const [answer] = /runbook resume \S+ --accept-files/.exec(await project.exits(12, 'resume'));
  await project.follow(0, answer);
});
