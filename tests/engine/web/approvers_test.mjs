// Who may approve a gate, and what they see of earlier decisions. Users of a proxy play the other people.
import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { describe, test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { exits } from '../cli/report_runs.mjs';
import { servedJob, serveTeam, startJob, status, writeJob } from './server.mjs';

const STARTER = userInfo().username;
const GATE = "gate('go', { self_approval = false })";

async function isRejected(project, ...args) {
  const ran = await project.runbook(...args);
  assert.notEqual(ran.code, 0);
  assert.match(ran.output, /RB0117[^]*needs a second person/);
}

describe('approvers', { concurrency: 2 }, () => {
  test('the starter cannot pass the gate in any way, but another user can', async (t) => {
    const project = new Project(t);
    const recipe = (gate) => `step('outer', function() ${gate} sh 'echo once >>paid' end)`;
    const run = await startJob(project, 10, recipe(GATE));
    await isRejected(project, 'approve', run, 'outer/go');
    await isRejected(project, 'resume', '--approve', 'outer/go');
    for (const step of ['outer', 'outer/go']) {
      await isRejected(project, 'skip', run, step, '--reason', 'urgent');
      await isRejected(project, 'mark', run, step, 'done', '--reason', 'urgent');
    }
    await exits(project, 0, 'rewind', run, '--to', 'outer', '--yes');
    await isRejected(project, 'skip', run, 'outer', '--reason', 'urgent');
    writeJob(project, recipe("gate 'go'"));
    await exits(project, 10, 'resume');
    await isRejected(project, 'resume', '--approve', 'outer/go');

    const as = await serveTeam(project);
    const { fields } = await as('colleague').form(run, 'approve', 2);
    for (const name of [STARTER, `${STARTER.toUpperCase()}@example.com`]) {
      assert.doesNotMatch(await as(name).shows(run, /You started this run[^]*action=deny/), /action=approve/);
      assert.match((await as(name).submit(fields)).error, /needs a second person/);
    }
    assert.ok(!project.exists('paid'));
    await as('colleague').act(run, 'approve', 2, { continue: '' });
    await exits(project, 0, 'resume');
    assert.deepEqual(project.lines('paid'), ['once']);
  });

  test('the starter of a run from the browser is the user of the proxy', async (t) => {
    const project = new Project(t);
    writeJob(project, GATE);
    const olga = (await serveTeam(project, '--operators', 'olga@example.com'))('olga@example.com');
    const { run } = await olga.submit({ action: 'run', recipe: 'job.lua' });
    await olga.shows(run, /You started this run/);
    await exits(project, 0, 'approve', run, 'go');
  });

  test('a skip in advance does not count, and the prompt only lets the starter deny', async (t) => {
    const project = new Project(t);
    const run = await startJob(project, 10, `gate 'first' ${GATE}`);
    await exits(project, 0, 'skip', run, 'go', '--reason', 'urgent');
    const terminal = new TerminalRun(project, ['resume', '--approve', 'first']);
    assert.doesNotMatch(await terminal.answer(/another user must answer/, 'd'), /\[a\]pprove/);
    await terminal.expect('reason (optional)');
    terminal.press('Enter');
    await terminal.exits(1);
  });

  test('check and plan know self_approval, and a test can approve', async (t) => {
    const project = new Project(t);
    project.write('job.lua', GATE);
    await exits(project, 0, 'check', 'job.lua');
    assert.match(await exits(project, 0, 'plan', 'job.lua'), /except the user who starts the run/);
    project.write('job_test.lua', `local test = require 'test'
      test('approved', function() test.equal(test.run('job.lua', { answers = { go = true } }).status, 'ok') end)`);
    await exits(project, 0, 'test', 'job_test.lua');
    project.write('job.lua', GATE.replace('false', "'no'"));
    for (const command of ['check', 'run']) assert.match((await project.runbook(command, 'job.lua')).output, /option "self_approval"/);
  });

  test('--approvers leaves the other users only reading', async (t) => {
    const project = new Project(t);
    const run = await startJob(project, 10, "gate 'go'");
    assert.match((await project.runbook('serve', '--approvers', 'ada')).output, /needs --proxy-secret-file/);
    const as = await serveTeam(project, '--approvers', 'ada,@release', '--operators', 'olga');
    const { fields } = await as('ada').form(run, 'approve', 1);
    assert.doesNotMatch(await as('bob').shows(run, /Only approvers and operators/), /data-form/);
    for (const action of ['approve', 'deny', 'answer', 'skip']) assert.equal((await as('bob').submit({ ...fields, action })).status, 403);
    assert.equal((await as('ada').submit({ ...fields, action: 'skip', reason: 'x' })).status, 403);
    await as('olga').shows(run, /action=approve/);
    await as('bob', 'release').act(run, 'approve', 1);
    assert.equal((await status(project)).approvals[0].by, 'bob@web');
  });

  test('a denied gate suggests no override, and shows the denial when it asks again', async (t) => {
    const { project, run, server } = await servedJob(t, 10, "gate 'go live'");
    await exits(project, 0, 'deny', run, 'go live', '--comment', 'not during the <sale>');
    const { output } = await project.runbook('resume');
    assert.match(output, /Asks for approval again/);
    assert.doesNotMatch(output, /runbook (mark|skip)/);
    for (const command of ['resume', 'status']) {
      assert.match((await project.runbook(command)).output, /Earlier decisions:\s+denied by [^]*<sale>/);
    }
    const denial = /Earlier decisions:.*?<b>denied<\/b> by [^<]*not during the &lt;sale&gt;/;
    await server.shows(run, denial);
    assert.match((await server.form(run, 'approve', 1)).html, denial);
  });
});
