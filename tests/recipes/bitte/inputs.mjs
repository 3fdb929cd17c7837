// Changes each input of bitte/bootstrap for a finished cluster of generation B, whose state is in Terraform Cloud.
import { strict as assert } from 'node:assert';
import { join } from 'node:path';

import { runbook, top } from '../../support/paths.mjs';
import { start } from '../../support/processes.mjs';
import { answers, behindHttp, parameters, things } from './cluster.mjs';

const RECIPE = join(top, 'recipes/bitte/bootstrap.lua');
const CLUSTER_FILE = '../ours/clusters/infra/production/default.nix';
const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGRhdmVz dave';
const BACKEND_GATE = /waiting +approve the backend change/;

/// By parameter: `set` has the changed parameters, `env` the changed variables, and `stops` the reason for the failure.
function rejectedChanges(site) {
  const notInCloud = { email: undefined, invite: undefined };
  const inHttp = { ...notInCloud, ...behindHttp(site) };
  const moved = ['--approve', 'approve the backend change'];
  const { core_image: core, client_image: client } = site.images;
  return {
    admins: { set: { admins: site.user.split('/').at(-1) }, stops: /adminNames is \[ "grace" "operator" \], not/ },
    backend: { set: { ...notInCloud, backend: 'local' }, stops: BACKEND_GATE },
    bucket: { set: { bucket: 'another' }, stops: /s3Bucket is "infra-bucket", not "another"/ },
    client_image: { set: { client_image: core }, stops: /the AMI of client-eu-central-1\S+ is/ },
    client_images: { set: { client_images: `{"eu-central-1":"${core}"}`, client_image: undefined }, stops: /the AMI of client-/ },
    cluster: { set: { cluster: 'infra-staging' }, stops: /has the clusters infra-production; expected infra-staging/ },
    core_image: { set: { core_image: client }, stops: /the AMI of core-1 is/ },
    core_nodes: { set: { core_nodes: 5 }, stops: /the number of core nodes is 3, not 5/ },
    domain: { set: { domain: 'new.example.org' }, stops: /domain is "infra.example.org", not "new.example.org"/ },
    email: { set: { email: 'eve@example.com' }, stops: /exists with the e-mail address ada@example.com/ },
    folder: { set: { folder: 'theirs' }, stops: /already has machines, but its repository is not in \S+theirs/ },
    kms: { set: { kms: `${site.key}0` }, stops: /kms is "arn:/ },
    organization: { set: { organization: 'another' }, stops: BACKEND_GATE },
    profile: { set: { profile: 'stranger' }, stops: /the admin \w+ has no IAM user/ },
    region: { set: { region: 'us-east-2' }, stops: /its key are in eu-central-1, but this run is for us-east-2/ },
    settings: { set: { settings: '{"extraAcmeSANs":["a.org"],"vpc":{"cidr":"172.16.0.0/16"}}' }, stops: /parameters: extraAcmeSANs is \[ \], not \[ "a.org" \](?!;)/ },
    skeleton: { set: { skeleton: 'another' }, stops: /was created from the skeleton infra-ops/ },
    skeleton_url: { set: { skeleton: undefined, skeleton_url: 'http://127.0.0.1:1/ops.git' }, stops: /was created from the skeleton/ },
    ssh_keys: { set: { ssh_keys: KEY }, stops: /authorizedKeys.keys is \[ \], not/ },
    state_password: { set: inHttp, env: { TF_HTTP_PASSWORD: 'another-password' }, flags: moved, stops: /RB3510/ },
    state_url: { set: inHttp, stops: BACKEND_GATE },
    state_user: { set: { ...inHttp, state_user: 'another' }, flags: moved, stops: /RB3510/ },
    terraform_token: { env: { TFE_TOKEN: 'another-token' }, stops: /401/ },
  };
}

/// Checks that a run applies each parameter and an edit of the repository, or stops and says why. `original` has the
/// parameters of the first run.
export async function changeEachInput(t, site, original) {
  const call = (args, env) => start([runbook, ...args], { cwd: site.folder, env: { ...site.env, ...env } }).ended;
  const run = ({ set, env, flags = [] }) =>
    call(['run', RECIPE, ...parameters(site, { ...original, ...set }), ...flags, '--output', 'plain'], env);

  const rejected = rejectedChanges(site);
  const { params } = JSON.parse((await call(['show', RECIPE, '--output', 'json'])).stdout);
  assert.deepEqual(params.map(({ name }) => name).sort(), [...Object.keys(rejected), 'invite'].sort());

  const history = site.history(/^made|^destroyed/);
  for (const [name, change] of Object.entries(rejected)) {
    await t.test(`another ${name} stops the run`, async () => {
      const { code, output } = await run(change);
      const { state } = JSON.parse((await call(['status', '@last', '--output', 'json'])).stdout);
      if (!['ok', 'cancelled'].includes(state)) assert.equal((await call(['cancel', '@last'], change.env)).code, 0);
      assert.notEqual(code, 0, output);
      assert.match(output.replace(/\s+/g, ' '), change.stops);
      assert.deepEqual(site.history(/^made|^destroyed/), history);
    });
  }

  await t.test('an invitation and an edit of the repository are applied', async () => {
    const edited = site.read(CLUSTER_FILE)
      .replace('lib.mkForce [ ]', `lib.mkForce [ "${KEY}" ]`)
      .replace('desiredCapacity = 2', 'desiredCapacity = 1')
      .replace('What runs at', 'The shop of');
    site.write(CLUSTER_FILE, edited);
    const { code, output } = await run({ set: { invite: 'dave@example.com', ssh_keys: KEY }, flags: answers });
    assert.equal(code, 0, output);
    assert.equal(site.states.read('requests').match(/^POST \S+ 201 \S+organization-memberships/gm).length, 2);
    assert.equal(Number(things(site, 'aws_autoscaling_group')[0].desired_capacity), 1);
    const { public_ip: address } = things(site, 'aws_instance').find(({ tags }) => tags.Name === 'core-1');
    assert.match(await site.must(`ssh -F secrets/ssh_config root@${address} cat /run/current-system/namespaces.json`, site.ours), /The shop/);
  });
}
