// Step titles: people see and type them, while journals and JSON output keep the names.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import test from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { serve, status } from '../web/server.mjs';

const TITLES = `see who: list nodes
do each: restart nodes
knock it: stop the node
may we: approve the v1.2 rollout
push it: send the node's <b>data
tell us: choose a region
`;
const NAMES = /see who|do each|knock it|may we|push it|tell us/;
const PUSH = "send the node's <b>data";
const RECIPE = `step('see who', { undo = function() end }, function() log(step_path() == 'see who' and 'has its name') end)
each('do each', { 'a' }, function() step('knock it', function() end) end)
gate 'may we'
step('push it', function() process.run { 'cat', 'ready' } end)`;

function titled(t, recipe = RECIPE, titles = TITLES) {
  const project = new Project(t);
  project.install('runbook', `exec '${runbook}' "$@"`);
  project.write('r.lua', `local process = require 'process'\n${recipe}`);
  if (titles !== null) project.write('titles.yaml', titles);
  return project;
}

const START = ['run', 'r.lua', '--approve', 'approve the v1.2 rollout'];
const printed = (output, verb) => output.match(new RegExp(`runbook ${verb} [^#,\\n]*`))?.[0] ?? assert.fail(output);
const states = async (project) => Object.fromEntries((await status(project)).steps.map(({ path, state }) => [path, state]));

test('progress, error reports, status and reports show titles, and JSON keeps the names', async (t) => {
  const project = titled(t);
  const started = await project.exits(1, ...START);
  assert.match(started, /log +list nodes: has its name[^]*ok +restart nodes\/a\/stop the node/);
  const { run, next, on_resume: { notes } } = await status(project);
  assert.match(next.join(), /runbook skip \S+ 'push it'/);
  assert.match(notes[0], / in push it again/);
  assert.deepEqual(Object.keys(await states(project)), ['see who', 'do each/a', 'do each/a/knock it', 'may we', 'push it']);

  const texts = [started, await project.exits(1, 'resume'), await project.exits(1, 'resume', '-o', 'github'),
    await project.exits(1, 'resume', '-o', 'tree')];
  assert.match(texts[1], /keep +list nodes, restart nodes \(1\), approve the v1.2 rollout\n.*next +send the node's <b>data \(attempt 2\)/);
  const { stdout } = await project.runbook('resume', '-o', 'json');
  assert.match(stdout, /"step":"push it"/);
  assert.doesNotMatch(stdout, /send the node/);

  fs.rmSync(project.path('titles.yaml'));
  for (const command of [['status'], ['logs'], ['report', run, '--format', 'markdown']]) texts.push(await project.exits(0, ...command));
  for (const text of texts) {
    assert.ok(text.includes(PUSH), text);
    assert.doesNotMatch(text.replace(/.*r\.lua:\d+ {4}step.*/, ''), NAMES); // the quoted source line has the name
  }
  for (const html of [await project.exits(0, 'report', run), (await (await serve(project)).get('page', { run })).html]) {
    assert.match(html, /send the node\S+ &lt;b&gt;data/);
    assert.doesNotMatch(html, /<b>data|do each|knock it|may we|push it/);
  }
  assert.match(await project.exits(0, 'show', run), /restart nodes\/a\/stop the node {2}\(name: do each\/a\/knock it\)/);
  assert.match(await project.exits(0, 'show', run, 'list nodes'), /^list nodes {2}\(name: see who\) {2}ok/);
});

test('the printed commands select the steps that they mean', async (t) => {
  const project = titled(t);
  const waiting = await project.exits(10, 'run', 'r.lua');
  assert.doesNotMatch(waiting, NAMES);
  assert.match(await project.sh(`${printed(waiting, 'approve')} 2>&1`), /^Approved approve the v1.2 rollout\./);
  const failed = await project.exits(1, 'resume');
  assert.match(await project.sh(printed(failed, 'logs')), /No such file/);
  await project.sh(printed(await project.exits(0, 'status'), 'skip'));
  await project.exits(0, 'resume');
  assert.equal((await states(project))['push it'], 'skipped');
});

test('commands and options accept titles and names, segment by segment', async (t) => {
  const project = titled(t, `${RECIPE}\noutput(ask('tell us', { region = param.string {} }))`);
  assert.match(await project.exits(0, 'run', 'r.lua', '--until', 'restart nodes'), /stopped after restart nodes \(--until\)/);
  for (const path of ['restart nodes/a/knock it', 'do each/a/stop the node', 'restart nodes/a/st']) {
    assert.match(await project.exits(0, 'show', '@last', path), /name: do each\/a\/knock it/);
  }
  assert.match(await project.exits(0, '__complete', 'fish', 'logs', '@last', 'li'), /list.*nodes/);
  assert.match(await project.exits(2, 'resume', '--until', 'choose a regoin'), /did you mean 'choose a region'/);
  assert.match(await project.exits(2, 'resume', '--reuse', 'see who', '--repeat', 'list nodes'), /both name the step/);
  assert.match(await project.exits(0, 'rewind', '@last', '--to', 'restart nodes', '--yes'), /Rewound to restart nodes\./);
  assert.match(await project.exits(1, 'resume', '--rerun', 'list nodes', '--approve', 'may we'), /running +list nodes/);
  await project.exits(0, 'mark', '@last', PUSH, 'done', '--reason', 'by hand');
  assert.match(await project.exits(0, 'resume', '--answer', 'choose a region.region=eu'), /region: eu/);
  assert.match(await project.exits(0, 'undo', '@last', '--yes'), /ok +undo\/list nodes/);
});

test('a prompt and the live tree show titles', async (t) => {
  const project = titled(t);
  const terminal = new TerminalRun(project, ['run', 'r.lua'], 'tree');
  assert.doesNotMatch(await terminal.answer(/approve the v1.2 rollout is waiting for/, 'a'), NAMES);
  await terminal.exits(1);
});

test('the question about an unknown outcome shows titles', async (t) => {
  const project = titled(t, "step('push it', function() process.sh 'kill -9 $PPID; sleep 1' end)");
  await project.runbook('run', 'r.lua');
  const terminal = new TerminalRun(project, ['resume']);
  assert.doesNotMatch(await terminal.answer(/evidence +send the node's <b>data was interrupted/, 'x'), NAMES);
  await terminal.exits(11);
});

test('a plan shows titles, except in JSON', async (t) => {
  const project = titled(t);
  for (const format of ['plain', 'markdown']) {
    const plan = await project.exits(0, 'plan', 'r.lua', '-o', format);
    assert.match(plan, /approve the v1.2 rollout[^]*send the node/);
    assert.doesNotMatch(plan, NAMES);
  }
  assert.doesNotMatch(await project.exits(0, 'plan', 'r.lua', '-o', 'json'), /send the node/);
});

test("the engine's messages get titles, and a recipe's own text stays as it is", async (t) => {
  const project = titled(t, "gate 'may we' step('push it', function() fail 'push it again later' end)");
  await project.exits(10, 'run', 'r.lua');
  await project.exits(0, 'deny', '@last');
  assert.match(await project.exits(1, 'resume'), /why +approve the v1.2 rollout was denied/);
  assert.match(await project.exits(0, 'show', '@last', '-o', 'json'), /"may we was denied/);
  assert.match(await project.exits(1, 'resume', '--approve', 'may we'), /why +push it again later \(step "push it" has the title "send/);
});

test('adding or editing the file changes only the titles, also in another directory', async (t) => {
  const project = titled(t, RECIPE, null);
  await project.exits(1, 'run', 'r.lua', '--approve', 'may we');
  project.write('titles.yaml', TITLES);
  assert.match(await project.exits(1, 'resume', '--rerun', 'list nodes'), /FAIL +send the node/);

  project.write('copy/titles.yaml', TITLES.replace('approve the v1.2', 'confirm the'));
  const output = await project.sh('mv r.lua .runbook copy; cp -r copy other; rm -r copy; cd other; touch ready; runbook resume 2>&1');
  assert.match(output, /keep .*confirm the rollout/);
  assert.doesNotMatch(output, /changed|warning|waiting/);
});

test('a called recipe uses the file in its own directory', async (t) => {
  const project = titled(t, "gate 'may we' run_recipe('db/backup.lua', {}, { name = 'do each' })");
  project.write('db/backup.lua', "step('see who', function() end) step('knock it', function() end) gate 'go'");
  project.write('db/titles.yaml', 'see who: list replicas\ngo: approve the backup\n');
  const output = await project.exits(0, ...START, '--approve', 'restart nodes/approve the backup');
  assert.match(output, /ok +restart nodes\/list replicas[^]*ok +restart nodes\/knock it/);
  assert.match(await project.exits(0, 'show', '@last', 'restart nodes/list replicas'), /name: do each\/see who/);

  project.write('db/titles.yaml', 'go: list nodes\n');
  assert.match(await project.exits(2, 'run', 'r.lua', '--approve', 'restart nodes/list nodes'), /fits several steps: 'do each\/go', 'do each\/see who'/);
});

test('a title that the run and the file give to different steps is rejected', async (t) => {
  const project = titled(t);
  await project.exits(10, 'run', 'r.lua');
  project.write('titles.yaml', 'push it: list nodes\n');
  assert.match(await project.exits(2, 'skip', '@last', 'list nodes', '--reason', 'no'), /fits several steps: 'push it', 'see who'/);
  assert.equal((await states(project))['push it'], undefined);
});

test('a name wins over a title, and items keep their keys', async (t) => {
  const project = titled(t, `step('check', function() end)
    each('nodes', { 'stop', 'halt' }, function() end)
    step('stop', function() end)
    step('ha' .. 'lt', function() end)
    gate 'verify'`, 'check: verify\nstop: halt\n');
  const output = await project.exits(10, 'run', 'r.lua');
  assert.match(output, /warning: titles.yaml: "check" keeps its name, because r.lua has another step named "verify"/);
  assert.match(await project.exits(0, 'status'), /ok +check .*\n.*nodes\/stop .*\n.*nodes\/halt .*\n +ok +stop .*\n +ok +halt /);
  for (const path of ['halt', 'nodes/halt']) assert.match(await project.exits(0, 'show', '@last', path), new RegExp(`^${path} {2}ok`));
  await project.exits(0, 'resume', '--approve', 'verify');
});

test('an item of a loop that has not started is not read as a title', async (t) => {
  const loop = (name) => `gate 'begin'
    each(${name}, { 'web', 'frontend' }, function() gate 'ok' step('web', function() end) end)`;
  const literal = titled(t, loop("'hosts'"), 'web: frontend\n');
  await literal.exits(10, 'run', 'r.lua', '--approve', 'begin', '--approve', 'hosts/frontend/ok');
  assert.equal((await states(literal))['hosts/web/ok'], 'waiting');

  const skipping = titled(t, loop("'hosts'"), 'web: frontend\n');
  await skipping.exits(10, 'run', 'r.lua');
  for (const path of ['hosts/web/frontend', 'hosts/frontend']) await skipping.exits(0, 'skip', '@last', path, '--reason', 'test');
  await skipping.exits(0, 'resume', '--approve', 'begin', '--approve', 'hosts/web/ok');
  const { 'hosts/web': item, 'hosts/web/web': step, 'hosts/frontend': other } = await states(skipping);
  assert.deepEqual([item, step, other], ['ok', 'skipped', 'skipped']);

  const computed = titled(t, loop("'ho' .. 'sts'"), 'web: frontend\n');
  assert.match(await computed.exits(2, 'run', 'r.lua', '--approve', 'hosts/frontend/ok'), /title or an item of "hosts"/);
});

test('--until rejects a computed name unless it is allowed, and the run and its status say where it stopped', async (t) => {
  const project = titled(t, "step(string.lower('ONE'), function() process.run { 'touch', 'ran' } end) step('two', function() end)", null);
  assert.match(await project.exits(2, 'run', 'r.lua', '--until', 'eins'), /cannot be verified/);
  assert.ok(!fs.existsSync(project.path('ran')));
  assert.match(await project.exits(0, 'run', 'r.lua', '--until', 'one', '--allow-unknown-step'), /ok +one[^]*stopped after one \(--until\)/);
  assert.match(await project.exits(0, 'status'), /why +the run stopped after one \(--until\)/);
});

test('an invalid file gives one warning, and is not used', async (t) => {
  const project = titled(t, "step('a', function() end) run_recipe 'child.lua'");
  project.write('child.lua', "step('a', function() end)");
  for (const [text, cause] of [
    ['a: first\nb: first\n', /:2: "b" has the same title as "a"/],
    ['b: second\na: b\n', /:2: the title "b" is also a step name/],
    ['a: first\nb: x/y\n', /:2: "x\/y" contains a slash/],
    ['a: "x\\ey"\n', /:1: "x\\x1by" contains a control character/],
    ['a: x=y\n', /:1: .*contains =/],
    ['a: undo\n', /:1: .*reserved/],
    ['a: first\nbooks: [one]\n', /:2: the title of "books" is not a string/],
    ['- a\n', /:1: expected lines/],
    ['a: first\na: second\n', /:2:\d+: /],
  ]) {
    project.write('titles.yaml', text);
    const output = await project.exits(0, 'run', 'r.lua');
    assert.equal(output.match(/warning: titles.yaml.*not used/g)?.length, 1, output);
    assert.match(output, cause);
    assert.match(output, /ok +a /);
  }
  assert.match(await project.exits(0, 'check', 'r.lua'), /warning: titles.yaml:2:.*not used/);
});

test('a broken file does not block a resume, which keeps the recorded titles', async (t) => {
  const project = titled(t);
  await project.exits(10, 'run', 'r.lua');
  project.write('titles.yaml', '{');
  assert.match(await project.exits(0, 'skip', '@last', PUSH, '--reason', 'no'), /warning: titles.yaml[^]*Skipped send the node/);
  assert.match(await project.exits(0, 'resume', '--approve', 'approve the v1.2 rollout'), /warning: titles.yaml/);
});

test('a title that contains a secret is not recorded', async (t) => {
  const project = titled(t, "recipe { params = { token = param.secret { env = 'TOKEN' } } } step('a', function() end)", 'a: use hunter2hunter2\n');
  project.env.TOKEN = 'hunter2hunter2';
  assert.match(await project.exits(0, 'run', 'r.lua'), /ok +a /);
  assert.doesNotMatch(await project.sh('cat .runbook/*.db*'), /hunter2/);
});
