// The module beside the real devspace, on a real API server. Part devspace_real.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache, Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { installDevspace } from './real_devspace.mjs';

const PLAIN = 'devspace --no-warn --kube-context=admin --namespace=shop';
const SEED = 'sh "$HOME/seed"';

function writeConfig(project, name, config) {
  project.write(`${name}/devspace.yaml`, JSON.stringify({ version: 'v2beta1', name: `${name}-${project.id}`, ...config }));
}

function writeRecipe(project, call, options = '') {
  project.write('recipe.lua', `recipe { name = 'shop' }
    local app = require('devspace').project { cwd = 'app', context = 'admin', namespace = 'shop', ${options} }
    step('act', function() app:${call} end)`);
}

/** Interrupts a run after its pipeline has seeded the database. */
async function interruptAfterSeed(project) {
  project.write('seed', 'echo seeded >>"$HOME/seeds"; until [ -e "$HOME/go" ]; do sleep 0.1; done');
  const run = project.start(runbook, 'run', 'recipe.lua', '--grace', '0s');
  await waitUntil(() => project.exists('seeds') && project.read('seeds') !== '', { process: run });
  run.child.kill('SIGINT');
  await run.ended;
  project.write('go', '');
}

test('devspace', async (t) => {
  const env = { PATH: `${cache}/bin:${process.env.PATH}`, RUNBOOK_REAL_CACHE: cache };
  const plane = new Project(t, { ...env, CONTROL_PLANE: 'api' });
  await plane.serveReal('control_plane.sh');

  const check = (name, config, work) => t.test(name, (subtest) => {
    const project = new Project(subtest, env);
    installDevspace(project.path('bin'));
    project.write('.kube/config', plane.read('kubeconfig').replace('current-context: admin', 'current-context: nobody'), 0o600);
    writeConfig(project, 'app', config);
    writeConfig(project, 'db', { pipelines: { deploy: SEED } });
    return work(project);
  });

  const repeated = {
    dependency: { dependencies: { db: { path: '../db' } } },
    hook: { images: { app: { image: 'app', custom: { command: 'true' } } }, hooks: [{ events: ['after:build'], command: SEED }] },
  };
  for (const [kind, config] of Object.entries(repeated)) {
    await check(`a resume asks before it repeats a ${kind}`, config, async (project) => {
      writeRecipe(project, 'deploy {}');
      await interruptAfterSeed(project);
      assert.match(await project.exits(11, 'resume'), new RegExp(`its\\s+${kind}`));
      assert.equal(project.lines('seeds').length, 1);
      await project.sh(`cd app; ${PLAIN} deploy`);
      assert.equal(project.lines('seeds').length, 2, 'devspace itself repeats it');
    });
  }

  await check('a pipeline that a flag selects is examined', { pipelines: { seed: SEED } }, async (project) => {
    writeRecipe(project, "deploy { flags = { pipeline = 'seed' } }");
    await interruptAfterSeed(project);
    await project.exits(11, 'resume');
  });

  const report = `kubectl config view --minify --output=jsonpath='{.current-context}/{..namespace}' >"$HOME/seen"
    sh -c 'echo " $DEVSPACE_NAMESPACE"' >>"$HOME/seen"`;
  await check('child processes use the bound context', { pipelines: { purge: report } }, async (project) => {
    const kubeconfig = project.read('.kube/config');
    project.env.DEVSPACE_NAMESPACE = 'inherited';
    await project.sh(`cd app; ${PLAIN} purge`);
    const plain = project.read('seen');
    assert.match(plain, /^nobody\/ /);
    writeRecipe(project, 'purge()', 'bind_context = false');
    await project.exits(0, 'run', 'recipe.lua');
    assert.equal(project.read('seen'), plain);
    writeRecipe(project, 'purge()');
    await project.exits(0, 'run', 'recipe.lua');
    assert.deepEqual([project.read('seen'), project.read('.kube/config')], ['admin/shop shop\n', kubeconfig]);
  });

  await check('use_namespace changes the context of the call', {}, async (project) => {
    writeRecipe(project, 'use_namespace()');
    await project.exits(0, 'run', 'recipe.lua');
    const path = '{.current-context}{range .contexts[*]} {.name}={.context.namespace}{end}';
    assert.equal(await project.sh(`kubectl config view --output=jsonpath='${path}'`), 'nobody admin=shop nobody=');
  });

  const pipelines = { deploy: 'echo "${WORD}" >"$HOME/seen"' };
  await check('a secret that devspace would ignore is reported', { vars: { WORD: 'fixed' }, pipelines }, async (project) => {
    project.env.SECRET = 'a secret that is long enough to wrap in the table';
    const call = "deploy { vars = { WORD = secret('word', { env = 'SECRET' }) } }";
    await project.sh(`cd app; ${PLAIN} deploy --var=WORD=given`);
    assert.equal(project.read('seen'), 'given\n');
    writeRecipe(project, call);
    assert.match((await project.runbook('run', 'recipe.lua')).output, /RB0306.*does not use the secret in vars.WORD/s);
    assert.equal(project.read('seen'), 'given\n');
    writeConfig(project, 'app', { vars: { WORD: { source: 'env' } }, pipelines });
    await project.exits(0, 'resume');
    assert.equal(project.read('seen'), `${project.env.SECRET}\n`);
  });
});
