// A step that has called fs.glob or fs.list is outdated once the call would return other names.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkout, COMMIT } from './inputs/checkout.mjs';

const FILES = { 'm/1.sql': 'a', 'm/old/up.sql': 'a', '[id]/1.sql': 'a' };
const ADD = `git add -A; ${COMMIT}`;

/** Returns a project whose run has applied the listed names and then failed, after this correction. */
async function corrected(t, call, correction, { before = 'ln -s m link' } = {}) {
  const project = await checkout(t, `local names = step('list', function() return require('fs').${call} end)
    each('apply', names, function(name) require('process').sh { 'echo "$N" >>out', env = { N = name } } end)
    step('check', verify)`, FILES);
  await project.sh(before);
  await project.failAndCorrect({});
  await project.sh(correction);
  return project;
}

for (const [call, file, name = file, shown = file] of [
  ["glob 'm/*.sql'", 'm/2.sql'],
  ["glob('**/*.sql', { root = 'm' })", 'm/new/up.sql', 'new/up.sql'],
  ["glob 'link/*.sql'", 'm/2.sql', 'link/2.sql', 'link/2.sql'],
  ["list 'm'", 'm/.hidden', '.hidden'],
  ["list 'm'", 'm/new/up.sql', 'new', 'm/new'],
  ["list '[id]'", '[id]/2.sql', '2.sql'],
]) {
  test(`fs.${call} stops for ${file}, and a rerun applies it once`, async (t) => {
    const project = await corrected(t, call, `mkdir -p "$(dirname '${file}')"; echo b >'${file}'; ${ADD}`);
    const before = project.lines('out');
    const output = await project.exits(11, 'resume');
    assert.ok(output.includes(`${shown} is new`), output);
    await project.applyChange(output);
    assert.deepEqual(project.lines('out'), [...before, name]);
  });
}

for (const [what, correction, options] of [
  ['an edit of a listed file', `echo b >m/1.sql; ${ADD}`],
  ['a new file that does not match', `echo b >m/README; echo b >m/old/down.sql; ${ADD}`],
  ['the commit of a file that was listed', ADD, { before: 'echo b >m/2.sql' }],
]) {
  test(`${what} does not outdate fs.glob`, async (t) => {
    const project = await corrected(t, "glob 'm/*.sql'", correction, options);
    assert.doesNotMatch(await project.exits(0, 'resume'), /listed|warning/);
  });
}

for (const [what, correction, finding] of [
  ['an untracked match', 'echo b >m/2.sql', /m\/2\.sql is new since its directory was listed while "list" ran/],
  ['an ignored match', 'echo m/2.sql >>.git/info/exclude; echo b >m/2.sql', /m\/2\.sql is new since its directory was listed while "list" ran/],
  ['a deleted match', 'rm m/1.sql', /m\/1\.sql was deleted after its directory was listed while "list" ran/],
]) {
  test(`${what} outdates fs.glob`, async (t) => {
    assert.match(await (await corrected(t, "glob 'm/*.sql'", correction)).exits(11, 'resume'), finding);
  });
}
