// What CI does after each commit, with a real nomad, nix and terraform. As root, in a network and with mounts of its own:
// sh tests/real/run.sh plutus.
import { strict as assert } from 'node:assert';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { here } from '../../fakes/bitte/site.mjs';
import { Started } from '../../fakes/started.mjs';
import { cache } from '../../support/paths.mjs';
import { Site } from './site.mjs';

test('a commit redeploys the jobs that it changes, and a person is told the rest', async (t) => {
  const states = await Started.begin(t, 'hashicorp_cloud/hashicorp_cloud.mjs');
  const site = await Site.begin(t, { settings: { backend: states.environment.CLOUD_URL, environments: 'staging' } });
  const cloud = join(site.folder, 'cloud');
  site.must(['sh', join(here, 'cloud.sh'), cloud, join(cache, 'bin/terraform')]); // which finds its login in variables
  site.env = { ...site.env, ...states.environment, PATH: `${cloud}/bin:${site.env.PATH}` };
  // What terraform has made before: the network, and a state that says nothing yet of the machines.
  const vpc = { tags: { Name: 'plutus-playground-eu-central-1' } };
  site.write('cloud/things/vpc-0.json', JSON.stringify({ type: 'aws_vpc', id: 'vpc-0', attributes: vpc }));
  const state = { version: 4, terraform_version: '0.12.31', serial: 1, lineage: 'a', outputs: {}, resources: [] };
  mkdirSync(join(states.folder, 'states/plutus-playground'), { recursive: true });
  writeFileSync(join(states.folder, 'states/plutus-playground/core'), JSON.stringify(state));
  await site.startNomad();
  await site.nomad('/v1/namespace/staging', { method: 'PUT', body: '{"Name": "staging"}' }).catch(() => {});
  const versions = async () => {
    const jobs = await site.nomad('/v1/jobs?namespace=staging');
    const all = jobs.map(({ ID }) => site.nomad(`/v1/job/${ID}?namespace=staging`));
    return Object.fromEntries((await Promise.all(all)).map(({ ID, Version }) => [ID, Version]));
  };

  const first = await site.run('redeploy_changed');
  assert.equal(first.code, 0, first.output);
  assert.deepEqual(await versions(), { 'marlowe-playground': 0, 'marlowe-run': 0, 'marlowe-website': 0, 'web-ghc-server': 0 });

  const file = 'plutus-ops/revisions/staging/marloweWebsite.cue';
  site.write(file, site.read(file).replace(/"\w+"/, `"${'a'.repeat(40)}"`));
  const cluster = 'plutus-ops/clusters/plutus/playground/default.nix';
  site.write(cluster, site.read(cluster).replace('t3a.small', 't3a.medium'));
  site.must(['git', '-C', 'plutus-ops', 'commit', '--quiet', '--all', '--message=Another website, and a larger machine']);
  const second = await site.run('redeploy_changed');
  assert.equal(second.code, 0, second.output);
  assert.deepEqual(await versions(), { 'marlowe-playground': 0, 'marlowe-run': 0, 'marlowe-website': 1, 'web-ghc-server': 0 });
  assert.match(second.output, /nix run \.#clusters\.plutus-playground\.tf\.core\.plan/);
  assert.match(second.output, /\d+ to add, \d+ to change, \d+ to destroy/);
});
