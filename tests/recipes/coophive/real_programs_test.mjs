// The README's commands with the real CoopHive, bacalhau and contracts, in a network without an outside route.
// README.md in this directory lists what it needs.
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdirSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { waitForServer } from '../../support/wait.mjs';
import { Machine, api } from './machine.mjs';

const MODULE = '/tmp/coophive/data/repos/coophive/coophive-module-cowsay';

/** Runs a shell script on the machine. */
function shell(machine, script) {
  writeFileSync(join(machine.folder, 'script.sh'), script);
  return machine.ends(`sh -e ${machine.folder}/script.sh`);
}

/** Replaces the fakes. The fake `go build` copies the binary, and the checkout already has its packages. */
async function installPrograms(machine) {
  const { folder } = machine;
  const checkout = realpathSync(process.env.RUNBOOK_COOPHIVE_CHECKOUT);
  copyFileSync(process.env.RUNBOOK_COOPHIVE, join(folder, 'coophive'));
  copyFileSync(process.env.RUNBOOK_BACALHAU, join(folder, 'bacalhau'));
  writeFileSync(join(folder, 'yarn'), '#!/bin/sh\ncase $1 in install) ;; --version) echo 1.22.22 ;; *) exit 97 ;; esac\n');
  rmSync(join(folder, 'site/coophive'), { recursive: true });
  symlinkSync(checkout, join(folder, 'site/coophive'));
  // The programs write to fixed paths in /tmp and /var/tmp. The checkout keeps its path, which Hardhat's cache contains.
  await shell(machine, `
    mkdir -p /run/upper /run/work /run/private/tmp /run/private/var/tmp
    mount -t overlay -o lowerdir=${checkout},upperdir=/run/upper,workdir=/run/work overlay ${checkout}
    for kept in ${checkout} ${folder} ${top}; do mount --mkdir --rbind $kept /run/private$kept; done
    mount --rbind /run/private/tmp /tmp
    mount --rbind /run/private/var/tmp /var/tmp`);
}

/** Puts a module into CoopHive's cache, in place of cowsay. It prints its message, and fails for "fail" and "no-image". */
async function installModule(machine) {
  const [registry, source] = ['registry', 'module'].map((name) => join(machine.folder, name));
  const server = machine.start(`sh ${top}tests/real/registry.sh ${registry}`); // bacalhau needs an image with a repository digest
  await waitForServer(server, () => existsSync(join(registry, 'ready')), { seconds: 600 });
  const image = `${readFileSync(join(registry, 'address'), 'utf8').trim()}/box`;
  mkdirSync(source);
  writeFileSync(join(source, 'module.coophive'), `{
    "machine": { "cpu": 100, "ram": 50 },
    "job": { "APIVersion": "V1beta1", "Spec": {
      "Engine": "Docker", "Verifier": "Noop", "PublisherSpec": { "Type": "IPFS" }, "Deal": { "Concurrency": 1 }, "Timeout": 600,
      "Docker": {
        "Image": "${image}:{{if eq .Message \`"no-image"\`}}missing{{else}}1{{end}}",
        "Entrypoint": ["sh", "-c", "[ $0 != fail ] || { echo failed on request >&2; exit 3; }; echo message: $0", {{.Message}}]
      }
    } }
  }`);
  await shell(machine, `
    docker tag box:1 ${image}:1
    docker push ${image}:1
    cd ${source}
    git init
    git add .
    git -c user.name=test -c user.email=test@example.com commit -m module
    git tag v0.0.1
    git clone ${source} ${MODULE}`);
}

test('the local stack with the real programs', async (t) => {
  const machine = await Machine.begin(t);
  await machine.importGethImage();
  await installPrograms(machine);
  await installModule(machine);
  const dealCount = async () => (await machine.ask(`${api}/deals`)).length;
  const onChain = (message, exit) => machine.does('run_job', `-p on_chain=true -p inputs={"Message":"${message}"}`, exit);

  await machine.does('install');
  await machine.does('boot');
  await machine.isResumed('services', 'running     start bacalhau');

  await t.test('a job completes once, through a kill', async () => {
    const [, resumed] = await machine.isResumed('run_job', 'running     wait for the job\n');
    assert.match(resumed, /message: moo/);
    assert.equal(await dealCount(), 1);
  });

  await t.test('after a restart of the chain, a job waits for services and then completes', async () => {
    await machine.restartChain();
    const failed = await machine.does('run_job', '', 1);
    assert.match(failed, /solver lost its connection to the chain[^]*coophive\/services/);
    assert.equal(await dealCount(), 1);
    assert.deepEqual((await machine.does('services')).match(/\S+ is already running/g), ['bacalhau is already running']);
    assert.match(await machine.resumesAsHinted(failed), /message: moo/);
  });

  await t.test('an unchanged rerun restarts nothing and orders nothing', async () => {
    assert.equal((await machine.does('services')).match(/is already running/g).length, 5);
    assert.equal(await dealCount(), 1);
  });

  await t.test('an on-chain job prints its output, and a failed one fails the run', async () => {
    assert.match(await onChain('hello', 0), /message: hello/);
    assert.match(await onChain('fail', 1), /the job exited with code 3: failed on request/);
    assert.match(await onChain('no-image', 1), /the job failed: [^]*Got bacalhau job ID/);
  });

  assert.equal((await machine.does('balances')).match(/ ether +\S+ tokens/g).length, 7);
  await machine.does('stop');
  await shell(machine, machine.recipe('clean', "--approve 'remove the chain'"));
  assert.equal(await machine.ends('docker ps --all --quiet --filter name=coophive-geth'), '');
});
