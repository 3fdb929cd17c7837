// The stand-in asked by each terraform and tofu that is in the cache of tests/real/setup.sh. A part of the second tier.
import { strict as assert } from 'node:assert';
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache, runbook } from '../../support/paths.mjs';
import { Started } from '../started.mjs';

const bin = join(cache, 'bin');
const programs = readdirSync(bin).filter((name) => /^(terraform|tofu)(-[\d.]+)?$/.test(name));
assert.ok(programs.length > 0, `${bin} has neither terraform nor tofu: sh tests/real/setup.sh terraform tofu`);

/// A folder with a configuration whose state is there. `does(words, code)` is what the program says; it must end so.
async function begin(t, program, backendOf) {
  const cloud = await Started.begin(t, 'hashicorp_cloud/hashicorp_cloud.mjs');
  const cwd = join(cloud.folder, 'checkout');
  mkdirSync(cwd);
  const write = (name) => {
    const backend = backendOf(cloud.environment.CLOUD_URL);
    writeFileSync(join(cwd, 'main.tf'), `terraform {\n${backend}\n}\noutput "cluster" {\n  value = "${name}"\n}\n`);
  };
  const does = async (words, code = 0, env = {}) => {
    const ended = await cloud.run([join(bin, program), ...words.split(' '), '-no-color'], { cwd, env });
    assert.equal(ended.code, code, `${program} ${words}: ${ended.out}${ended.error}`);
    return ended.out + ended.error;
  };
  write('first');
  return { cloud, write, does };
}

const http = (url) => {
  const address = `"${url}/state/infra-production/core"`;
  return `  backend "http" {\n    address = ${address}\n    lock_address = ${address}\n    unlock_address = ${address}\n  }`;
};

const remote = () =>
  '  backend "remote" {\n    hostname = "app.terraform.io"\n    organization = "iohk"\n' +
  '    workspaces {\n      prefix = "infra-production_"\n    }\n  }';

for (const program of programs) {
  test(`${program}: the http backend keeps states and locks them`, async (t) => {
    const { cloud, write, does } = await begin(t, program, http);
    const state = join(cloud.folder, 'states/infra-production/core');
    const isOld = program === 'terraform-0.12'; // it does not read these variables
    await does(isOld ? `init -backend-config=${cloud.folder}/access` : 'init');
    await does('plan -out core.plan');
    await does('apply core.plan');
    const saved = () => JSON.parse(cloud.read('states/infra-production/core'));
    const { lineage, outputs } = saved();
    assert.equal(outputs.cluster.value, 'first');
    write('second');
    await does('plan -out core.plan');
    await does('apply core.plan');
    assert.match(await does('apply core.plan', 1), /stale/);

    writeFileSync(`${state}.lock`, JSON.stringify({ ID: '11111111-2222-3333-4444-555555555555', Who: 'erin@laptop' }));
    assert.match(await does('plan', 1), /already locked:\s+ID=11111111-2222-3333-4444-555555555555/);
    cloud.tell({ vault_backend: true });
    const unlock = 'force-unlock -force 11111111-2222-3333-4444-555555555555';
    const run = () => cloud.run([join(bin, program), ...unlock.split(' ')], { cwd: join(cloud.folder, 'checkout') });
    // Terraform does not send the lock's ID, which the Vault backend requires. OpenTofu sends it.
    if (program !== 'tofu') {
      assert.match((await run()).error, /400/);
      cloud.tell({});
    }
    assert.equal((await run()).code, 0);

    rmSync(state);
    await does('apply -auto-approve');
    assert.notEqual(saved().lineage, lineage);
    if (!isOld) assert.match(await does('plan', 1, { TF_HTTP_PASSWORD: 'wrong' }), /requires auth/);
  });

  test(`${program}: the remote backend finds Terraform Cloud here, and the workspace that somebody made`, async (t) => {
    const { cloud, does } = await begin(t, program, remote);
    const { CLOUD_URL: url, CLOUD_TOKEN: token } = cloud.environment;
    const ask = async (path, type, attributes) => {
      const body = type && JSON.stringify({ data: { type, attributes } });
      const headers = { authorization: `Bearer ${token}` };
      const answer = await fetch(`${url}/api/v2/${path}`, { method: type ? 'POST' : 'GET', headers, body });
      return (await answer.json()).data;
    };
    assert.match(await does('init', 1), /organization\s+"?iohk"?/);
    await ask('organizations', 'organizations', { name: 'iohk', email: 'a@example.com' });
    const name = 'infra-production_core';
    const { id } = await ask('organizations/iohk/workspaces', 'workspaces', { name, operations: false });
    const env = { TF_WORKSPACE: 'core' };
    await does('init', 0, env);
    await does('plan -out core.plan', 0, env);
    await does('apply core.plan', 0, env);
    const { relationships } = await ask(`workspaces/${id}/current-state-version`);
    const output = await ask(`state-version-outputs/${relationships.outputs.data[0].id}`);
    assert.equal(output.attributes.value, 'first');
  });
}

const cloudBlock = () =>
  '  cloud {\n    hostname = "app.terraform.io"\n    organization = "iohk"\n' +
  '    workspaces {\n      name = "infra-production_core"\n    }\n  }';

for (const program of programs) {
  for (const [kind, backend, workspace] of [
    ['the remote backend with a prefix', remote, 'core'],
    ['a cloud block', cloudBlock, 'infra-production_core'],
  ]) {
    if (program.startsWith('terraform-0.') && backend === cloudBlock) continue; // the block needs 1.1
    test(`${program}: runbook connects to ${kind} without creating a workspace`, async (t) => {
      const { cloud } = await begin(t, program, backend);
      const { CLOUD_URL: url, CLOUD_TOKEN: token } = cloud.environment;
      const headers = { authorization: `Bearer ${token}` };
      const create = (path, attributes) =>
        fetch(`${url}/api/v2/${path}`, { method: 'POST', headers, body: JSON.stringify({ data: { attributes } }) });
      await create('organizations', { name: 'iohk', email: 'a@example.com' });
      await create('organizations/iohk/workspaces', { name: 'infra-production_core', operations: false });
      const name = program.split('-')[0];
      symlinkSync(join(bin, program), join(cloud.folder, name));
      const cwd = join(cloud.folder, 'checkout');
      const connect = (wanted) => {
        const call = `require('terraform').connect { program = '${name}', workspace = '${wanted}' }`;
        writeFileSync(join(cwd, 'r.lua'), `step('connect', function() ${call} end)`);
        const env = { PATH: `${cloud.folder}:${process.env.PATH}` };
        return cloud.run([runbook, 'run', 'r.lua', '--fresh'], { cwd, env });
      };
      assert.match((await connect('typo')).error, /RB3503/);
      const { code, error } = await connect(workspace);
      assert.equal(code, 0, error);
      assert.equal(cloud.count('POST workspaces'), 1);
    });
  }
}
