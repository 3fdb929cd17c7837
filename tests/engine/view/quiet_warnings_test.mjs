// Which warnings appear in quiet output, which cron sends by mail.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkout } from '../files/inputs/checkout.mjs';

const SITE = { 'site/a/page': 'a\n', 'site/b/page': 'b\n' };
const PACK = "step('pack', function() change 'tar c site | tar t >out' end) step('check', verify)";
const quietly = (project, ...command) => project.exits(0, ...command, '--output', 'quiet');
const kindsOf = async (project) => JSON.parse(await project.exits(0, 'status', '--output', 'json')).warnings.map(({ kind }) => kind);

async function widenedCheckout(t, edit) {
  const project = await checkout(t, PACK, SITE, '');
  await project.sh('git sparse-checkout set --cone site/a; sleep 0.03');
  await project.failAndCorrect({});
  await project.sh(`sleep 0.03; git sparse-checkout add site/b; ${edit}`);
  return project;
}

for (const [name, edit, text] of [
  ['a completed sparse checkout', ':', /RB1227 +site\/b is new/],
  ['an edit beside a completed sparse checkout', 'echo new >site/a/page', /RB1227 +site\/a\/page has changed/],
]) {
  test(`the stop for ${name} is in quiet output`, async (t) => {
    assert.match(await (await widenedCheckout(t, edit)).exits(11, 'resume', '--output', 'quiet'), text);
  });
}

test("a kind of the project's own is in quiet output and in status", async (t) => {
  const project = await checkout(t, "step('look', require('stock').check)", {
    'lib/stock.lua': "local _, handles = ...\nreturn { check = function() handles.warn('low stock', 'only 3 are left') end }",
  });
  assert.equal(await quietly(project, 'run', 'r.lua'), 'warning: look: only 3 are left\n');
  assert.deepEqual(await kindsOf(project), ['low stock']);
});
