// Which jobs count as changed, and how they are parsed, on a real Nomad agent. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';

const check = (path, more = '') => `check {\ntype = "http"\npath = ${path}\ninterval = "9s"\ntimeout = "1s"\n${more}\n}`;
const service = (first) => `network {\nport "http" {}\n}\nservice {\nprovider = "nomad"\nport = "http"\n${first}\n${check('"/live"')}\n}`;
const scaled = (first) => ({ group: `scaling { max = 9 }\n${service(first)}` });
const artifacts = (version) => `artifact { source = "http://127.0.0.1/${version}" }\nartifact { source = "http://127.0.0.1/agent" }`;

function writeJob(project, { job = '', group = '', task = '' }) {
  project.write('job.hcl', `job "${project.id}" {\ndatacenters = ["nowhere"]\n${job}\ngroup "g" {\n${group}
    task "t" {\ndriver = "raw_exec"\nconfig { command = "/bin/true" }\n${task}\n}\n}\n}`);
}

function writeRecipe(project, options) {
  project.write('r.lua', `local jobs = require('nomad').cluster { address = '${project.env.NOMAD_ADDR}' }
    output { text = step('plan', function() return jobs:plan { 'job.hcl', keep_counts = true }.text end),
      changed = step('run', function() return jobs:run_job { 'job.hcl', keep_counts = true, ${options} }.changed end) }`);
}

async function deploy(project, changed) {
  const output = await project.run(0);
  assert.match(output, new RegExp(`changed: ${changed}`));
  return output;
}

test('nomad updates', async (t) => {
  const agent = new RecipeProject(t);
  await agent.serveReal('nomad_agent.sh');
  const scenario = (name, blocks, body) => t.test(name, (own) => {
    const project = new RecipeProject(own, { NOMAD_ADDR: agent.read('address').trim() });
    writeJob(project, blocks);
    writeRecipe(project, `wait = false, wait_for_nodes = '1m'`);
    return body(project);
  });

  for (const [name, before, after, text] of [
    ['a check path', scaled(check('"/a"')), scaled(check('"/b"')), /Path\]: \/a -> \/b/],
    ['a removed check method', scaled(check('"/a"', 'method = "POST"')), scaled(check('"/a"')), /group g: changed; Nomad gives no details/],
    ['a check header', ...[1, 2].map((n) => scaled(check('"/a"', `header { X-Api-Key = ["hunter${n}"] }`))), /\(redacted\) -> \(redacted\)/],
    ['an artifact', ...[1, 2].map((n) => ({ task: `scaling "cpu" { max = 500 }\n${artifacts(n)}` })), /GetterSource: \S+1 -> \S+2/],
  ]) {
    await scenario(`a scaling policy neither is a change nor hides ${name}`, before, async (project) => {
      await deploy(project, true);
      await deploy(project, false);
      writeJob(project, after);
      assert.match(await deploy(project, true), text);
      await deploy(project, false);
    });
  }

  await scenario('a scaling policy does not hide an edit of an included file', scaled(check('file("path")')), async (project) => {
    for (const path of ['/a', '/b']) {
      project.write('path', path);
      await deploy(project, true);
      await deploy(project, false);
    }
  });

  await scenario('a job that the CLI has registered and scaled is unchanged', scaled(''), async (project) => {
    await project.sh(`nomad job run -detach job.hcl`);
    await deploy(project, false);
    await project.sh(`until id=$(nomad job deployments -t '{{range .}}{{.ID}}{{end}}' ${project.id}) && [ -n "$id" ]; do sleep 0.1; done
      nomad deployment fail -detach $id; nomad job scale -detach ${project.id} 3`);
    await deploy(project, false);
  });

  await scenario('a job that the CLI has registered with -var is unchanged, unless a variable differs', {}, async (project) => {
    writeJob(project, scaled(check('"/a"', 'method = var.method')));
    project.write('job.hcl', `variable "method" { default = "" }\n${project.read('job.hcl')}`);
    await project.sh('nomad job run -detach -var method=POST job.hcl');
    for (const [variables, code] of [[`{ method = 'POST' }`, 0], [`{ method = 'PUT' }`, 4], ['nil', 4]]) {
      writeRecipe(project, `wait = false, wait_for_nodes = '1m', variables = ${variables}`);
      await project.exits(code, 'runbook plan --exit-code r.lua');
    }
  });

  await scenario('a job whose stored submission omits a secret, and has no digest, is compared with the secret', {}, async (project) => {
    writeJob(project, scaled(check('"/a"', 'header { X-Api-Key = [var.key] }')));
    project.write('job.hcl', `variable "key" { default = "" }\n${project.read('job.hcl')}`);
    const job = JSON.parse(await project.sh('nomad job run -output -var key=correct-horse job.hcl'));
    const submission = { Format: 'hcl2', Source: project.read('job.hcl'), Variables: '# runbook mark\n# key: left out\n' };
    project.write('request.json', JSON.stringify({ ...job, Submission: submission }));
    await project.sh('nomad operator api -X POST /v1/jobs <request.json');
    writeRecipe(project, `wait = false, wait_for_nodes = '1m', variables = { key = secret('key', { env = 'KEY' }) }`);
    await project.exits(0, 'KEY=correct-horse runbook plan --exit-code r.lua');
    await project.exits(4, 'KEY=battery-staple runbook plan --exit-code r.lua');
  });

  for (const block of ['periodic { crons = ["@yearly"] }', 'parameterized {}']) {
    await scenario(`a job with ${block} needs no node yet`, { job: `type = "batch"\n${block}` }, async (project) => {
      writeRecipe(project, '');
      assert.match(await project.exits(0, 'runbook plan r.lua'), /creates job/);
      assert.match(await deploy(project, true), /warning: no node can run job/);
    });
  }

  await scenario('adding or removing an empty meta value is a change', {}, async (project) => {
    await deploy(project, true);
    for (const [job, text] of [['meta { suffix = "" }', /\+ Meta, suffix: ""/], ['', /- Meta, suffix: ""/]]) {
      writeJob(project, { job });
      assert.match(await deploy(project, true), text);
      await deploy(project, false);
    }
  });

  await scenario('try(file()) uses the only directory that has its files, also for computed paths', {}, async (project) => {
    writeJob(project, { job: 'meta {\nid = uuidv4()\na = try(file("A"), "none")\nb = try(file(upper("b")), "none")\n}' });
    project.write('jobs/job.hcl', project.read('job.hcl'));
    project.write('r.lua', project.read('r.lua').replaceAll('job.hcl', 'jobs/job.hcl'));
    project.write('B', 'root');
    assert.match(await deploy(project, true), /Meta\[b\]: root/);
    project.write('jobs/A', 'beside');
    assert.match(await project.run(1), /different contents/);
    assert.match(await project.exits(0, 'mv B jobs; runbook resume'), /Meta\[a\]: none -> beside/);
  });

  await scenario('without the CLI, try(file()) fails unless the file is known to be missing', {}, async (project) => {
    project.env.PATH = project.path('bin');
    await project.start('/bin/ln', '-s', '/bin/sh', 'bin/sh').ended;
    writeJob(project, { job: 'meta { tag = try("file(x)", "dev") }' });
    assert.doesNotMatch(await deploy(project, true), /warning/);
    writeJob(project, { job: 'meta { tag = try(file("VERSION"), "dev") }' });
    assert.doesNotMatch(await deploy(project, true), /warning/);
    project.write('VERSION', '2.0');
    for (const path of ['"VERSION"', 'upper("version")', '"${upper("version")}"']) {
      writeJob(project, { job: `meta { tag = try(file(${path}), "dev") }` });
      assert.match(await project.run(1, '--fresh'), /hides that error.*install the nomad CLI/);
    }
  });
});
