// Secrets in lists, and the exit status 2, with a mock of the AWS CLI.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const KEY = 'an0api0key0of0the0gateway';

function projectWith(t, script, call) {
  const project = new Project(t);
  project.install('aws', script);
  project.write('r.lua', `output { found = step('call', function() return require('aws').call({ ${call} }).value end) }`);
  return project;
}

for (const [words, response] of [
  [`'get-api-keys', '--include-values'`, { items: [{ id: 'first-id', value: KEY }] }],
  [`'get-api-keys', '--include-values', '--query', 'items[].value'`, [KEY]],
  [`'get-api-keys', '--include-values', '--query', 'items[].*'`, [['first-id', KEY]]],
  [`'get-usage-plan-keys', '--usage-plan-id', 'p'`, { items: [{ id: 'first-id', value: KEY }] }],
]) {
  test(`API keys are secrets: ${words}`, async (t) => {
    const project = projectWith(t, `echo '${JSON.stringify(response)}'`, `'apigateway', ${words}, reads = true`);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), new RegExp(KEY));
    assert.equal(await project.sh(`grep -rl ${KEY} .runbook --exclude-dir=secrets || :`), '');
  });
}

for (const words of [
  `'--include-values', '--query', 'items[*].id'`,
  `'--include-values', '--query', "items[?name=='ci@example.com'].id"`,
  `'--query', 'items[].id | sort(@)'`,
]) {
  test(`the IDs of API keys are not secrets: ${words}`, async (t) => {
    const project = projectWith(t, `echo '["first-id"]'`, `'apigateway', 'get-api-keys', ${words}, reads = true`);
    assert.match(await project.exits(0, 'run', 'r.lua'), /first-id/);
  });
}

const MOVE = `'s3', 'mv', 'site', 's3://bucket/', '--recursive'`;

test('status 2 of s3 does not prove that nothing was moved', async (t) => {
  const project = projectWith(t, `echo 'warning: Skipping file site/link. File does not exist.' >&2; exit 2`, MOVE);
  const output = await project.exits(11, 'run', 'r.lua');
  assert.match(output, /may have processed some or all of the files/);
  assert.doesNotMatch(output, /aws s3 mv help/);
});

test('a usage error of s3 has changed nothing', async (t) => {
  const project = projectWith(t, `echo 'usage: aws [options] <command> <subcommand> [parameters]' >&2; exit 2`, MOVE);
  assert.match(await project.exits(1, 'run', 'r.lua'), /aws s3 mv help/);
});
