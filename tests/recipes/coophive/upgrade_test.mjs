// The local stack after an upgrade of runbook: interrupted runs and state of the released version.
// Needs what machine.mjs needs, and `tests/real/setup.sh released`.
import { strict as assert } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { Machine, api } from './machine.mjs';

const ANVIL = ['coophive/boot', '-p', 'node=anvil'];
const APPROVE = ['--approve', 'remove the chain'];
const kills = killCount(2);

/// Containers that respond like the faucet and the web application.
function writeImages(site) {
  const serve = (file, port) => `mkdir -p $(dirname /www/${file}); echo {} >/www/${file}; exec httpd -f -p ${port} -h /www`;
  writeFileSync(join(site, 'eth-faucet/Dockerfile'),
    `FROM box:1\nSTOPSIGNAL SIGKILL\nENTRYPOINT ${JSON.stringify(['sh', '-c', serve('api/info', 8080)])}\n`);
  const command = ['sh', '-c', serve('api/v1/modules', 80).replace('$', () => '$$')];
  writeFileSync(join(site, 'coophive/docker-compose.yaml'),
    JSON.stringify({ services: { api: { image: 'box:1', stop_signal: 'SIGKILL', ports: ['127.0.0.1:80:80'], command } } }));
}

test('the local stack after an upgrade', async (t) => {
  const machine = await Machine.begin(t);
  const installation = new Installation(t);
  const project = join(machine.folder, 'site/project');
  const options = { cwd: project, env: machine.environment, wrap: machine.inside.split(' ') };
  const run = (...args) => installation.succeeds(['run', ...args], options);
  const containers = async () => (await machine.ends('docker ps --all --format {{.Names}}')).split('\n').filter(Boolean).sort();
  const services = async () => (await machine.ends('ps -e -o args')).match(/^\S*node \S+(coophive|bacalhau)\.mjs/gm) ?? [];

  /// Runs a recipe with the released version, first to its end and then up to each kill point. Returns the events of
  /// the complete run.
  async function restarts(args, { prepare = async () => {}, check }) {
    installation.installReleased();
    await prepare();
    const events = await run(...args);
    for (const killAt of killPoints(t, args.join(' '), events, kills)) {
      installation.installReleased();
      await prepare();
      await installation.restartsAfterUpgrade(args, { ...options, killAt });
      await check();
    }
    return events;
  }

  writeImages(join(machine.folder, 'site'));
  await run('coophive/install');

  await t.test('a project that the released version tried to boot without Docker', async () => {
    const noDocker = { ...options, env: { ...options.env, DOCKER_HOST: `unix://${machine.folder}/no-daemon` } };
    const failed = await installation.runbook(['run', 'coophive/boot'], noDocker);
    assert.equal(failed.exit, 1);
    installation.installCurrent();
    await installation.succeeds(['run', 'coophive/status'], noDocker);
    await installation.succeeds(['run', ...ANVIL, '--restart', '--yes'], noDocker);
    assert.equal(await machine.sent(), 26);
    await installation.succeeds(['run', 'coophive/stop'], noDocker);
    await installation.succeeds(['run', 'coophive/clean', ...APPROVE], noDocker);
  });

  let stopEvents;
  await t.test('boot', async () => {
    await restarts(ANVIL, {
      prepare: async () => (stopEvents = await run('coophive/stop')),
      check: async () => assert.equal(await machine.sent(), 26),
    });
  });

  await t.test('boot and stop under a parent recipe', async () => {
    writeFileSync(join(project, 'parent.lua'), "run_recipe('coophive/stop')\nrun_recipe('coophive/boot', { node = 'anvil' })\n");
    await restarts(['parent.lua'], { check: async () => assert.equal(await machine.sent(), 26) });
  });

  await t.test('services', async () => {
    const prepare = async () => {
      const state = JSON.parse(await machine.ends(`${installation.program} state --output json`));
      for (const { key, run: owner, value } of state) {
        if (/^coophive\/running\/(?!chain)/.test(key) && value.log) {
          await machine.run(`${installation.program} services stop ${owner} ${key.split('/').at(-1)}`);
        }
      }
      assert.deepEqual(await services(), []);
    };
    await restarts(['coophive/services'], { prepare, check: async () => assert.equal((await services()).length, 5) });
    installation.installReleased();
    await prepare();
    await run('coophive/services');
    installation.installCurrent();
    const calls = (await run('coophive/services')).filter(({ type }) => type === 'call.begun');
    assert.deepEqual(calls.filter(({ primitive }) => primitive === 'service.start'), [], 'the running programs are adopted');
    assert.equal((await installation.runbook(['run', ...ANVIL, '-p', 'chain_id=5'], options)).exit, 12);
  });

  await t.test('an on-chain job that the released version has ordered', async () => {
    installation.installReleased();
    const args = ['run', 'coophive/run_job', '-p', 'on_chain=true', '--until', 'read its number'];
    const before = (await machine.ask(`${api}/deals`)).length;
    await installation.runbook(args, options);
    installation.installCurrent();
    assert.match(await machine.ends(`${installation.program} resume`, 12), /RB1208/);
    const renamed = ['submit the job on chain=order the job', 'read the job ID=read its number', 'wait for a free provider=no other job runs'];
    const answers = [...renamed.flatMap((pair) => ['--same', pair]), '--removed', 'read the accounts'];
    assert.match(await machine.ends([installation.program, 'resume', ...answers]), /< moo >/);
    assert.equal((await machine.ask(`${api}/deals`)).length, before + 1);
  });

  await t.test('faucet and saas', async () => {
    await restarts(['coophive/faucet'], { check: async () => assert.deepEqual(await containers(), ['coophive-faucet']) });
    const check = async () => assert.deepEqual(await containers(), ['coophive-faucet', 'coopsaas-api-1']);
    await restarts(['coophive/saas'], { check });
    const before = await machine.ends('docker ps --quiet');
    await run('coophive/saas');
    assert.equal(await machine.ends('docker ps --quiet'), before, 'a second run replaces no container');
    await run('coophive/saas', '-p', 'action=stop');
  });

  await t.test('stop', async () => {
    const [killAt] = killPoints(t, 'stop', stopEvents, 1);
    await installation.restartsAfterUpgrade(['coophive/stop'], { ...options, killAt });
    assert.deepEqual([await services(), await containers()], [[], []]);
  });

  await t.test('boot in Docker, and clean', async () => {
    await machine.importGethImage();
    installation.installReleased();
    const [bootKill] = killPoints(t, 'boot in Docker', await run('coophive/boot'), 1);
    const [cleanKill] = killPoints(t, 'clean', await run('coophive/clean', ...APPROVE), 1);
    await installation.restartsAfterUpgrade(['coophive/boot'], { ...options, killAt: bootKill });
    assert.ok((await machine.sent()) <= 32 + 6); // a cancel voids the open payments
    const balances = await machine.does('balances');
    assert.equal(balances.match(/ 1000 ether +100000 tokens/g)?.length, 6, balances);
    await installation.restartsAfterUpgrade(['coophive/clean', ...APPROVE], { ...options, killAt: cleanKill, resumeArgs: APPROVE });
    assert.deepEqual([await containers(), await machine.ends('docker volume ls --quiet')], [[], '']);
  });
});
