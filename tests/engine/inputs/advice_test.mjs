// The commands that a stop prints, the descriptions of calls in them, and the same answers in the web UI.
import assert from 'node:assert/strict';
import test from 'node:test';

import { serve, status } from '../web/server.mjs';
import { advice, InputProject } from './project.mjs';

const PAY = "process.sh 'echo paid >>ledger; test -e online'";

test('a failed command has three choices, which include call-done, and status has the rest', async (t) => {
  const project = new InputProject(t, `step('a', { undo = function() end }, function() end)
    step('pay', function() return ${PAY}.value end)`);
  const commands = advice(await project.exits(1, 'run', 'r.lua'));
  assert.deepEqual(commands.map((line) => line.split(' ')[1]), ['resume', 'mark', 'undo']);
  const { run, next } = await status(project);
  assert.deepEqual(next.map((line) => line.split(' ')[1]), ['resume', 'rewind', 'mark', 'skip', 'undo', 'mark']);
  assert.match(await project.exits(0, 'status'), /runbook skip .*# skips/);
  const page = await (await serve(project)).shows(run, /call-done/);
  assert.equal(/<ul class="next">.*?<\/ul>/s.exec(page)[0].match(/<li>/g).length, 3);

  const [withResult] = advice(await project.follow(1, commands[1]));
  assert.match(withResult, /--result JSON.*'\{\}' if no field matters/);
  await project.follow(0, withResult.replace('JSON', "'{}'"));
  assert.deepEqual(project.lines('ledger'), ['paid']);
});

test('the advice names the step whose argument has changed, and not the preceding ones', async (t) => {
  const project = new InputProject(t, `step('upload', function() process.run { 'cp', '-rT', 'site/', 'remote', idempotent = true } end)
    for i = 1, 3 do step('other ' .. i, function() end) end
    step('migrate', function() change 'grep new remote/m.sql' end)`, { 'site/m.sql': 'old' });
  await project.failAndCorrect({});
  assert.doesNotMatch(advice(await project.exits(1, 'resume')).join(), /rewind/);
  project.write('site/m.sql', 'new');
  const [, rewind] = advice(await project.exits(1, 'resume'));
  assert.match(rewind, /--to upload .*# if upload reads site, which has changed/);
  await project.follow(0, rewind);
});

test('rewind and mark describe a call as the plan does, with secrets masked', async (t) => {
  const project = new InputProject(t, `local token = secret('token', { env = 'TOKEN' })
    step('a', function() process.run { 'ls', '-l', cwd = 'bin' } end)
    step('b', function() process.sh('false ' .. token) end)`);
  project.env.TOKEN = 'very-private';
  const [planned] = /cd .*ls -l/.exec(await project.exits(0, 'plan', 'r.lua'));
  assert.doesNotMatch(await project.exits(1, 'run', 'r.lua', '-o', 'json'), /very-private/);
  assert.match(await project.exits(0, 'mark', '@last', 'b', 'call-done', '--reason', 'seen'), /done: false \[secret token\]/);
  const output = await project.exits(0, 'rewind', '@last', '--to', 'a', '--yes');
  assert.ok(output.includes(planned), output);
});

/** Checks that the web UI's Resume needs this checkbox, and then finishes the run. */
async function resumeWith(project, run, checkbox, code) {
  const server = await serve(project);
  const { body } = await server.submit((await server.form(run, 'resume')).fields);
  if (!code.test(body)) await server.shows(run, code);
  assert.ok((await server.form(run, 'resume')).html.includes(`name="${checkbox}"`));
  await server.act(run, 'resume', '', { [checkbox]: 'on' });
  await server.shows(run, /Succeeded/);
}

test('the web UI accepts a changed variable', async (t) => {
  const project = await new InputProject(t, "step('s', verify)").failAndCorrect();
  project.env.PGDATABASE = 'other';
  await resumeWith(project, (await status(project)).run, 'may-change', /RB1233/);
});

test('the web UI repeats a failed command that looks done', async (t) => {
  const steps = `step('s', { probe = function() return outcome.done() end }, function() ${PAY} end)`;
  const project = await new InputProject(t, steps).failAndCorrect();
  await resumeWith(project, (await status(project)).run, 'repeat', /Mark…[^]*Steps<[^]*--repeat s/);
});

test('the web UI resumes a run that is older than a successful one', async (t) => {
  const project = await new InputProject(t, "step('s', verify)").failAndCorrect();
  const { run } = await status(project);
  await project.exits(0, 'run', 'r.lua', '--fresh');
  await resumeWith(project, run, 'accept-changes', /RB1235/);
});
