// The resume form asks about each undecided entry of a correction's plan, and the answers repeat exactly those steps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { choiceWith, serve, startJob, writeJob } from './server.mjs';

const CHECK = "step('check', function() assert(require('fs').exists 'fixed') end)";
const effect = (name, options = '') => `step('${name}', { ${options} }, function() sh "echo '${name}' >>ledger" end)`;
const BUILD = `step('build', function() sh 'echo "build $(cat conf)" >>ledger' end)`;
const DECLARED_BUILD = BUILD.replace('function', "{ on_change = 'rerun', idempotent = true }, function");
const LINT = "step('lint', function() require('process').run { 'cat', 'conf', reads = true } end)";
const RELEASE = [BUILD, effect('back up'), effect('deploy')].join('\n');

/** Returns the field of each question, by its label. */
function questions(html) {
  const groups = html.matchAll(/role="radiogroup" aria-label="(.*?)">(?:(?!role="radiogroup")[^])*?name="(verdict\.\d+)"/g);
  return Object.fromEntries([...groups].map(([, label, field]) => [label.replaceAll('&quot;', ''), field]));
}

/** Returns the fields for verdicts such as `{ build: '--rerun' }`. */
function answers(html, verdicts) {
  const fields = questions(html);
  return Object.fromEntries(Object.entries(verdicts).map(([label, flag]) => [fields[label] ?? assert.fail(`${label} is not asked:\n${html}`), flag]));
}

/** Returns a failed run whose failure is repaired. The ledger then has only the work of later sessions. */
async function failedRun(t, source, env = {}, ...flags) {
  const project = new Project(t, env);
  project.write('conf', 'old');
  const run = await startJob(project, 1, `${source}\n${CHECK}`, ...flags);
  project.write('fixed', '');
  project.write('ledger', '');
  return { project, run };
}

/** Corrects `conf`, resumes from the form, and opens the form again at the stop. */
async function stoppedAtPlan(t, source) {
  const { project, run } = await failedRun(t, source);
  project.write('conf', 'new');
  const server = await serve(project);
  await server.act(run, 'resume');
  await server.shows(run, /Decide…/);
  return { project, run, server, ...await server.form(run, 'resume') };
}

async function finishes({ project, run, server }, fields, ledger) {
  const outcome = await server.submit(fields);
  assert.equal(outcome.status, 200, outcome.body);
  await server.shows(run, /Succeeded/);
  assert.deepEqual(project.lines('ledger'), ledger);
}

for (const [name, verdicts, ledger] of [
  ['a kept step between two repeated ones', { build: '--rerun', 'back up': '--reuse', deploy: '--rerun' }, ['build new', 'deploy']],
  ['only the outdated step', { build: '--rerun', 'back up': '--reuse', deploy: '--reuse' }, ['build new']],
  ['a kept outdated step needs no other answer', { build: '--reuse' }, []],
  ['a later step is repeated although the outdated one is kept', { build: '--reuse', 'back up': '--reuse', deploy: '--rerun' }, ['deploy']],
]) {
  test(`a changed file: ${name}`, async (t) => {
    const stop = await stoppedAtPlan(t, RELEASE);
    assert.deepEqual(Object.keys(questions(stop.html)), ['build', 'back up', 'deploy']);
    assert.doesNotMatch(stop.html, /type="radio"[^>]*checked/);
    await finishes(stop, { ...stop.fields, ...answers(stop.html, verdicts) }, ledger);
  });
}

test('a missing or invalid answer is marked, and nothing runs', async (t) => {
  const { project, server, html, fields } = await stoppedAtPlan(t, RELEASE);
  const asked = questions(html);
  for (const [verdicts, marked] of [
    [{ build: '--rerun', deploy: '--rerun' }, ['back up']],
    [{ build: '--rerun' }, ['back up', 'deploy']],
    [{ deploy: '--rerun', 'back up': '--reuse' }, ['build']],
    [{ build: '--from', 'back up': '--reuse', deploy: '--reuse' }, ['build']],
  ]) {
    const { problems, body } = await server.submit({ ...fields, ...answers(html, verdicts) });
    assert.deepEqual(problems, Object.fromEntries(marked.map((label) => [asked[label], 'Choose Rerun or Reuse.'])), body);
  }
  assert.deepEqual(project.lines('ledger'), []);
});

test('decided steps are named but not asked about, and a loop is one question', async (t) => {
  const stop = await stoppedAtPlan(t, `${LINT} ${BUILD} ${effect('back up', "on_change = 'reuse'")}
    each('copy', { 'a', 'b' }, function(host) sh('echo ' .. host .. ' >>ledger') end)
    ${effect('restart', "on_change = 'rerun', idempotent = true")}`);
  assert.deepEqual(Object.keys(questions(stop.html)), ['build', 'copy']);
  assert.match(stop.html, /repeats &quot;lint&quot;, &quot;restart&quot;/);
  await finishes(stop, { ...stop.fields, ...answers(stop.html, { build: '--rerun', copy: '--rerun' }) }, ['build new', 'a', 'b', 'restart']);
});

test('a decided plan is carried out by the first resume', async (t) => {
  const { project, run } = await failedRun(t, DECLARED_BUILD + effect('back up', "on_change = 'reuse'"));
  project.write('conf', 'new');
  const server = await serve(project);
  await finishes({ project, run, server }, (await server.form(run, 'resume')).fields, ['build new']);
});

test('an option that is added to the recipe answers a form without verdicts', async (t) => {
  const stop = await stoppedAtPlan(t, BUILD);
  writeJob(stop.project, `${DECLARED_BUILD}\n${CHECK}`);
  await finishes(stop, (await stop.server.form(stop.run, 'resume')).fields, ['build new']);
});

const usingValue = (type) => `local p = recipe { params = { v = param.${type} { env = 'V' } } }
  step('build', function() require('process').sh { 'echo "build \${A%%-*}" >>ledger', env = { A = p.v } } end)
  ${effect('back up')} ${effect('deploy')}`;

for (const [name, type, code] of [['parameter', 'string', /RB0108/], ['secret', 'secret', /RB1322/]]) {
  for (const [verdicts, ledger] of [
    [{ build: '--rerun', 'back up': '--reuse', deploy: '--rerun' }, ['build new', 'deploy']],
    [{ build: '--reuse', 'back up': '--reuse', deploy: '--reuse' }, []],
  ]) {
    test(`a rejected changed ${name} asks about each step, and ${ledger.length} are repeated`, async (t) => {
      const { project, run } = await failedRun(t, usingValue(type), { V: 'old-4f9a1c7e' });
      project.env.V = 'new-8b2d6e03';
      const server = await serve(project);
      const { fields } = await server.form(run, 'resume');
      const { answers: html, body } = await server.submit(fields);
      assert.match(html ?? body, code);
      assert.deepEqual(Object.keys(questions(html)), ['build', 'back up', 'deploy']);
      assert.doesNotMatch(html, /type="radio"[^>]*checked/);
      if (type === 'secret') assert.doesNotMatch(body, /4f9a1c7e|8b2d6e03/);

      const chosen = { ...fields, choice: choiceWith(html, '--ANSWER') };
      const { problems } = await server.submit({ ...chosen, ...answers(html, { build: '--rerun', deploy: '--rerun' }) });
      assert.deepEqual(Object.keys(problems), [questions(html)['back up']]);
      assert.deepEqual(project.lines('ledger'), []);
      await finishes({ project, run, server }, { ...chosen, ...answers(html, verdicts) }, ledger);
    });
  }
}
