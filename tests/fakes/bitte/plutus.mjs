// Makes a checkout in the shape of plutus-ops:  node tests/fakes/bitte/plutus.mjs FOLDER [NAME=VALUE]…
// README.md says what each setting does.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { Checkout, fail, readArguments } from './checkout.mjs';

const { folder, settings } = readArguments({
  backend: 'https://vbk.stranger.test',
  domain: 'plutus.test',
  environments: '',
  generation: 'C',
  program: '',
  programs: '/usr/bin',
  shape: '2021',
});
if (!['2021', '2022'].includes(settings.shape)) fail('shape is 2021 or 2022');
const isNew = settings.shape === '2022';

// `space` is nomad's namespace, `part` that of the address, `name` the folder of revisions. In 2022 ports are optional.
const all = [
  { space: 'production', part: 'prod', name: 'production', variant: 'marlowe', port: 1776, says: 'Marlowe Production' },
  { space: 'staging', part: 'staging', name: 'staging', variant: 'marlowe', port: 1787, says: 'Staging' },
  {
    space: 'hernan',
    part: 'hernan',
    name: 'hernan',
    variant: 'marlowe',
    port: 1820,
    says: "Hernán's ad hoc environment",
  },
  {
    space: 'plutus-production',
    part: 'plutus-apps-prod',
    name: 'plutusProduction',
    variant: 'plutus',
    port: 1798,
    says: 'Plutus Apps Production',
  },
  {
    space: 'plutus-staging',
    part: 'plutus-apps-staging',
    name: 'plutusStaging',
    variant: 'plutus',
    port: 1809,
    says: 'Plutus Apps Staging',
  },
];

const environments = all.filter(({ space }) => !settings.environments || settings.environments.split(',').includes(space));

function entryOf({ space, part, name, variant, port }) {
  const isProduction = space.endsWith('production');
  const testnet = isNew && variant === 'marlowe' && !isProduction ? '\n\t\t\t#testnet: "testnet-dev"' : '';
  const base = isNew && !isProduction ? '' : `\n\t\t\t#portBase: ${port}`;
  return `\t"${space}": {
		vars: {
			#revs: revisions["${name}"]
			#variant: "${variant}"${testnet}
		}
		jobs: #jobs & {
			#namespace: "${part}"${base}
			#variant: "${variant}"
		}
	}
`;
}

const { backend, domain, generation, programs } = settings;
const itsOwn = {
  cluster: 'plutus/playground',
  organisation: 'production-plutus-playground',
  bucket: 'plutus-ops',
  keys: 'yes',
  secrets: 'yes',
};
const words = Object.entries({ backend, domain, generation, programs, ...itsOwn }).map((pair) => pair.join('='));
const repository = join(dirname(fileURLToPath(import.meta.url)), 'repository.mjs');
const { status } = spawnSync(process.execPath, [repository, folder, ...words], { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

const checkout = new Checkout(folder);
rmSync(join(folder, 'jobs'), { recursive: true });
checkout.copy('plutus');
checkout.fill('deploy.cue', {
  domain,
  port_type: isNew ? '*null | uint' : 'uint',
  testnet: isNew ? '\n\t\t#testnet: *null | string' : '',
  namespaces: environments.map(entryOf).join('\n'),
});
const program = settings.program ? resolve(settings.program) : null;
checkout.write(
  'jobs/program.cue',
  `package jobs\n\n// What tasks run, instead of what nix would build.\n#program: ${JSON.stringify(program)}\n`,
);

for (const { name, variant } of environments) {
  for (const key of variant === 'marlowe' ? ['marlowe', 'marloweWebsite'] : ['plutus']) {
    const revision = createHash('sha1').update(`${name} ${key}`).digest('hex');
    checkout.write(`revisions/${name}/${key}.cue`, `package ${name}\n\n${key}: "${revision}"\n`);
  }
}
const imports = environments.map(
  ({ name }) => `\t"github.com/input-output-hk/plutus-ops/pkg/revisions/${name}:${name}"\n`,
);
const fields = environments.map(({ name }) => `"${name}": ${name}\n`);
checkout.write('revisions/combined.cue', `package revisions\n\nimport (\n${imports.join('')})\n\n${fields.join('')}`);

const cluster = 'clusters/plutus/playground/default.nix';
const spaces = environments.map(({ space, says }) => `    ${space}.description = "${says}";`).join('\n\n');
checkout.write(cluster, checkout.read(cluster).replace(/(namespaces = \{\n)[^}]*(\n  \};)/, `$1${spaces}$2`));
checkout.commit('Environments');
