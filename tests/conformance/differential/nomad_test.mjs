// Compares nomad.run_job with `nomad job run`. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';

import { Project, cache } from '../../support/project.mjs';
import { compareEdits } from './driver.mjs';
import { NOMAD_CASES, VARIANTS, rollbackSubject } from './nomad_rollbacks.mjs';
import { SHARED_CASES, checkCases, compareRollbacks } from './rollbacks.mjs';

const GENERATED = /^(\w*Index|ID|Namespace|Region|Stable|Status\w*|Stop|SubmitTime|Version|NomadTokenID)$/;

function otherValue(value) {
  if (typeof value === 'boolean') return !value;
  return typeof value === 'number' ? value + (value >= 1e9 ? 1e9 : 1) : `${value}2`;
}

/** Returns edits that change each value of a parsed job, and that remove each value and block. */
function editsOf(value, path = []) {
  const key = path.at(-1);
  if (value === null || GENERATED.test(key)) return [];
  const edit = (verb, change) => ({
    name: `${verb} ${path.join('.')}`,
    apply: (job) => change(path.slice(0, -1).reduce((block, name) => block[name], job)),
  });
  const remove = edit('remove', (block) => (Array.isArray(block) ? block.splice(key, 1) : delete block[key]));
  const changes = typeof value === 'object'
    ? Object.entries(value).flatMap(([name, child]) => editsOf(child, [...path, name]))
    : [edit('change', (block) => (block[key] = otherValue(block[key])))];
  return value && key ? [...changes, { ...remove, temporary: true }] : changes;
}

const smallJob = (blocks) => `job "web" {
  ${blocks}
  group "web" {
    restart { attempts = 0 }
    task "app" {
      driver = "raw_exec"
      env { MODE = "a" }
      config {
        command = "/bin/sleep"
        args = ["900"]
      }
    }
  }
}`;
const unplacedJob = (type, blocks) => smallJob(`type = "${type}"\ndatacenters = ["nowhere"]\n${blocks}`);

const JOBS = {
  'a large service': { source: readFileSync(new URL('job.nomad.hcl', import.meta.url), 'utf8'), fields: /./ },
  'a periodic job': { source: unplacedJob('batch', 'periodic { crons = ["0 0 1 1 *", "0 0 1 7 *"] }'), fields: / Periodic/ },
  'a parameterized job': { source: unplacedJob('batch', 'parameterized { meta_required = ["a"] }'), fields: / Parameterized/ },
  'a system job': { source: unplacedJob('system', 'update { stagger = "5s" }'), fields: / Update/ },
  'a running service': {
    source: smallJob('update {\nmin_healthy_time = "100ms"\nhealthy_deadline = "30s"\nprogress_deadline = "0s"\n}'),
    fields: /change .*\.(Env|Config\.args|Count)/,
    waits: true,
  },
};

async function startAgent(t, env = {}) {
  const agent = new Project(t, env);
  await agent.serveReal('nomad_agent.sh');
  const address = agent.read('address').trim();
  async function api(path, body) {
    const response = await fetch(`${address}/v1/${path}`, body && { method: 'POST', body: JSON.stringify(body) });
    const text = await response.text();
    assert.ok(response.ok || response.status === 404, text);
    return response.ok ? text : 'null';
  }
  return { address, api };
}

const storedJob = async (api, namespace) =>
  JSON.parse(await api(`job/web?namespace=${namespace}`), (key, value) => (GENERATED.test(key) ? undefined : value));

for (const [name, { source, fields, waits = false }] of Object.entries(JOBS)) {
  test(`nomad: ${name}`, async (t) => {
    const { address, api } = await startAgent(t);
    const [plain, module] = [0, 1].map(() => new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, NOMAD_ADDR: address }));
    for (const { id } of [plain, module]) await api('namespace', { Name: id });
    const input = JSON.parse(await api('jobs/parse', { JobHCL: source, Canonicalize: true }));
    const edits = editsOf(input).filter((edit) => fields.test(edit.name));
    await compareEdits(t, {
      plain,
      module,
      input,
      edits: edits.map((edit) => ({ ...edit, always: /^change .*Artifacts\.0\.GetterSource$/.test(edit.name) })),
      failure: waits
        ? { name: 'a task that cannot start', apply: (job) => (job.TaskGroups[0].Tasks[0].Config.command = '/missing') }
        : { name: 'a negative count', apply: (job) => (job.TaskGroups[0].Count = -1) },
      write: (project, job) => project.write('job.json', JSON.stringify({ Job: { ...job, Namespace: project.id } })),
      direct: `nomad job run -json -detach=${!waits} job.json`,
      recipe: `local jobs = require('nomad').cluster { address = '${address}' }
        output {
          planned = step('plan', function() return jobs:plan('job.json').changed end),
          changed = step('run', function() return jobs:run_job { 'job.json', wait = ${waits}, wait_for_nodes = '1m' }.changed end),
        }`,
      state: ({ id }) => storedJob(api, id),
    });
  });
}

// The new scaling policies make Nomad's plan report an edit, and there is no source to compare.
test('nomad: a job without a stored source', async (t) => {
  const { address, api } = await startAgent(t);
  const project = new Project(t);
  const parse = async (Canonicalize) => JSON.parse(await api('jobs/parse', { JobHCL: JOBS['a large service'].source, Canonicalize }));
  const register = (job, Namespace) => api('jobs', { Job: { ...job, Namespace } });
  const [written, complete] = [await parse(false), await parse(true)];
  await api('namespace', { Name: 'reference' });
  await register(written, 'default');
  await register(written, 'reference');
  const original = await storedJob(api, 'reference');
  const cases = [{ name: 'as written', job: written, changed: false }, { name: 'with defaults', job: complete, changed: false }];
  for (const { name, apply } of editsOf(complete).filter((edit) => / TaskGroups\.0\./.test(edit.name))) {
    const job = structuredClone(complete);
    apply(job);
    const isValid = await register(job, 'reference').then(() => true, () => false);
    if (isValid && !isDeepStrictEqual(await storedJob(api, 'reference'), original)) cases.push({ name, job, changed: true });
  }
  cases.forEach(({ job }, i) => project.write(`${i}.json`, JSON.stringify(job)));
  project.write('recipe.lua', `local jobs = require('nomad').cluster { address = '${address}' }
    step('plan', function()
      local verdicts = {}
      for i = 1, ${cases.length} do verdicts[i] = jobs:plan((i - 1) .. '.json').changed end
      require('fs').write('verdicts', require('json').encode(verdicts))
    end)`);
  await project.exits(0, 'run', 'recipe.lua');
  const verdicts = JSON.parse(project.read('verdicts'));
  assert.deepEqual(cases.filter(({ changed }, i) => verdicts[i] !== changed).map(({ name }) => name), []);
  t.diagnostic(`${cases.length} jobs`);
});

// The variants run concurrently, because they mostly wait for Nomad.
test('rollback sequences of nomad', { concurrency: true }, async (suite) => {
  const agent = await startAgent(suite, { TRACKED_VERSIONS: '30' });
  await Promise.all(Object.entries(VARIANTS).map(([name, variant]) => suite.test(`${suite.name} with ${name}`, (t) =>
    compareRollbacks(t, variant.kinds, (owner) => rollbackSubject(owner, agent, variant)))));
});

test('rollback cases of nomad', async (t) => {
  const agent = await startAgent(t);
  await checkCases(t, { ...SHARED_CASES, ...NOMAD_CASES }, (owner) => rollbackSubject(owner, agent, VARIANTS['a rolling update']));
});
