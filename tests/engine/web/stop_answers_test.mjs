// The resume form offers the answers to a stop, and accepts no others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choiceWith, serve, servedJob, status } from './server.mjs';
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
      assert.match(html, /RB0108[^]*on the command line[^]*--restart/);
    }
    assert.doesNotMatch(html, /<b>new|name="choice"[^>]*checked/);
    assert.match((await server.submit({ ...fields, choice: stop.option })).error, /RB3802/);
    assert.deepEqual(project.lines('ledger'), ['one']);

    const chosen = await server.submit({ ...fields, choice: choiceWith(html, stop.option) });
    assert.equal(chosen.status, 200, chosen.body);
    await server.shows(run, /Succeeded/);
    assert.deepEqual(await outcome(project), await printedOutcome(t, stop));
  });
}

test('the list says that a run at a conflict needs a decision', async (t) => {
  const { project, server } = await servedJob(t, 1, "step('a', function() sh('echo ' .. tostring(require('fs').exists 'edited')) fail 'no' end)");
  project.write('edited', '');
  await project.exits(11, 'resume');
  assert.match((await server.get('page')).html, /class="badge unknown">needs a decision</);
});
