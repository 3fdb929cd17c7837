// Copies plutus-ops and bitte, and adapts the copies to a network that has only the test's mocks.
import { strict as assert } from 'node:assert';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { top } from '../../../support/paths.mjs';
import { awsUrl, metadataUrl } from './cloud.mjs';

// Exact revisions, because another one might contact addresses that EDITS does not replace.
const REVISIONS = { bitte: 'c17639f5', 'nixpkgs.lib': '903b6938', 'plutus-ops': 'd47a9c8' };

const METADATA = /http:\/\/169\.254\.169\.254/g;
const CLOUD_JOIN = /"provider=aws [^"]*"/g;
const EDITS = [
  ['bitte/modules/vault.nix', METADATA, metadataUrl],
  ['bitte/profiles/bootstrap.nix', METADATA, metadataUrl],
  ['bitte/profiles/consul/default.nix', /^ *server=(?!\/consul\/).*\n/gm, ''],
  ['bitte/profiles/consul/default.nix', CLOUD_JOIN, ''],
  ['bitte/profiles/nomad/server.nix', CLOUD_JOIN, ''],
  // Current Vault agents accept templates only as a list.
  ['bitte/modules/vault-agent.nix', /templates( = lib\.mapAttrs)/, 'template$1ToList'],
  ['plutus-ops/clusters/plutus/playground/default.nix', /(desiredCapacity =) 8/, '$1 1'],
];

const EMPTY_MODULES = ['profiles/headless', 'virtualisation/amazon-image', 'virtualisation/ec2-data'];

function writeNixpkgs(site) {
  const folder = join(site.folder, 'nixpkgs');
  cpSync(new URL('nixpkgs', import.meta.url), folder, { recursive: true });
  cpSync(join(site.folder, 'nixpkgs.lib/lib'), join(folder, 'lib'), { recursive: true });
  cpSync(join(top, 'tests/fakes/bitte/repository/bitte'), join(folder, 'fake'), { recursive: true });
  for (const name of EMPTY_MODULES) {
    const file = join(folder, `nixos/modules/${name}.nix`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '{ }\n');
  }
  const forWorkspaces = { generation: 'C', backend: site.env.CLOUD_URL, peeringOptions: true, programs: join(site.cloud, 'bin') };
  writeFileSync(join(folder, 'settings.json'), JSON.stringify({ awsUrl, path: site.env.PATH, ...forWorkspaces }));
}

/// Creates the skeleton in the site's directory, and returns its path.
export async function makeSkeleton(site) {
  for (const [name, revision] of Object.entries(REVISIONS)) {
    const checkout = resolve(process.env.RUNBOOK_BITTE_CHECKOUTS, name);
    await site.must(`set -o pipefail; git -C '${checkout}' archive --prefix ${name}/ ${revision} | tar -x`, site.folder);
  }
  for (const [name, pattern, replacement] of EDITS) {
    const file = join(site.folder, name);
    const text = readFileSync(file, 'utf8');
    const edited = text.replace(pattern, replacement);
    assert.ok(edited !== text, `${name} does not match ${pattern}`);
    writeFileSync(file, edited);
  }
  writeNixpkgs(site);

  const skeleton = join(site.folder, 'plutus-ops');
  writeFileSync(join(skeleton, 'flake.nix'), `{
  inputs.bitte = { url = "path:${site.folder}/bitte"; flake = false; };
  inputs.nixpkgs = { url = "path:${site.folder}/nixpkgs"; flake = false; };
  outputs = inputs: import inputs.nixpkgs inputs;
}
`);
  rmSync(join(skeleton, 'flake.lock'));
  await site.must('nix flake lock', skeleton);
  return skeleton;
}
