// A run of version 0.5.0 keeps its answers to prompts that have been reworded since. The tools are mocked.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { Installation } from '../upgrade.mjs';

const CLOSED = "test.failure('RB0701', 'connection refused')";
const NODE = { name: 'one', folder: 'teranode/one', way: 'containers', project: 'one', place: 'teranode/one', prefix: '', cli: ['cli'] };
const ACCOUNT = `local world = require('account_for_tests').accounts({ infra = '111111111111', main = '222222222222' },
  { ['ami-c0'] = { OwnerId = '111111111111', region = 'eu-central-1' } })`;
const PREPARE = 'bitte/prepare cluster=infra-test domain=infra.example.com profile=infra region=eu-west-3 admins=ada parent_profile=main '
  + 'core_image=ami-c0 client_image=ami-c0';

/** The recipe with its parameters, a part of the new wording, Lua code that returns the mocks, and the answer to a question. */
const CASES = [
  ['coophive/clean coophive=.', /deletes the local chain/, `return { eth = ${CLOSED}, jsonrpc = ${CLOSED}, http = ${CLOSED} }`],
  ['crib/purge context=x namespace=crib-a new_namespace=crib-b rpc_url=http://chain.test', /deletes the namespace crib-a/,
    `return { eth = ${CLOSED}, unpack((require('pods_for_tests').new { namespaces = { 'crib-a' } })) }`],
  ['kaleido/down', /deletes the minikube cluster/, "return { ['minikube.delete'] = {}, ['minikube.run'] = { code = 85, stdout = '' } }"],
  ['teranode/clean', /deletes these nodes/, 'return { process = {}, compose = {}, docker = { value = {} } }'],
  ['teranode/remove_miner miner=miner1', /deletes the miner miner1/, "return { unpack(require('miners_for_tests').cluster({ miners = { 'miner1' } }).calls) }"],
  ['plutus/deploy_job ops=. environment=test job=web nomad=http://nomad.test', /Deploy these changes to test/, `return {
    process = { value = { test = { web = { Job = { ID = 'web' } } } } }, ['nomad.connect'] = {},
    ['nomad.plan'] = { changed = true, text = '~ 50%s', index = 1 }, ['nomad.run_job'] = { version = 1 } }`],
  [PREPARE, /stop resolving/, `${ACCOUNT}
    world.state().records['infra.example.com'] = { Name = 'infra.example.com.', Type = 'NS', ResourceRecords = { { Value = 'ns.test.' } } }
    return { world }`],
  [PREPARE, /has never been used/, `${ACCOUNT}
    world.state().users.ada, world.state().keys.ada = true, { AccessKeyId = 'AKIALOST' }
    return { world }`, 'has_it=true'],
];

async function serveMocks(t, project, name, mocks) {
  const server = new Project(t);
  mkdirSync(project.path('.runbook'));
  for (const library of ['lib', 'tests/lib']) cpSync(join(top, 'recipes', name, library), server.path('lib'), { recursive: true });
  server.write('mocks_test.lua', `local test = require 'test'
    test('mocks', function() test.serve('${project.root}', (function() ${mocks} end)()) end)`);
  await server.serve([runbook, 'test', 'mocks_test.lua'], () => project.exists('.runbook/mocks'));
}

const questions = (events) => events.filter((event) => event.type === 'gate.opened');

for (const [command, wording, mocks, answer] of CASES) {
  const [recipe, ...parameters] = command.split(' ');
  test(`${recipe}: ${wording.source}`, async (t) => {
    const [project, installation] = [new Project(t), new Installation(t)];
    const options = { cwd: project.root, env: project.env };
    project.write('runbook.yaml', 'version: 1\nedition: 3\n');
    project.write('teranode/one/node.json', JSON.stringify(NODE));
    await serveMocks(t, project, recipe.split('/')[0], mocks);
    const ask = async () => {
      const args = ['run', recipe, ...parameters.flatMap((parameter) => ['-p', parameter]), '--mocks'];
      const { exit, events, stderr } = await installation.runbook(args, options);
      assert.equal(exit, 10, stderr + JSON.stringify(events.at(-1)));
      return questions(events)[0];
    };
    installation.installCurrent();
    const current = await ask();
    assert.match(JSON.stringify(current), wording);
    await project.sh(`${installation.program} cancel ${current.run} --mocks`);

    installation.installReleased();
    const former = await ask();
    assert.doesNotMatch(JSON.stringify(former), wording);
    await project.sh(`${installation.program} ${answer ? 'answer' : 'approve'} @last '${former.step}' ${answer ?? ''}`);

    installation.installCurrent();
    assert.deepEqual(questions(await installation.succeeds(['resume', former.run, '--mocks'], options)), []);
  });
}
