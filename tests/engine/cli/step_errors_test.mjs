// The exit code of a failed step, and the errors at the limits of loop keys and YAML documents.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function projectWith(t, recipe) {
  const project = new Project(t);
  project.write('r.lua', recipe);
  return project;
}

for (const [code, call] of [['RB1216', "env 'NOT_SET'"], ['RB0817', "require('time').parse('no' .. 'on')"]]) {
  test(`${code} exits with 1 if it fails a step, and with 2 before the steps`, async (t) => {
    for (const [exit, recipe] of [
      [1, `step('a', function() ${call} end)`],
      [1, `each('all', { 'a' }, function() step('inner', function() ${call} end) end)`],
      [2, `local _ = ${call} step('a', function() end)`],
    ]) {
      assert.match(await projectWith(t, recipe).exits(exit, 'run', 'r.lua'), new RegExp(code));
    }
  });
}

test('a step can still choose exit code 2', async (t) => {
  await projectWith(t, "step('a', function() fail { 'wrong input', exit = 2 } end)").exits(2, 'run', 'r.lua');
});

test('the limit of a loop key counts the key as it was written', async (t) => {
  const loop = (key) => `gate 'go' each('all', { '${key}', 'other' }, function(key) require('fs').write('seen', key) fail 'no' end)`;
  const project = projectWith(t, loop('a/%*?'.repeat(40)));
  await project.exits(10, 'run', 'r.lua');
  await project.exits(0, 'skip', '@last', `all/${'a%2F%25%2A%3F'.repeat(40)}`, '--reason', 'not needed');
  await project.exits(1, 'resume', '--approve', 'go');
  assert.equal(project.read('seen'), 'other');
  assert.match(await projectWith(t, loop('/'.repeat(201))).exits(1, 'run', 'r.lua', '--approve', 'go'), /RB1201[^]*is 201 bytes long/);
});

test('the hint for too many YAML documents names no line', async (t) => {
  const project = projectWith(t, "step('a', function() require('yaml').decode_all(('---\\n'):rep(100001)) end)");
  assert.match(await project.exits(1, 'run', 'r.lua'), /more than 100000 documents[^]*split the text/);
});
