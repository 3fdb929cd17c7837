// The workflow of examples/github, with recipes that fetch, commit, tag and push. Needs jq, and `sh tests/real/setup.sh postgres`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { COMMIT } from './checkouts.mjs';
import { RECIPE, Shop } from './github_shop.mjs';

const FETCH = "step('fetch', function() process.sh { 'git fetch -q --tags', idempotent = true } end)";
const TAG = "require('fs').write('VERSION', '2') git.commit 'Release 2' git.run { 'tag', '-m', 'Release 2', 'v2' }";
const PUSH = "git.push { 'HEAD', 'v2' }";
const PUBLISH = `step('publish', function() ${TAG} ${PUSH} end)`;
const DESCRIBE = 'echo $(cat VERSION) $(git branch --show-current) $(git tag) $(git rev-parse HEAD) >>$SYSTEM/deployed';

/** Returns a shop with the tag v1, whose recipe has this code `before` and `after` its gate. */
async function tagged(t, { before = '', after = '' }) {
  const shop = new Shop(t);
  for (const role of ['AUTHOR', 'COMMITTER']) Object.assign(shop.github.env, { [`GIT_${role}_NAME`]: 'ci', [`GIT_${role}_EMAIL`]: 'ci@example.com' });
  const recipe = RECIPE.replace('gate(', () => `local git = require 'git'\n${FETCH}\n${before}\ngate(`)
    .replace(/system\('migrate'[^]*/, () => `${after}\nsystem('deploy', '${DESCRIBE}')`);
  shop.repository.write('deploy.lua', recipe);
  await shop.repository.sh(`git init -q -b main; git config receive.denyCurrentBranch updateInstead
    echo 1 >VERSION; git add -A; ${COMMIT}; git tag v1`);
  return shop;
}

/** Checks that the run has made one release commit on top of its own, and has deployed that commit once. */
async function expectReleased(shop, run, branch = 'main') {
  assert.ok(run.isGreen, shop.logs);
  const [released, parent] = (await shop.repository.sh('git rev-parse v2^{} v2~')).split('\n');
  assert.equal(parent, run.sha);
  assert.deepEqual(shop.system.lines('deployed'), [`2 ${branch} v1 v2 ${released}`], shop.logs);
  shop.expectOwnSides();
  assert.doesNotMatch(run.jobs.release.log, /warning/);
}

const pushLaterCommit = (shop) => shop.repository.sh(`echo unreviewed >VERSION; ${COMMIT} -a`);

test('release has the tags that prepare has fetched', async (t) => {
  const shop = await tagged(t, {});
  const run = await shop.push();
  assert.ok(run.isGreen, shop.logs);
  assert.deepEqual(shop.system.lines('deployed'), [`1 main v1 ${run.sha}`]);
});

test('release has the history that prepare has fetched', async (t) => {
  const shop = await tagged(t, {
    before: "step('history', function() process.sh 'git fetch -q --unshallow' end)",
    after: "step('describe', function() process.sh 'git describe --tags --always >$SYSTEM/version' end)",
  });
  await pushLaterCommit(shop);
  assert.ok((await shop.push()).isGreen, shop.logs);
  assert.match(shop.system.read('version'), /^v1-\d-g/);
});

test('release deploys the commit that prepare has pushed, and not a later one', async (t) => {
  const shop = await tagged(t, { before: PUBLISH });
  await expectReleased(shop, await shop.push({ review: () => pushLaterCommit(shop).then(() => true) }));
});

test('release continues on the branch that prepare has pushed', async (t) => {
  const shop = await tagged(t, { before: `step('branch', function() git.run { 'switch', '-c', 'release/2' } end) ${PUBLISH}` });
  const run = await shop.push();
  await expectReleased(shop, run, 'release/2');
  assert.equal(await shop.repository.sh('git rev-parse main'), run.sha);
});

const CHECK = "process.sh { 'test ! -e $SYSTEM/deploy.fails', reads = true }";
for (const [failing, after, all] of [
  ['a later step', PUBLISH, false],
  ['a later step', PUBLISH, true],
  ['the same step', PUBLISH.replace(PUSH, () => `${PUSH} ${CHECK}`), false],
]) {
  test(`a re-run of ${all ? 'all' : 'the failed'} jobs finishes a run that has pushed, and then failed in ${failing}`, async (t) => {
    const shop = await tagged(t, { after });
    shop.system.write('deploy.fails', '');
    const run = await shop.push();
    assert.equal(run.jobs.release.result, 'failure');
    await shop.system.sh('rm deploy.fails');
    await pushLaterCommit(shop);
    await expectReleased(shop, await run.start({ all }));
  });
}

test("a re-run of a finished release does not take the run's own commit for a newer one", async (t) => {
  const shop = await tagged(t, { after: PUBLISH });
  await expectReleased(shop, await (await shop.push()).start({ all: true }));
});

test('a commit that prepare has not pushed stops the release', async (t) => {
  const shop = await tagged(t, { before: `step('tag', function() ${TAG} end)` });
  const run = await shop.push();
  assert.match(run.jobs.release.log, /Could not fetch the commit of step "tag"[^]*RB1225/);
  await shop.expectDeployed();
});

test('a rejection runs on_fail at the commit that prepare has pushed', async (t) => {
  const shop = await tagged(t, { before: `on_fail(function() process.sh 'cat VERSION >>$SYSTEM/withdrawn' end) ${PUBLISH}` });
  await shop.push({ review: () => false });
  await shop.expectDeployed();
  await shop.expectStates('cancelled');
  assert.deepEqual(shop.system.lines('withdrawn'), ['2']);
});
