// A secret field of fewer than 6 characters is hidden in the output of a command that receives it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';

function withLogin(t, steps) {
  const project = new RecipeProject(t);
  project.write('login.json', '{"data": {"pin": "Zq7x", "otp": 73519, "user": "app"}}');
  project.write('r.lua', `local process = require 'process'
    local login = step('read', function()
      return process.run { 'cat', 'login.json', decode = 'json', keep = { '/data' }, reads = true }.value.data
    end)
    local env = { PIN = login.pin, OTP = login.otp, NAME = login.user }
    ${steps}`);
  return project;
}

test('logs, errors and the journal lack the field, also in a later session', async (t) => {
  const project = withLogin(t, `gate 'go'
    local printed = step('print', function() return process.sh { 'echo "pin=$PIN -p$OTP"', env = env }.text end)
    step('save', function() require('fs').write('saved', printed) end)
    step('fail', function() process.sh { 'echo "rejected $PIN" >&2; false', env = env } end)`);
  await project.run(10);
  const output = await project.exits(1, 'runbook resume --approve go');
  assert.match(output, /rejected \[secret\]/);
  assert.equal(project.read('saved'), 'pin=Zq7x -p73519');
  assert.match(await project.exits(0, 'runbook logs @last'), /pin=\[secret\] -p\[secret\]/);
  assert.doesNotMatch(output, /Zq7x|73519/);
  assert.equal(await project.sh("grep -rla -e Zq7x -e p73519 .runbook --exclude secrets.json || true"), '');
});

test('longer words, other fields and other commands stay as they are', async (t) => {
  const project = withLogin(t, `
    output { own = step('own', function() return process.sh { 'echo "$NAME 1\${OTP}0"', env = env }.text end) }
    output { other = step('other', function() return process.sh 'echo 73519'.text end) }`);
  const output = await project.run(0);
  assert.match(output, /own: app 1735190/);
  assert.match(output, /other: 73519/);
  assert.doesNotMatch(output, /warning|note/);
});
