// A plain Git command that exports nothing has no inputs. Every other use of Git counts.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT } from './checkout.mjs';

const sh = (script, options = '') => `process.sh { [[${script}]], ${options} }`;

/** Returns a project whose step has made `call`, and in which a fix was then committed. */
async function fixedAfter(t, call) {
  const project = await checkout(t, `step('git', function() ${call} change 'echo ran >>out' end) step('check', verify)`, { conf: '[a]\nb = old\n' });
  await project.sh('git clone -q . bin/origin; git remote add origin bin/origin; git fetch -q; git branch -qu "origin/$(git branch --show-current)"');
  await project.failAndCorrect({ conf: '[a]\nb = fixed\n' });
  await project.sh(`${COMMIT} -a`);
  return project;
}

describe('a committed fix does not outdate', { concurrency: 2 }, () => {
  for (const call of [
    ...['git pull -q --ff-only', '\n  git fetch origin\n', 'git status --short', "git config user.name 'Release Bot'", 'git diff --quiet',
      'git diff --exit-code HEAD -- conf'].map((script) => sh(script)),
    sh('git branch --show-current', 'reads = true'),
    "process.run { 'git', 'rev-parse', '--show-toplevel', reads = true }",
    "process.run { 'git', 'pull', '-q', cwd = 'bin' }",
    "require('git').run { 'pull', '--ff-only' }",
  ]) {
    test(call, async (t) => {
      const project = await fixedAfter(t, call);
      await project.exits(0, 'resume');
      assert.equal(project.read('out'), 'ran\n');
    });
  }
});

describe('a committed fix outdates', { concurrency: 2 }, () => {
  for (const call of [
    ...['git pull -q && git archive HEAD >a.log', 'git pull -q\ngit log', 'git status $(git rev-parse HEAD)', 'git diff --quiet origin/HEAD HEAD',
      'git rev-parse --show-toplevel HEAD', 'git config -f conf a.b', 'git fetch -q . HEAD:release', 'git -C bin/origin pull -q'].map((script) => sh(script, 'check = false')),
    sh('git status', "stdout_file = 'a.log'"),
    sh('git pull -q', "cwd = 'bin/origin'"),
  ]) {
    test(call, async (t) => {
      assert.match(await (await fixedAfter(t, call)).exits(11, 'resume'), /"git"/);
    });
  }
});

test('a declared check for a clean checkout keeps its files, but not HEAD', async (t) => {
  const report = await (await fixedAfter(t, sh('git status --short', 'reads = true'))).exits(11, 'resume');
  assert.match(report, /conf has changed/);
  assert.doesNotMatch(report, /HEAD moved/);
});
