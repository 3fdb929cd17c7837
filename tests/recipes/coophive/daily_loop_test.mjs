// Edits a contract and the Go program, and checks that the README's command runs the new code. Hardhat, anvil and the Go
// compiler are real. Only `services` has Docker, and runbook is not on PATH.
import { strict as assert } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook, top } from '../../support/paths.mjs';
import { environment } from '../../support/processes.mjs';
import { Machine, api } from './machine.mjs';

/// A Go program that prints its version, and then becomes the fake coophive.
const goProgram = (fake) => `package main

import "os"
import "syscall"

func main() {
	println("version one")
	panic(syscall.Exec("${fake}", os.Args, os.Environ()))
}
`;

// An eighth deploy script, with a linked library, an immutable and a proxy.
const extraContracts = `// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;
library Numbers { function one() external pure returns (uint256) { return 1; } }
contract Linked { uint256 public immutable limit = 100; function one() external pure returns (uint256) { return Numbers.one(); } }
contract Upgradable { function two() external pure returns (uint256) { return 2; } }
`;
const extraScript = `export default async ({ deployments: { deploy }, getNamedAccounts }: any) => {
  const from = (await getNamedAccounts()).admin;
  await deploy('Linked', { from, libraries: { Numbers: (await deploy('Numbers', { from })).address } });
  await deploy('Upgradable', { from, proxy: true });
};
`;

function edit(file, before, after) {
  const text = readFileSync(file, 'utf8');
  assert.ok(text.includes(before), `${file} has no ${before}`);
  writeFileSync(file, text.replace(before, after));
}

test('the daily loop', async (t) => {
  const machine = await Machine.begin(t);
  const checkout = join(machine.folder, 'site/coophive');
  const contracts = join(checkout, 'hardhat/contracts');
  const typed = (command, exit) => machine.ends(command.replace(/^runbook run recipes/, `${runbook} run ${top}recipes`), exit);
  const readme = readFileSync(join(top, 'recipes/coophive/README.md'), 'utf8');
  const documented = (edited) => new RegExp(`^\\| ${edited} \\| \`(runbook run [^\`]*)\``, 'm').exec(readme)[1];
  const solverLog = async () => readFileSync(/\/\S+solver\.log/.exec(await machine.does('status'))[0], 'utf8');

  for (const name of ['go', 'runbook']) rmSync(join(machine.folder, name));
  const { HOME, XDG_CACHE_HOME, GOCACHE } = process.env; // to find the user's build cache
  const env = environment({ HOME, XDG_CACHE_HOME, GOCACHE });
  machine.environment.GOCACHE = execFileSync('go', ['env', 'GOCACHE'], { env, encoding: 'utf8' }).trim();
  writeFileSync(join(checkout, 'main.go'), goProgram(join(machine.folder, 'coophive')));
  writeFileSync(join(contracts, 'Extra.sol'), extraContracts);
  writeFileSync(join(checkout, 'hardhat/deploy/008_extra.ts'), extraScript);
  await machine.does('install');
  writeFileSync(join(machine.folder, 'clean.sh'), machine.recipe('clean', "--approve 'remove the chain'"));
  const withoutDocker = (command, exit) => machine.ends(`env DOCKER_HOST=unix://${machine.folder}/no-daemon ${command}`, exit);

  await t.test('boot continues with anvil, as its hint says', async () => {
    const [, resume] = /runbook (resume -p node=anvil --may-change node)/.exec(await withoutDocker(machine.recipe('boot'), 1));
    await withoutDocker(`${runbook} ${resume}`);
    await machine.does('services');
    assert.match(await solverLog(), /version one/);
  });

  await t.test('an edited Go program runs', async () => {
    edit(join(checkout, 'main.go'), 'version one', 'version two');
    assert.match(await typed(documented('The Go program')), /bacalhau is already running/);
    assert.match(await solverLog(), /version two/);
  });

  await t.test('boot ignores an edited comment, and reports edited code without sending anything', async () => {
    const sent = await machine.sent();
    edit(join(contracts, 'CoopHiveOnChainJobCreator.sol'), '/// Gets the result', '/// Receives the result');
    edit(join(contracts, 'Extra.sol'), 'limit = 100', 'limit = 101');
    edit(join(contracts, 'Extra.sol'), 'return 2', 'return 3');
    const output = await machine.does('boot', '-p node=anvil', 12);
    assert.match(output, /since they were deployed: Linked, Upgradable_Implementation\n/);
    assert.equal(await machine.sent(), sent);
    assert.match(await typed(/runbook run .*redeploy=true/.exec(output)[0]), /chain is already running/);
  });

  await t.test('an edited contract runs, on the same chain', async () => {
    const sent = await machine.sent();
    edit(join(contracts, 'ExampleClient.sol'), 'cowsay:v0.0.1', 'cowsay:v0.0.2');
    edit(join(checkout, 'main.go'), 'version two', 'version three');
    await typed(documented('A contract or deploy script'));
    assert.equal(await machine.sent(), sent + 20 + 4 + 6); // CoopHive's scripts, the eighth script, and tokens
    assert.match(await solverLog(), /version three/);
    assert.match(await machine.does('run_job', '-p on_chain=true'), /result: Qm/);
    assert.match(JSON.stringify(await machine.ask(`${api}/deals`)), /"hash":"v0\.0\.2"/);
  });

  await t.test('the offer follows offer_gpu when the solver is restarted', async () => {
    await machine.does('services', '-p restart=solver -p offer_gpu=true');
    const offers = await machine.ask(`${api}/resource_offers?active=true`);
    assert.deepEqual(offers.map((offer) => offer.job_offer.spec.gpu), [1]);
  });

  await t.test('in another directory, stop and clean report the running stack, and keep its records', async (t) => {
    const project = machine.directory;
    t.after(() => (machine.directory = project));
    machine.directory = checkout;
    assert.match(await machine.does('stop', '', 12), /a chain that this project did not start.*; a solver/);
    assert.match(await machine.ends(`sh ${machine.folder}/clean.sh`, 12), /nothing was removed/);
    assert.ok(existsSync(join(checkout, 'hardhat/deployments/geth/CoopHiveController.json')));
  });

  await t.test('stop ends the client of a killed job, whose resume then advises against a second job', async () => {
    machine.tell('bacalhau', { takes: 600 });
    await machine.kill(await machine.until('Deal agreed', machine.recipe('run_job')));
    assert.match(await machine.ends('ps -e -o args'), /run cowsay/);
    await machine.does('stop');
    assert.doesNotMatch(await machine.ends('ps -e -o args'), /run cowsay/);
    const rejected = await machine.ends(`${runbook} resume`, 12);
    assert.match(rejected, /RB0106/);
    assert.match(await machine.resumesAsHinted(rejected, 12), /submits a job[^]*Next:.*\n.*\n +\S*runbook cancel[^]*--rerun 'submit the job'/);
  });

  await t.test('stop and clean need no Docker', async () => {
    await withoutDocker(machine.recipe('stop'));
    assert.equal((await machine.does('status')).match(/is not started/g).length, 7);
    await withoutDocker(`sh ${machine.folder}/clean.sh`);
  });
});
