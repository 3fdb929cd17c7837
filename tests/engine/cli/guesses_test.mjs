// The commands and options of other tools get an error that names the right ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('a guessed command or option is rejected with what to type, not with a similar spelling', async (t) => {
  const project = new Project(t);
  for (const [line, fix] of [
    ['init', /runbook new FILE/],
    ['lint', /runbook check RECIPE/],
    ['--list', /runbook list/],
    ['deploy', /runbook run RECIPE/],
    ['run r.lua --only build', /--until STEP[^]*resume --rerun STEP/],
    ['run r.lua --from build', /resume .*--from/],
    ['run r.lua --token=hunter22', /-p NAME=VALUE/],
    ['approve @last --reason why', /--comment TEXT/],
    ['report --output html', /--format FORMAT/],
    ['status --failed', /--failed is an option of: runs/],
    ['cancel', /usage: runbook cancel RUN[^]*runbook runs/],
  ]) {
    const output = await project.exits(2, ...line.split(' '));
    assert.match(output, fix);
    assert.doesNotMatch(output, /did you mean|hunter22/);
  }
});

test('help and explain accept the same topics', async (t) => {
  const project = new Project(t);
  assert.equal(await project.exits(0, 'help', 'kubectl.apply'), await project.exits(0, 'explain', 'kubectl.apply'));
  assert.match(await project.exits(0, 'explain', 'completion'), /Usage: runbook completion/);
  assert.match(await project.exits(2, 'help', 'statsu'), /did you mean status\?/);
});
