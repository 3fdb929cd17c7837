// The GitHub clients of recipes/plutus and recipes/teranode against the mock.
import { strict as assert } from 'node:assert';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook, top } from '../../support/paths.mjs';
import { Started } from '../started.mjs';

/// Starts the mock with the repository iohk/ops, and returns a function that runs Lua as the body of a step.
async function begin(t, told) {
  const github = await Started.begin(t, 'github/github.mjs', told);
  const cwd = join(github.folder, 'project');
  mkdirSync(join(cwd, 'lib'), { recursive: true });
  cpSync(join(top, 'recipes/plutus/lib/github.lua'), join(cwd, 'lib/github.lua'));
  cpSync(join(top, 'recipes/teranode/lib/release_page.lua'), join(cwd, 'lib/release_page.lua'));
  writeFileSync(join(cwd, 'large'), 'x'.repeat(1024 * 1024 + 1));
  const script = `git init -qb main && git add large && git commit -qm one && git branch topic &&
    git commit -qm two --allow-empty && git clone -q --bare . ../repositories/iohk/ops.git`;
  assert.equal((await github.run(['sh', '-c', script], { cwd })).code, 0);
  return async (body) => {
    const recipe = `local github, release_page = require 'github', require 'release_page'
      local p = { github = env 'GITHUB_API_URL', github_token = secret('token', { env = 'GITHUB_TOKEN' }) }
      output { result = step('call', function() ${body} end) }`;
    writeFileSync(join(cwd, 'r.lua'), recipe);
    const { code, error } = await github.run([runbook, 'run', 'r.lua'], { cwd });
    assert.equal(code, 0, error);
    const { out } = await github.run([runbook, 'status', '@last', '--output', 'json'], { cwd });
    return JSON.parse(out).outputs.result;
  };
}

const numbered = (make) => Array.from({ length: 150 }, (_, index) => make(index));

test('lists are read beyond their first page, and large files in full', async (t) => {
  const step = await begin(t, {
    check_runs: numbered((index) => ({ name: `job ${index}`, conclusion: index === 120 ? 'failure' : 'success' })),
    organization_secrets: numbered((index) => `SECRET_${index}`),
  });
  const result = await step(`local commit = github.commit(p, 'iohk/ops', 'main')
    return {
      commit.built, commit.checks, github.has_secret(p, 'iohk/ops', 'SECRET_149'),
      github.has_secret(p, 'iohk/ops', 'ABSENT'), #github.read(p, 'iohk/ops', 'large', 'main'),
    }`);
  assert.deepEqual(result, [false, ['job 120: failure'], true, false, 1024 * 1024 + 1]);
});

test('a repository that has a new owner and name is followed', async (t) => {
  const step = await begin(t, { renamed: { 'old/name': 'iohk/ops' } });
  const [base, first, second, page] = await step(`p.repository = 'old/name'
    local pull = { title = 'two', body = '', head = 'main', base = 'topic' }
    release_page.prepare(p, 'v1.0', 'notes by a person', 'none')
    return {
      github.base(p, 'old/name'), github.pull_request(p, 'old/name', pull).number,
      github.pull_request(p, 'old/name', pull).number,
      release_page.publish(p, release_page.prepare(p, 'v1.0', 'built of abc123', 'abc123'), false, true),
    }`);
  assert.deepEqual([base, first, second], ['main', 1, 1]);
  assert.match(page, /\/iohk\/ops\/releases\/tag\/v1\.0$/);
});

test('a rate limit is transient, and a missing permission is not', async (t) => {
  const limit = 'You have exceeded a secondary rate limit. Please wait a few minutes before you try again.';
  const step = await begin(t, {
    faults: [
      { request: 'GET contents', status: 403, error: limit },
      { request: 'GET releases', status: 403, error: limit },
      { request: 'GET pulls', status: 403, error: 'Resource not accessible by personal access token' },
    ],
  });
  const result = await step(`p.repository = 'iohk/ops'
    local function is_transient(...) return select(2, pcall(...)).transient == true end
    return {
      is_transient(github.read, p, 'iohk/ops', 'a', 'main'), is_transient(release_page.find, p, 'v1.0'),
      is_transient(github.state, p, 'iohk/ops', 1),
    }`);
  assert.deepEqual(result, [true, true, false]);
});
