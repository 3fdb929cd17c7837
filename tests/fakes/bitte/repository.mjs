// Makes the git repository of a bitte cluster:  node tests/fakes/bitte/repository.mjs FOLDER [NAME=VALUE]…
// README.md says what each setting does.
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, renameSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { Checkout, fail, readArguments } from './checkout.mjs';

const { folder, settings } = readArguments({
  admin: 'grace.hopper',
  backend: 'https://vbk.stranger.test',
  bucket: 'infra-ops',
  client_ami: 'ami-0aaaaaaaaaaaaaaaa',
  cluster: 'infra/production',
  core_ami: 'ami-0bbbbbbbbbbbbbbbb',
  cores: '3',
  domain: 'infra.cluster.test',
  generation: 'B',
  keys: 'no',
  kms: 'arn:aws:kms:eu-central-1:123456789012:key/11111111-2222-3333-4444-555555555555',
  name: undefined, // that of `cluster`
  organisation: 'infra-ops',
  peering_options: 'no',
  programs: '/usr/bin',
  secrets: 'no',
});
if (!/^[BCD]$/.test(settings.generation)) fail('generation is B, C or D');
if (existsSync(folder)) fail(`${folder} is there already`);
settings.name ??= settings.cluster.replaceAll('/', '-');
settings.namespace = dirname(settings.cluster);
settings.region = settings.kms.split(':')[3];

/// An ed25519 pair as `nix-store --generate-binary-cache-key` writes it.
function newCacheKey() {
  const { d, x } = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' });
  const [seed, open] = [d, x].map((text) => Buffer.from(text, 'base64url'));
  const named = (bytes) => `${settings.name}-0:${bytes.toString('base64')}`;
  return { secret: named(Buffer.concat([seed, open])), open: named(open) };
}
const key = newCacheKey();
settings.public_key = key.open;

/// Cores stand in three subnets, by turns.
const image = settings.core_ami && `\n        ami = "${settings.core_ami}";`;
settings.instances = Array.from({ length: Number(settings.cores) }, (_, index) => {
  const subnet = index % 3;
  return `      core-${index + 1} = {
        instanceType = "t3a.xlarge";
        privateIP = "172.16.${subnet}.${10 + Math.floor(index / 3)}";
        subnet = cluster.vpc.subnets.core-${subnet + 1};${image}
        volumeSize = 100;
      };
`;
}).join('\n');

const checkout = new Checkout(folder);
checkout.copy('repository');
for (const name of ['flake.nix', 'jobs/web.nix', 'cluster.nix']) checkout.fill(name, settings);
const place = `clusters/${settings.cluster}/default.nix`;
checkout.write(place, '');
renameSync(join(folder, 'cluster.nix'), join(folder, place));
renameSync(join(folder, 'gitignore'), join(folder, '.gitignore'));
const { generation, programs, backend } = settings;
checkout.write(
  'bitte/settings.json',
  `${JSON.stringify({ generation, programs: resolve(programs), backend, peeringOptions: settings.peering_options === 'yes' }, null, 2)}\n`,
);

if (settings.keys === 'yes') {
  checkout.write('encrypted/nix-public-key-file', key.open);
  checkout.write('secrets/nix-public-key-file', key.open);
  checkout.write('secrets/nix-secret-key-file', key.secret, 0o600);
}
// Those of a cluster that lives: nobody else can decrypt them.
if (settings.secrets === 'yes') {
  const text = JSON.stringify({ data: 'ENC[AES256_GCM,data:c3RyYW5nZXI=]', sops: { kms: [{ arn: settings.kms }] } });
  for (const name of ['ca', 'cert', 'consul-core', 'consul-clients', 'nomad', 'nix-cache', 'docker-passwords'])
    checkout.write(`encrypted/${name}.json`, `${text}\n`);
  checkout.write('encrypted/oauth-secrets', `${text}\n`);
}
checkout.commit('A cluster');
