// Repeats one or two tests of each shipped recipe, and checks that `git add --all` stages no secret after their runs.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';

/** By project: the test files, each with a text in the names of the cases to run. */
const CASES = {
  bitte: [
    ['bootstrap', 'a cluster is made from a skeleton'], ['jobs', 'variables that are secrets'], ['prepare', 'the login of a new admin'],
    ['troubleshoot', 'nothing is restarted'],
  ],
  coophive: [
    ['clean', 'through crashes'], ['contracts', 'each package'], ['docker', 'the faucet gives'], ['docker', 'the web application is told'],
    ['install', 'through crashes'], ['run_job', 'through crashes'], ['services', 'through crashes'], ['units', 'have lost the chain'],
  ],
  crib: [
    ['02_deploy_jobspecs', '04 deletes the jobs'], ['03_gen_crib', 'for their owner alone'], ['05_capabilities_registry', 'the registry is deployed'],
    ['06_deploy_workflows', 'and 07 deletes it'], ['deploy', 'a namespace lives until'], ['provision', 'provisioned whole'],
    ['provision', 'before there are any'], ['purge', 'purge shows what is lost'], ['purge', 'fresh deploys'], ['status', 'it says how a cluster is'],
    ['up', 'is brought up in one run'], ['deploy', 'the pods are deployed'],
  ],
  kaleido: [['cluster', 'a chain of another size']],
  plutus: [
    ['adhoc_environment', 'through crashes'], ['autodeploy', 'through crashes'], ['deploy_job', 'through crashes'],
    ['deploy_job', 'one job that fails'], ['remove_environment', 'through crashes'], ['update_revisions', 'through crashes'],
  ],
  teranode: [
    ['afterwards', 'upgraded one after another'], ['afterwards', 'gets more of them'], ['afterwards', 'a service is restarted'],
    ['afterwards', 'a miner is removed'], ['binary', 'under systemd each process'], ['feedback', 'no secret'],
    ['infrastructure', 'the kubeconfig is written'], ['mainnet', 'a node says how far it is'], ['onboard', 'through crashes'],
    ['release', 'a tag becomes a release'], ['three_nodes', 'thirty services'], ['environment', 'three miners come up'],
  ],
};

const CHECK = readFileSync(new URL('staged_secrets.lua', import.meta.url), 'utf8');

function copyOf(t, name) {
  const project = new Project(t);
  cpSync(join(top, 'recipes'), project.path('recipes'), { recursive: true, dereference: true });
  for (const directory of ['examples', 'tests']) symlinkSync(join(top, directory), project.path(directory));
  mkdirSync(project.path('.runbook'));
  project.write(`recipes/${name}/tests/lib/staged_secrets.lua`, CHECK);
  return project;
}

function runChecked(project, exit, file, filter) {
  project.write(file, `require 'staged_secrets' ${readFileSync(join(top, file), 'utf8')}`);
  return project.exits(exit, 'test', file, '--filter', filter);
}

for (const { name } of readdirSync(join(top, 'recipes'), { withFileTypes: true }).filter((entry) => entry.isDirectory())) {
  test(`no recipe of ${name} leaves a secret for Git`, async (t) => {
    const project = copyOf(t, name);
    for (const [file, filter] of CASES[name]) await runChecked(project, 0, `recipes/${name}/tests/${file}_test.lua`, filter);
    const checked = project.lines('checked');
    const recipes = readdirSync(project.path(`recipes/${name}`)).filter((file) => file.endsWith('.lua'));
    assert.deepEqual(recipes.filter((file) => !checked.includes(project.path(`recipes/${name}/${file}`))), [], 'add a case for these');
  });
}

test('the check finds a secret that is not ignored', async (t) => {
  const project = copyOf(t, 'teranode');
  project.write('recipes/teranode/lib/git_ignore.lua', 'return { file = function() end }');
  const output = await runChecked(project, 1, 'recipes/teranode/tests/infrastructure_test.lua', 'the kubeconfig is written');
  assert.match(output, /stages secrets:\s+teranode\/staging-eu\.kubeconfig/);
});
