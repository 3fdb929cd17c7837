// git.push with several refs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

/** Pushes `refs` from a branch "release", tagged v1, that has diverged from the remote's main. */
async function push(t, refs, preparation = ':') {
  const project = new Project(t);
  await project.sh(`git init -q --bare -b main origin.git; git init -q -b main; git remote add origin "$PWD/origin.git"
    commit() { git -c user.name=Ada -c user.email=ada@example.com commit -q --allow-empty -m $1; }
    commit base; commit theirs; git push -q origin main; git switch -qc release HEAD~; commit ours; git tag v1; ${preparation}`);
  project.write('r.lua', `step('push', function() require('git').push { ${refs} } end)`);
  const result = await project.runbook('run', 'r.lua');
  return { ...result, tags: await project.sh('git -C origin.git tag') };
}

test('a rejected branch is named, and keeps the tag unpublished', async (t) => {
  const { code, tags, output } = await push(t, "'release', 'v1', 'HEAD:main'");
  assert.deepEqual([code, tags], [1, ''], output);
  assert.match(output.replace(/\s+/g, ' '), /\(rejected: main\).*pull --rebase origin main; move any unpublished tag/);
});

test('the tag is pushed if the remote branch is merely ahead', async (t) => {
  const { code, tags, output } = await push(t, "'HEAD~:main', 'v1'");
  assert.deepEqual([code, tags], [0, 'v1'], output);
});

test('a remote without atomic pushes gets an ordinary one', async (t) => {
  const { code, tags, output } = await push(t, "'release', 'v1'", 'git -C origin.git config receive.advertiseAtomic false');
  assert.deepEqual([code, tags], [0, 'v1'], output);
});
