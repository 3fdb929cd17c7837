// The commands in hints: they fit the session, and keep its options and the recipe's advice.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

test("a plan keeps a recipe's advice, and suggests no resume", async (t) => {
  const project = new Project(t);
  const unchanged = ['run kubectl rollout resume, or wait', 'it is paused and resumed', 'then runbook resume 7f3a',
    'run pause-ingest.sh and resume-ingest.sh', 'run pause.sh, then resume.sh', 'call pause_all and resume_all',
    'connect to the VPN (wg-quick up ops), then resume', 'read the team runbook status page'];
  const hints = [
    ['log in; then runbook resume. See the wiki', 'log in; then repeat the command. See the wiki'],
    ['runbook resume -p zone=ZONE', 'repeat the command with -p zone=ZONE'],
    ...unchanged.map((hint) => [hint, hint.replace('runbook resume', '$& --state other')]),
  ];
  project.write('r.lua', `step('s', function() fail { 'no', hint = [[${hints.map(([hint]) => hint).join('\n')}]] } end)`);
  const { output } = await project.runbook('plan', 'r.lua', '--state', 'other');
  for (const [, shown] of hints) assert.ok(output.includes(` ${shown}\n`), `${shown}\n${output}`);
});

test('the hint of a failed undo function continues the undo', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `step('s', { undo = function() fail { 'no', hint = 'log in, then runbook resume' } end }, function() end)`);
  await project.runbook('run', 'r.lua');
  assert.match((await project.runbook('undo', '@last', '--yes')).output, /log in, then runbook undo \w+-/);
});

test('suggested resumes keep a pending --until', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `recipe { params = { file = param.string { default = 'bad' } } }
    step('a', function() require('process').sh 'true' end) step('s', function() error 'no' end) gate 'go'`);
  for (const [command, expected] of [
    ['run r.lua --until s', /fix the line/],
    ['run r.lua', /RB0106/],
    ['resume -p file=good --until s', /RB0108/],
    ['rewind @last --to a --yes --reason test', /Next/],
  ]) {
    const { output } = await project.runbook(...command.split(' '));
    assert.match(output, expected);
    for (const resume of output.match(/runbook resume.*/g)) assert.equal(resume.split(' --until s').length, 2, output);
  }
});

test('a rejected session suggests its own options, except for values that may be secret', async (t) => {
  const project = new Project(t);
  project.write('a/r.lua', `recipe { params = { key = param.string { default = '', may_change = true } } } gate 'go'`);
  await project.sh(`(cd a; '${runbook}' run r.lua || test $? = 10); cp -a a b; rm -r a; echo "log 'edited'" >> b/r.lua`);
  const flags = '--approve go --timeout 5m --grace 61001ms --cancel-on-failure';
  const output = await project.sh(`cd b; '${runbook}' resume ${flags} -p key=private --answer form.pin=private 2>&1 || true`);
  assert.match(output, /RB1226/);
  assert.doesNotMatch(output, /private/);
  const suggested = /already given\.\s+runbook (.*)/.exec(output)[1];
  assert.match(suggested, new RegExp(`^resume \\S+ ${flags} --accept-changes$`));
  assert.match(await project.sh(`cd b; '${runbook}' ${suggested} 2>&1`), /ok exit=0/);
});

test('a recipe whose name starts with a command gets no run ID', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "step('s', function() fail { 'no', hint = 'try runbook logs-rotate.lua or runbook status.lua' } end)");
  assert.match(await project.exits(1, 'run', 'r.lua'), /try runbook logs-rotate\.lua or runbook status\.lua\n/);
});

test('a hint completes its command, and leaves a name that looks like one as it is', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `gate 'then runbook runs'`);
  await project.runbook('run', 'r.lua', '--state', 'other');
  const { output } = await project.runbook('answer', '@last', 'then runbook runs', 'a=b', '--state', 'other');
  assert.match(output, /runbook approve --state other \S+ 'then runbook runs', or runbook deny --state other \S+ 'then runbook runs'\n/);
  assert.match((await project.runbook('state', 'remove', '--state', 'other')).output, /hint: runbook state --state other remove KEY\n/);
});

test('the commands of a stop name the store in quiet output too', async (t) => {
  const project = new Project(t);
  const steps = `step('a', function() require('process').sh 'true' end) step('s', function() error 'no' end)`;
  project.write('r.lua', steps);
  await project.runbook('run', 'r.lua', '--state', 'other');
  project.write('r.lua', `step('new', function() require('process').sh 'true' end) ${steps}`);
  const { output } = await project.runbook('resume', '--state', 'other', '-o', 'quiet');
  assert.match(output, /^RB1227 [^]*runbook resume --state other /m);
  assert.doesNotMatch(output, /runbook resume (?!--state)/);
});

test('the commands that follow a log, a mark or a plan name the store', async (t) => {
  const project = new Project(t);
  const other = async (...words) => (await project.runbook(...words, '--state', 'other')).output;
  project.write('r.lua', `step('s', function() require('process').sh '[ -e ran ] || echo first; touch ran; false' end)`);
  await other('run', 'r.lua');
  await other('resume', '--rerun', 's');
  assert.match(await other('logs', '@last', 's'), /attempt 1: runbook logs --state other \S+ s --attempt 1\n/);
  assert.match(await other('plan', 'r.lua'), /runbook resume --state other \S+ --dry-run/);
  assert.match(await other('mark', '@last', 's', 'done', '--reason', 'test'), /runbook mark --state other \S+ s call-done/);
});

test('the commands for the failed items of an earlier run name the store', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `each('hosts', { 'a', 'b' }, { max_failures = 1 }, function(host) assert(host == 'a') end)`);
  await project.runbook('run', 'r.lua', '--once-for', '1', '--state', 'other');
  const { output } = await project.runbook('run', 'r.lua', '--continue', '--once-for', '2', '--state', 'other');
  assert.match(output, /Retry them: +runbook resume --state other \S+ --retry-failed\nor give up: +runbook cancel --state other /);
});

test('a note leaves a step name that looks like a command as it is', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `step('try: runbook status', function() end) step('b', function() end)`);
  const { output } = await project.runbook('run', 'r.lua', '--until', 'try: runbook status', '--state', 'other');
  assert.match(output, /stopped after try: runbook status \(--until\)/);
});

test("a mistake in a parameter's type shows how to declare parameters, unlike one in a picker", async (t) => {
  const project = new Project(t);
  for (const [params, hint] of [
    ["{ a = param.string 'x' }", /hint: declare parameters/],
    ['{ a = param.strng {} }', /hint: declare parameters/],
    ["{ a = require('param').integer(3) }", /hint: declare parameters/],
    ["param.picker 'x'", /hint: fix the line/],
    ["param.picker {} { 'x' }", /hint: fix the line/],
  ]) {
    project.write('r.lua', `recipe { params = ${params} }`);
    assert.match((await project.runbook('plan', 'r.lua')).output, hint);
  }
});
