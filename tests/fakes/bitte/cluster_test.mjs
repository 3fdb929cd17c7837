// The stand-ins with the real nix, terraform, cue, sops, vault and sshd; as root, in a network of its own
// (tests/real/parts.sh). What is quoted is known of the real ones.
import { strict as assert } from 'node:assert';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { Started } from '../started.mjs';
import { Site, here } from './site.mjs';

const tf = 'clusters.infra-production.tf';

test('the flake has the workspaces and the backend of its generation', async (t) => {
  const classic = ['clients', 'consul', 'core', 'iam', 'network'];
  const remote = { remote: { organization: 'infra-ops', workspaces: [{ prefix: 'infra-production_' }] } };
  const address = 'http://127.0.0.1:1/state/infra-production/core';
  const http = { http: { address, lock_address: address, unlock_address: address } };
  for (const [generation, workspaces, backend] of [
    ['B', classic, remote],
    ['C', classic, http],
    ['D', ['app-hydrate', 'clients', 'core', 'hydrate', 'secrets-hydrate'], http],
  ]) {
    const site = await Site.make(t, { generation, backend: 'http://127.0.0.1:1', keys: 'yes' });
    assert.deepEqual(await site.eval(tf, '--apply builtins.attrNames'), workspaces);
    assert.deepEqual(await site.eval(`${tf}.core.configuration.terraform.backend`), backend);
    await site.must(`nix run .#${tf}.core.config`);
    assert.deepEqual(JSON.parse(site.read('config.tf.json')).terraform.backend, backend);
  }
});

test('the dev shell says which cluster it is for, and has the versions of its time', async (t) => {
  const site = await Site.make(t, { keys: 'yes' });
  const variables = await site.must('nix develop -c env');
  for (const line of [
    'BITTE_CLUSTER=infra-production',
    'BITTE_DOMAIN=infra.cluster.test',
    'AWS_DEFAULT_REGION=eu-central-1',
  ])
    assert.ok(variables.includes(`${line}\n`), line);
  assert.match(await site.must('nix develop -c terraform version'), /^Terraform v0\.12\.31\n/);
  assert.match(await site.must('nix develop -c cue version'), / v0\.4\.0 /);
});

test('what is missing fails as it does with the real one', async (t) => {
  const site = await Site.make(t, { core_ami: '', kms: 'arn:aws:kms:ap-south-1:123456789012:key/1' });
  const cluster = 'clusters/infra/production/default.nix';
  const fails = async (what) => {
    const { exit, err } = await site.run(`nix eval --json '.#${what}'`);
    assert.equal(exit, 1);
    return err;
  };
  const key = 'clusters.infra-production.proto.config.cluster.s3CachePubKey';
  assert.match(await fails(key), /source\/encrypted': No such file or directory/);
  await site.must(
    'mkdir encrypted && nix-store --generate-binary-cache-key infra-production-0 key encrypted/nix-public-key-file',
  );
  assert.match(await fails(key), /No such file or directory/, 'git does not track it');
  await site.must('git add encrypted');
  assert.match(await site.eval(key), /^infra-production-0:/);

  const system = 'nixosConfigurations.infra-production-core-1.config.system.build.toplevel.outPath';
  assert.match(
    await fails(system),
    /Failed assertions:\s+- secrets: source path ".*encrypted\/nomad\.json" must exist/,
  );
  const image = 'clusters.infra-production.proto.config.cluster.instances.core-1.ami';
  assert.match(await fails(image), /Please make sure the NixOS core AMI is copied to ap-south-1/);
  site.write(cluster, site.read(cluster).replace('adminNames', 'adminName'));
  assert.match(await fails(image), /The option `cluster\.adminName' does not exist/);
});

for (const terraform of ['terraform-0.12', 'tofu']) {
  test(`${terraform} makes the workspaces in their order, and replaces a machine for another image`, async (t) => {
    const site = await Site.make(t, { keys: 'yes', generation: 'C' }, { terraform });
    await site.choose('core');
    assert.match((await site.apply('core')).err, /returned 0 results/, 'core looks for the network');
    await site.choose('network');
    assert.match((await site.apply('network')).out, /Apply complete! Resources: 6 added/);
    await site.choose('clients');
    assert.match(
      (await site.apply('clients')).err,
      /ssh-infra-production\.pub/,
      'clients read the key that core makes',
    );

    await site.choose('core');
    site.skipProvisioners();
    assert.match((await site.apply('core')).out, /Apply complete! Resources: 12 added/);
    const { instances } = JSON.parse(await site.must('terraform output -json cluster'));
    assert.equal(instances['core-2'].uid, 'infra-production-core-2');
    assert.match(instances['core-2']['public-ip'], /^127\.\d+\.1\.10$/);
    assert.match(await site.must('ssh-keygen -lf secrets/ssh-infra-production'), /^4096 .*\(RSA\)/);
    await site.must(`sed -i s/ami-0bbb/ami-0ccc/ clusters/infra/production/default.nix && nix run .#${tf}.core.config`);
    assert.match(await site.must('terraform plan -input=false'), /Plan: 3 to add, 0 to change, 3 to destroy/);

    rmSync(join(site.repository, 'provisioner_override.tf.json'));
    await site.choose('clients');
    assert.match((await site.apply('clients')).out, /Apply complete!/);
    await site.choose('consul');
    assert.match((await site.apply('consul')).err, /403 \(Permission denied\)/);
    site.env.CONSUL_HTTP_TOKEN = 'token';
    assert.match((await site.apply('consul')).out, /Apply complete!/);
  });
}

/// What terraform provisions: one machine fails, and nothing happens to the others.
const failing = Object.fromEntries(
  ['core-1', 'core-2', 'core-3', 'monitoring', 'routing'].map((name) => [
    name,
    { says: `${name} was reached`, exit: 0 },
  ]),
);
failing['core-1'] = { says: 'unreachable', times: 1 };
// Else the generators of secrets meet at git's index.lock.
const oneByOne = { TF_CLI_ARGS_apply: '-parallelism=1' };

test('`bitte` works in a workspace, and goes back to the one before', async (t) => {
  const site = await Site.make(t, { keys: 'yes', secrets: 'yes' }, { environment: oneByOne });
  site.write('secrets/ca.pem', 'there is one');
  await site.choose('network');
  await site.must('bitte terraform network plan && bitte terraform network apply');
  assert.equal(await site.must('terraform workspace show; ls *.plan || :'), 'default\n');

  site.tell({ provision: failing });
  await site.must('bitte terraform core plan');
  const { exit, out, err } = await site.run('bitte terraform core apply');
  assert.equal(exit, 1, out + err);
  assert.match(out, /\(local-exec\): core-2 was reached/);
  assert.match(err, /unreachable/);
  await site.must('terraform workspace select core');
  // 0.12 looks for the state of another backend, or of another workspace, only where it is told to.
  await site.must('terraform untaint -state=terraform.tfstate.d/core/terraform.tfstate aws_instance.core-1');
  assert.match(await site.must('terraform plan -input=false'), /No changes/);
});

test('"Gen C never checks the terraform exit status"; what failed to be provisioned is tainted', async (t) => {
  const states = await Started.begin(t, 'hashicorp_cloud/hashicorp_cloud.mjs');
  const access = { TF_CLI_ARGS_init: `-backend-config=${states.folder}/access` };
  const site = await Site.make(
    t,
    { generation: 'C', backend: states.environment.CLOUD_URL, keys: 'yes', secrets: 'yes' },
    { environment: { ...oneByOne, ...states.environment, ...access } },
  );
  Object.assign(site.env, {
    ...{ BITTE_PROVIDER: 'AWS', BITTE_DOMAIN: 'infra.cluster.test', AWS_DEFAULT_REGION: 'eu-central-1' },
    AWS_ASG_REGIONS: 'eu-central-1',
  });
  const early = await site.run('bitte terraform network plan');
  assert.deepEqual([early.exit, early.err], [1, 'Error: A Nomad token should be a valid UUID\n']);
  site.env.NOMAD_TOKEN = '5ca0fc03-d625-456e-bca7-8e732309165f';
  await site.must('bitte terraform network plan && bitte terraform network apply');
  assert.match(states.read('states/infra-production/network'), /aws_vpc/);

  site.write('secrets/ca.pem', 'there is one');
  site.tell({ refuses: { 'core-2': 'InsufficientInstanceCapacity' }, provision: failing });
  await site.must('bitte terraform core plan');
  const lies = await site.run('bitte terraform core apply');
  assert.equal(lies.exit, 0);
  assert.match(lies.err, /InsufficientInstanceCapacity/);
  assert.match(lies.err, /unreachable/);
  const { resources } = JSON.parse(states.read('states/infra-production/core'));
  const [machine] = resources.find(({ type, name }) => type === 'aws_instance' && name === 'core-1').instances;
  assert.equal(machine.status, 'tainted');
  assert.match(await site.must('terraform plan -input=false'), /core-1 is tainted, so must be replaced/);
});

test('a cluster is bootstrapped: secrets, machines, certificates', async (t) => {
  const site = await Site.make(t);
  site.start('sh', join(here, '../../real/moto_server.sh'), join(site.folder, 'moto'));
  await waitUntil(() => site.run('test -e ../moto/ready').then(({ exit }) => exit === 0), { seconds: 600, every: 0.05 });
  for (const line of readFileSync(join(site.folder, 'moto/environment'), 'utf8').trim().split('\n')) {
    const [name, value] = line.split(/=(.*)/s);
    site.env[name] = value;
  }
  const kms = (await site.must('aws kms create-key --query KeyMetadata.Arn --output text')).trim();
  await site.must(`sed -i 's|arn:aws:kms:[^"]*|${kms}|' clusters/infra/production/default.nix`);
  await site.must('make && mkdir encrypted && cp secrets/nix-public-key-file encrypted && git add .');

  const generate = 'IP=127.0.0.1 nix run .#nixosConfigurations.infra-production-core-1.config.secrets.generateScript';
  const secret = async (name, key) => JSON.parse(await site.must(`sops --decrypt encrypted/${name}.json`))[key];
  await site.must(generate);
  await site.must('openssl verify -CAfile secrets/ca.pem secrets/cert.pem');
  assert.equal(await secret('consul-core', 'encrypt'), await secret('consul-clients', 'encrypt'));

  await site.startNomad();
  await site.must('nomad namespace apply forgotten');
  await site.choose('network');
  await site.apply('network');
  // A unit that is being restarted is not listed as failed, so the first restart must come after the switch has ended.
  site.tell({ machines: { all: { ready_after: 1, joins_after: 0.5, restarts_after: 3 } } });
  site.start(process.execPath, join(here, 'machines.mjs'), site.cloud);
  await site.choose('core');
  site.skipProvisioners();
  await site.apply('core');
  const machine = (name, line) => site.must(`bitte ssh ${name} -- '${line}'`);
  await waitUntil(() => site.history(/^ready core-/).length === 3, { seconds: 600 });
  assert.equal(await machine('core-2', 'hostname; cat /etc/ready'), 'core-2\ntrue');

  const provision = (name) => site.run(`bitte rebuild --only ${name}`);
  const first = await provision('core-1');
  assert.equal(first.exit, 4, first.err);
  assert.match(first.err, /warning: the following units failed: consul-policies\.service/);
  assert.match(await machine('core-1', 'readlink /run/current-system'), /-nixos-system-core-1-/);
  const spaces = await site.must('nomad namespace list -json');
  assert.deepEqual(
    JSON.parse(spaces)
      .map(({ Name }) => Name)
      .sort(),
    ['default', 'infra'],
  );
  await provision('core-2');
  await provision('core-3');
  const isDone = () => machine('core-1', 'test -e /var/lib/nomad/.bootstrap-done && echo yes');
  await waitUntil(isDone, { seconds: 600, every: 0.05, retryOn: Error });

  site.start(
    'vault',
    'server',
    '-dev',
    '-dev-no-store-token',
    '-dev-root-token-id=root',
    '-dev-listen-address=127.0.0.1:8200',
  );
  Object.assign(site.env, { VAULT_ADDR: 'http://127.0.0.1:8200', VAULT_TOKEN: 'root' });
  await waitUntil(() => site.run('vault secrets enable pki').then(({ exit }) => exit === 0), { seconds: 600, every: 0.05 });
  await site.must('bitte certs --domain infra.cluster.test && git add encrypted');
  await site.must('openssl verify -CAfile secrets/ca.pem secrets/issuing.pem');
  await site.must('bitte rebuild --only core-3');
  assert.equal(await machine('core-3', 'cat /etc/ssl/certs/full.pem'), `${site.read('secrets/full.pem')}\n`);

  // "If consul-core.json exists but consul-clients.json does not, the clients file gets a different gossip key."
  await site.must(`rm encrypted/consul-clients.json && ${generate}`);
  assert.notEqual(await secret('consul-core', 'encrypt'), await secret('consul-clients', 'encrypt'));
  // "On a fresh clone the CA is regenerated, while cert.json stays signed by the old CA."
  await site.must(`rm -r secrets && ${generate}`);
  await site.must('sops --decrypt --extract "[\\"cert\\"]" encrypted/cert.json >cert.pem');
  assert.notEqual((await site.run('openssl verify -CAfile secrets/ca.pem cert.pem')).exit, 0);
});

test('machines that have run for long lose their quorum when two are restarted at once', async (t) => {
  const site = await Site.make(t);
  site.tell({
    machines: { all: { joins_after: 600 }, 'core-3': { fails: { nomad: { says: 'no space left on device' } } } },
  });
  site.start(process.execPath, join(here, 'machines.mjs'), site.cloud, 'core-1', 'core-2', 'core-3');
  await waitUntil(() => site.history(/^ready core-/).length === 3, { seconds: 600 });
  const network = readFileSync(join(site.cloud, 'network'), 'utf8').trim();
  const options = `-i ${site.cloud}/key -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=${site.folder}/hosts`;
  const on = (place, line) => site.must(`ssh ${options} root@${network}.${place} '${line}'`);
  assert.equal(await on('0.10', 'hostname; cat /var/lib/vault/.bootstrap-done && test ! -e /etc/ready'), 'core-1\n');
  assert.equal(
    await on('2.10', 'systemctl --failed --plain --no-legend'),
    'nomad.service loaded failed failed nomad\n',
  );
  assert.match(await on('2.10', 'journalctl -u nomad -n 50'), /core-3 nomad\[\d+\]: no space left on device/);
  assert.equal(JSON.parse(await on('0.10', 'curl -s http://127.0.0.1:8500/v1/status/peers')).length, 3);
  await on('0.10', 'systemctl restart consul');
  assert.deepEqual(site.history(/quorum/), []);
  await on('1.10', 'systemctl restart consul');
  assert.deepEqual(site.history(/quorum/), ['quorum lost: core-1 core-2']);
  assert.equal(await on('2.10', 'curl -s http://127.0.0.1:8500/v1/status/leader'), '""');
});

for (const shape of ['2021', '2022']) {
  test(`the jobs of plutus-ops are valid and have ports of their own, as in ${shape}`, async (t) => {
    const site = await Site.make(t, { shape }, { script: 'plutus.mjs' });
    await site.must('cue vet -c ./...');
    const { rendered } = JSON.parse(await site.must('cue export'));
    const jobs = Object.values(rendered).flatMap((jobs) => Object.values(jobs));
    const networks = jobs.flatMap(({ Job }) => Job.TaskGroups.flatMap(({ Networks }) => Networks));
    const ports = networks.flatMap(({ ReservedPorts = [] }) => ReservedPorts.map(({ Value }) => Value));
    assert.equal(ports.length, { 2021: 33, 2022: 12 }[shape]);
    assert.equal(new Set(ports).size, ports.length);
    const printed = JSON.parse(await site.must('cue -t namespace=staging -t job=marlowe-run render'));
    assert.deepEqual(printed, rendered.staging['marlowe-run']);
    await site.must(`sed -i 's/"[0-9a-f]*"/"main"/' revisions/staging/marlowe.cue`);
    assert.match((await site.run('cue vet -c ./...')).err, /invalid value "main"/);
    assert.ok('staging' in (await site.eval('clusters.plutus-playground.proto.config.services.nomad.namespaces')));
  });
}

test('a job of plutus-ops runs on a real nomad, and answers at its port', async (t) => {
  const site = await Site.make(t, { program: join(here, 'task.mjs') }, { script: 'plutus.mjs' });
  await site.startNomad();
  await site.must('nomad namespace apply staging');
  await site.must('cue -t namespace=staging -t job=marlowe-website render >job.json && nomad job run -json job.json');
  assert.match(
    await site.must('curl -s http://127.0.0.1:1792/index.html'),
    /marlowe-website\?rev=\w{40}#marlowe-website/,
  );
});
