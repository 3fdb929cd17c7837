// The fake AWS account and machines on which the tests run bitte/bootstrap, and checks of the resulting cluster.
import { strict as assert } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Site } from '../../fakes/bitte/site.mjs';
import { Started } from '../../fakes/started.mjs';
import { top } from '../../support/paths.mjs';
import { environment } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Servers } from './servers.mjs';

const gates = ['the repository', 'network', 'core', 'consul', 'clients'].map((name) => `approve ${name}`);
export const cluster = 'infra-production';
export const google = { client_id: '1-a.apps.googleusercontent.com', client_secret: 'correct-horse' };

export const oauthAnswers = Object.entries(google).flatMap((pair) => ['--answer', `create a Google OAuth client.${pair.join('=')}`]);

/// Flags that approve every gate and enter the OAuth client.
export const answers = [...gates.flatMap((name) => ['--approve', name]), ...oauthAnswers];

/// An AWS account with a key, images and two admins, and a skeleton that belongs to others.
export async function makeSiteWithoutMachines(t, settings, terraform = 'terraform-0.13') {
  const aws = await Started.begin(t, 'aws/aws.mjs');
  const states = await Started.begin(t, 'hashicorp_cloud/hashicorp_cloud.mjs');
  const variables = { ...aws.environment, ...states.environment, AWS_PROFILE: 'cluster', AWS_REGION: 'eu-central-1' };
  const others = { cluster: 'other/playground', keys: 'yes', secrets: 'yes' };
  const site = await Site.make(t, { ...others, ...settings }, { terraform, environment: variables });
  const ask = (line) => site.must(`aws --output text ${line}`, site.folder).then((text) => text.trim());
  site.user = await ask('sts get-caller-identity --query Arn');
  await ask('iam create-user --user-name grace');
  site.key = await ask('kms create-key --query KeyMetadata.Arn');
  const register = (name) => ask(`ec2 register-image --name ${name} --root-device-name /dev/xvda --query ImageId`);
  site.images = { core_image: await register('core'), client_image: await register('client') };
  site.aws = aws;
  site.states = states;
  await site.must('git config --global user.name Ada && git config --global user.email ada@example.com', site.folder);
  site.ours = join(site.folder, 'ours');
  // The project is also the home directory. nix's store and cache are no inputs of a run.
  for (const name of ['.nix', '.cache']) {
    mkdirSync(join(site.folder, name), { recursive: true });
    writeFileSync(join(site.folder, name, 'CACHEDIR.TAG'), 'Signature: 8a477f597d28d172789f06886806bc55\n');
  }
  return site;
}

/// The same, with a fake for each machine that terraform creates.
export async function makeSite(...options) {
  const site = await makeSiteWithoutMachines(...options);
  site.start(process.execPath, join(top, 'tests/fakes/bitte/machines.mjs'), site.cloud);
  return site;
}

/// Adds a line of NixOS configuration to the default.nix of a cluster; by default, that of the skeleton.
export function configure(site, line, file = 'clusters/other/playground/default.nix') {
  site.write(file, site.read(file).replace('  cluster = {', `  ${line}\n  cluster = {`));
}

/// Parameters as words of a command line.
export const asked = (given) =>
  Object.entries(given).flatMap(([name, value]) => (value === undefined ? [] : ['-p', `${name}=${value}`]));

/// The -p flags of bootstrap. `more` has the terraform backend, and whatever else differs.
export function parameters(site, more) {
  const given = {
    cluster,
    domain: 'infra.example.org',
    profile: 'cluster',
    admins: `${site.user.split('/').at(-1)},grace`,
    folder: 'ours',
    skeleton: 'infra-ops',
    kms: site.key,
    bucket: 'infra-bucket',
    ...site.images,
    ...more,
  };
  return asked(given);
}

export const behindHttp = ({ env }) => ({ state_user: env.TF_HTTP_USERNAME, state_url: `${env.CLOUD_URL}/state` });

/// The servers begin with the secrets that the recipe has made.
export async function startServers(t, site, { hasPublicCertificate = true } = {}) {
  // Otherwise a fast run would find a made-up token on core-1.
  site.told = { ...site.told, machines: { all: { awaits_nomad_token: true } } };
  site.tell(site.told);
  const servers = new Servers(t, { folder: join(site.folder, 'servers'), repository: site.ours, environment: site.env });
  const last = join(site.ours, 'encrypted/nomad.json');
  await waitUntil(() => site.isOver || statSync(last, { throwIfNoEntry: false })?.size > 0, { seconds: 600 });
  await servers.startVault(site.user, site.env.AWS_ENDPOINT_URL);
  if (hasPublicCertificate) await servers.storePublicCertificate();
  const acl = await site.must(`nix eval --json .#nixosConfigurations.${cluster}-core-1.config.services.consul.acl`, site.ours);
  await servers.startConsul(JSON.parse(acl));
  site.told = { ...site.told, machines: { all: { real_consul: true, nomad_token: await servers.startNomad() } } };
  site.tell(site.told);
  return servers;
}

export const verify = (site, ...words) =>
  execFileSync('openssl', ['verify', ...words], { cwd: join(site.ours, 'secrets'), env: environment(), encoding: 'utf8' });

/// What terraform has made of a type, and not removed: attributes.
export function things(site, type) {
  const folder = join(site.cloud, 'things');
  const all = readdirSync(folder).map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
  return all.filter((one) => one.type === type).map(({ attributes }) => attributes);
}

export function isWhole(site) {
  assert.match(verify(site, '-CAfile', 'ca.pem', 'issuing.pem'), /OK/);
  assert.match(verify(site, '-CAfile', 'ca.pem', '-untrusted', 'full.pem', 'cert.pem'), /OK/);
  const made = site.history(/^made aws_instance/);
  assert.equal(made.length, 5, made.join('\n'));
  assert.deepEqual(site.history(/^destroyed|^quorum lost/), []);
  const subnets = things(site, 'aws_subnet').filter(({ tags }) => tags.Name.startsWith('core-'));
  assert.deepEqual(subnets.map((one) => one.availability_zone).sort(), ['a', 'b', 'c'].map((zone) => `eu-central-1${zone}`));
}
