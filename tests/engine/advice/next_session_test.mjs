// What runbook says about the next session. The tests type the suggested commands exactly as they are printed.
import assert from 'node:assert/strict';
import test from 'node:test';

import { advice, applying } from '../../support/advice.mjs';
import { Project, runbook } from '../../support/project.mjs';
import { serve, status } from '../web/server.mjs';

function projectWith(t, recipe) {
  const project = new Project(t);
  project.install('runbook', `exec '${runbook}' "$@"`);
  project.install('work', 'echo "$1" >>ledger');
  project.write('r.lua', `local fs, process = require 'fs', require 'process'\n${recipe}`);
  return project;
}

/** Runs a command line, checks its exit code, and returns its output. */
async function type(project, line, code) {
  const result = await project.start('sh', '-c', line).ended;
  assert.equal(result.code, code, `${line}\n${result.output}`);
  return result.output;
}

const verbs = (output) => advice(output).map((line) => line.split(' ')[1]);
const suggestion = (output, text) => advice(output).find((line) => line.includes(text)) ?? assert.fail(output);

const MAINTENANCE = `each('node', { 'n1' }, function()
  step('drain', function() fs.write('drained', '') end)
  wait_until('empty', { timeout = '1m' }, function() return fs.exists 'drained' end)
  step('upgrade', function() process.run { 'cat', 'package' } end)
end)`;

test('the error report, status, the web UI and the resume give the same account', async (t) => {
  const project = projectWith(t, MAINTENANCE);
  const report = await type(project, 'runbook run r.lua', 1);
  const page = await type(project, 'runbook status', 0);
  const { run, on_resume: account } = await status(project);
  const { html } = await (await serve(project)).form(run, 'resume');
  project.write('package', '');
  const resume = await type(project, advice(report)[0], 0);

  assert.deepEqual(account.keep.map(({ step }) => step), ['node/n1/drain', 'node/n1/empty']);
  assert.match(account.notes[0], /cat package.* again from its start; any changes that it has already made remain/);
  for (const text of [report, page, html, resume]) {
    assert.match(text, /keep.*node\/n1\/drain \(.* ago\), node\/n1\/empty/);
    if (text !== resume) assert.ok(text.includes(text === report ? 'runs the failed command again from its start' : account.notes[0]), text);
  }
  assert.match(resume, /next +node\/n1\/upgrade \(attempt 2\)/);
  assert.doesNotMatch(advice(report)[0], /continues/);
});

test('a node that was returned to service is drained again', async (t) => {
  const project = projectWith(t, MAINTENANCE);
  const report = await type(project, 'runbook run r.lua', 1);
  await project.sh('rm drained; touch package');
  await type(project, suggestion(report, 'was reverted'), 0);
  assert.ok(project.exists('drained'));
});

const release = (between) => `step('upload', function() process.run { 'cp', 'build', 'incoming', idempotent = true } end)
  ${between}
  step('unpack', function() process.run { 'grep', 'good', 'incoming', idempotent = true } end)`;

async function failAndCorrect(project) {
  project.write('build', 'bad');
  const first = await type(project, 'runbook run r.lua', 1);
  project.write('build', 'good');
  return type(project, advice(first)[0], 11);
}

test('a plan names a finished payment, and neither its command nor JSON repeats it without an answer', async (t) => {
  const project = projectWith(t, release(`step('pay', function() process.run { 'work', 'paid' } end)`));
  const report = await failAndCorrect(project);
  for (const text of [report, await type(project, 'runbook status', 0)]) {
    assert.match(text, /"pay" follows "upload"; it is not idempotent/);
    await type(project, suggestion(text, '--ANSWER pay'), 2);
  }
  assert.doesNotMatch((await status(project)).next.join(), /rewind|--from|--rerun pay|--ANSWER/);
  await type(project, applying(report, ['pay']), 0);
  assert.deepEqual(project.lines('ledger'), ['paid']);
});

const DEAD_ENDS = {
  'a recorded result fails a check': `step('pay', function() assert(process.run { 'work', 'paid' }.text == 'ok') end)`,
  'the recipe caught a failure and gave up': `pcall(step, 'pay', function() process.run { 'work', 'paid' }; fail 'no' end)
    sleep('pause', '1ms')
    fail 'giving up'`,
};

for (const [name, recipe] of Object.entries(DEAD_ENDS)) {
  test(`the first suggestion ends the run without a second payment: ${name}`, async (t) => {
    const project = projectWith(t, recipe);
    let report = await type(project, 'runbook run r.lua', 1);
    if (verbs(report)[0] === 'resume') report = await type(project, advice(report)[0], 1);
    assert.match(advice(report)[1], /(--rerun|--from) pay .*repeats .*"pay" \(not idempotent\)/);
    assert.doesNotMatch((await status(project)).next.join(), /--rerun|rewind/);
    await type(project, advice(report)[0], 0);
    assert.equal((await status(project)).state, 'cancelled');
    assert.deepEqual(project.lines('ledger'), ['paid']);
  });
}

const interrupted = (options) => `step('load', { ${options} }, function()
  process.run { 'sh', '-c', 'test -e ready || kill -9 $PPID' }
end)`;

test('an interrupted command has an answer for partly done work', async (t) => {
  const project = projectWith(t, interrupted(''));
  await project.runbook('run', 'r.lua');
  const report = await type(project, 'touch ready; runbook resume', 11);
  assert.match(report, /sh -c 'test -e ready/);
  assert.doesNotMatch(report, /argv =|did not take effect|idempotent = true/);
  await type(project, advice(await type(project, suggestion(report, 'partial changes remain'), 0))[0], 0);
});

test('a resume shows the progress that a probe has found', async (t) => {
  const project = projectWith(t, interrupted(`probe = function() return outcome.not_done { progress = '3 tables are loaded' } end`));
  await project.runbook('run', 'r.lua');
  assert.match(await type(project, 'touch ready; runbook resume', 0), /the interrupted call did not finish; 3 tables are loaded/);
});

test('cancel and status name the partly done command', async (t) => {
  const project = projectWith(t, `step('credit', function() process.sh 'work credited; false' end)`);
  await type(project, 'runbook run r.lua', 1);
  for (const line of ['runbook cancel @last', 'runbook status', 'runbook status -o json']) {
    const output = await type(project, line, 0);
    assert.match(output, /work credited.* in credit failed after it had run work/);
    assert.doesNotMatch(output, /Nothing is left/);
  }
});

test('a possible rollback is named, and the suggested rewind deploys again', async (t) => {
  const project = projectWith(t, `step('release', function()
    process.run { 'work', 'v2' }
    local ok, problem = pcall(fs.read, 'healthy')
    if not ok then process.run { 'work', 'v1' }; error(problem, 0) end
  end)`);
  const report = await type(project, 'runbook run r.lua', 1);
  const [note] = (await status(project)).on_resume.notes;
  assert.match(note, /work v1/);
  assert.ok(report.includes(note), report);
  project.write('healthy', '');
  await type(project, suggestion(report, '--rerun'), 0);
  assert.equal(project.lines('ledger').at(-1), 'v2');
});

test('the resume of a long run keeps every step, with its result of any size', async (t) => {
  const project = projectWith(t, `for i = 1, 3000 do
    local text = (i .. ','):rep(i % 7 == 0 and i or i % 40)
    local result = step('item ' .. i, function() return { text = text } end)
    if result.text ~= text then fail('wrong result of step ' .. i) end
  end
  step('last', function() fs.read 'package' end)`);
  await type(project, 'runbook run r.lua --output quiet', 1);
  project.write('package', '');
  const output = await type(project, 'runbook resume', 0);
  assert.match(output, /running +last/);
  assert.doesNotMatch(output, /running +item/);
});

async function projectWithFailedMark(t, recipe) {
  const project = projectWith(t, recipe);
  await type(project, 'runbook run r.lua', 1);
  await type(project, 'runbook mark @last deploy failed --reason broken', 0);
  return project;
}

const PREPARE = "step('prepare', function() process.run { 'work', 'prepare' } end)\n";
const DEPLOY = "step('deploy', function() process.run { 'cat', 'package' } end)\n";
const ANNOUNCE = `step('announce', function() process.run { 'work', 'announce' } end)
step('verify', function() assert(fs.exists 'package') end)`;

test('steps that ran while a marked step was out of the recipe do not count as its error handling', async (t) => {
  const project = await projectWithFailedMark(t, PREPARE + DEPLOY + ANNOUNCE);
  const recipe = project.read('r.lua');
  project.write('r.lua', recipe.replace(DEPLOY, ''));
  await type(project, 'runbook resume', 12);
  await type(project, 'runbook resume --removed deploy', 1);
  project.write('r.lua', recipe);
  project.write('package', '');

  const [first] = advice(await type(project, 'runbook resume', 1));
  assert.match(first, /mark \S+ deploy not-done /);
  assert.match((await status(project)).next[0], /mark \S+ deploy not-done /);
  await type(project, first, 0);
  assert.match(await type(project, 'runbook resume', 11), /"announce" finished without "deploy"/);
  await type(project, 'runbook resume --reuse announce', 0);
  assert.equal(project.read('ledger'), 'prepare\nannounce\n');
});

test('a rerun is not suggested if the recipe has handled the marked failure, even after an edit', async (t) => {
  const project = await projectWithFailedMark(t, PREPARE + DEPLOY);
  const withHandler = project.read('r.lua').replace(DEPLOY, `local ok, problem = pcall(function() ${DEPLOY} end)
if not ok then
  step('clean up', function() process.run { 'work', 'clean up' } end)
  error(problem)
end`);
  for (const recipe of [withHandler, `${withHandler}\n${ANNOUNCE}`]) {
    project.write('r.lua', recipe);
    const report = await type(project, 'runbook resume', 1);
    assert.match(report, /RB1211/);
    assert.deepEqual(verbs(report), ['cancel', 'run']);
  }
  assert.equal(project.read('ledger'), 'prepare\nclean up\n');
});
