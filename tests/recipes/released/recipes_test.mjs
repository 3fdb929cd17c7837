// The examples and recipe tests of every released commit pass with the current program, apart from those in exceptions.mjs.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { sampled } from '../../support/share.mjs';
import { EXCEPTIONS, REWORDINGS } from './exceptions.mjs';
import { COMMITS, missingCommits, Sources, unpack } from './sources.mjs';

assert.deepEqual(missingCommits(), [], 'this clone lacks released commits; run: git fetch --unshallow');

// As in the default tests, PATH lacks the tools that the tests must mock.
const scratch = new Project({ after });
await scratch.sh(`sh '${top}/tests/support/make_home.sh' '${scratch.root}'`);
Object.assign(scratch.env, { PATH: scratch.path('bin'), TZ: 'UTC' });
for (const commit of COMMITS) unpack(commit, scratch.path(commit));
for (const [commit, file, before, now] of REWORDINGS) {
  const text = scratch.read(`${commit}/${file}`);
  assert.ok(text.includes(before), `${commit} ${file} does not contain ${before}`);
  scratch.write(`${commit}/${file}`, text.replace(before, now));
}

const runIn = (commit, ...args) => scratch.start('env', '-C', commit, runbook, ...args).ended;

/** Lists `{ commit, file }` of all test files. Of those with the same input, only the newest is included. */
function distinctFiles() {
  const byInput = new Map();
  for (const commit of COMMITS) {
    const sources = new Sources(scratch.path(commit));
    for (const file of sources.testFiles()) {
      const digest = sources.inputDigest(file);
      if (!byInput.has(digest)) byInput.set(digest, { commit, file });
    }
  }
  return [...byInput.values()];
}

const files = distinctFiles();
const exceptions = EXCEPTIONS.flatMap((exception) => exception.commits.map((commit) => ({ ...exception, commit })));

test('each exception names a corrected result, and a file that runs', () => {
  for (const { commit, file, corrected } of exceptions) {
    assert.ok(corrected, `${commit} ${file} names no corrected result`);
    assert.ok(files.some((one) => one.commit === commit && one.file === file), `${commit} ${file} is not run`);
  }
});

for (const commit of sampled(COMMITS)) {
  test(`${commit}: check accepts the examples and recipes`, async () => {
    const { code, output } = await runIn(commit, 'check', 'examples', 'recipes');
    assert.equal(code, 0, output);
  });
}

for (const { commit, file } of sampled(files)) {
  test(`${commit}: ${file}`, async (t) => {
    const { code, stdout, output } = await runIn(commit, 'test', file, '--output', 'json');
    const results = stdout.split('\n').filter(Boolean).map((line) => JSON.parse(line));
    const failures = new Map(results.filter(({ ok }) => !ok).map(({ test: name, error }) => [name, error.message]));
    assert.ok(results.length > 0, output);
    assert.equal(code, failures.size > 0 ? 1 : 0, output);

    for (const { name, error } of exceptions.filter((one) => one.commit === commit && one.file === file)) {
      assert.ok(failures.has(name), `"${name}" no longer fails: remove its exception`);
      assert.match(failures.get(name), error, `"${name}" fails for another reason than its exception`);
      failures.delete(name);
    }
    assert.deepEqual(Object.fromEntries(failures), {});
    if (file === 'examples/all_test.lua' && !scratch.exists(`${commit}/examples/node_modules`)) {
      t.skip('the examples with a chain need anvil: sh examples/setup.sh node');
    }
  });
}
