// The resume form offers the answers to a stop, and accepts no others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choiceWith, serve, servedJob, status, writeJob } from './server.mjs';
import { outcome, printedOutcome, projectBefore, STOPS } from './stops.mjs';

for (const stop of STOPS) {
  test(`${stop.name}, as by the printed command`, async (t) => {
    const project = await projectBefore(t, stop);
    const server = await serve(project);
    const { run } = await status(project);
    let { html, fields } = await server.form(run, 'resume');
    assert.doesNotMatch(html, /name="choice"/);
    const first = await server.submit(fields);
    if (stop.isRecorded) {
      await server.shows(run, /needs a decision RB1208/);
      ({ html, fields } = await server.form(run, 'resume'));
    } else {
      html = first.answers;
      assert.match(html, stop.shown);
    }
    assert.doesNotMatch(html, /<b>new|name="choice"[^>]*checked/);
    assert.match((await server.submit({ ...fields, choice: stop.option })).error, /RB3802/);
    assert.deepEqual(project.lines('ledger'), ['one']);

    const verdict = stop.verdict && { [/name="(verdict\.\d+)"/.exec(html)[1]]: stop.verdict };
    const chosen = await server.submit({ ...fields, choice: choiceWith(html, stop.option), ...verdict });
    assert.equal(chosen.status, 200, chosen.body);
    await server.shows(run, /Succeeded/);
    assert.deepEqual(await outcome(project), await printedOutcome(t, stop));
  });
}

test('the list says that a run at a conflict needs a decision, and its step has a conflict', async (t) => {
  const { project, server, run } = await servedJob(t, 1, "step('a', function() sh('echo ' .. tostring(require('fs').exists 'edited')) fail 'no' end)");
  project.write('edited', '');
  await project.exits(11, 'resume');
  assert.match((await server.get('page')).html, /class="badge unknown">needs a decision</);
  const page = await server.shows(run, /<a class="step"[^>]*><svg[^>]*aria-label="conflict"/);
  assert.match(page, /<div class="muted">conflict/);
});

test('the names of a renamed step can be entered if runbook cannot tell them', async (t) => {
  const CHECK = "step('check', function() assert(require('fs').exists 'fixed') end)";
  const { project, server, run } = await servedJob(t, 1, `step('pay', function() sh 'echo old >>ledger' end) ${CHECK}`);
  writeJob(project, `step('log', function() sh ':' end) step('send', function() sh 'echo old >>ledger' end) ${CHECK}`);
  project.write('fixed', '');
  await project.exits(12, 'resume');
  const { html, fields } = await server.form(run, 'resume');
  const choice = choiceWith(html, '--same NEW=OLD');
  assert.match(html, /name="renamed"/);
  assert.ok((await server.submit({ ...fields, choice })).problems.renamed);
  assert.equal((await server.submit({ ...fields, choice, renamed: 'send=pay' })).status, 200);
  await server.shows(run, /Succeeded/);
  assert.deepEqual(project.lines('ledger'), ['old']);
});

test('the form has no answer to an unknown outcome, which needs a mark first', async (t) => {
  const { server, run } = await servedJob(t, 11, "step('drop', function() sh ':' end) step('restore', function() sh 'kill -9 $$' end)");
  await server.shows(run, /--from drop/);
  assert.doesNotMatch((await server.form(run, 'resume')).html, /name="choice"/);
});

test('the form does not present the repetition of a partly done script as the only answer', async (t) => {
  const { server, run } = await servedJob(t, 1, "step('pay', function() require('process').sh 'echo paid >>ledger\\nfalse' end)");
  assert.match((await server.form(run, 'resume')).html, /name="choice"[^]*--repeat pay[^]*pay call-done/);
});
