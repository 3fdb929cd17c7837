// Makes a checkout of a project whose pushes are deployed:  node tests/fakes/bitte/upstream.mjs FOLDER [variant=marlowe]
// Each variant has another rule for what it looks up: marlowe removes all digits from the branch, plutus makes vYYYY-MM-DD of
// a tag with a date, website takes it as it is.
import { chmodSync, renameSync } from 'node:fs';
import { join } from 'node:path';

import { Checkout, fail, readArguments } from './checkout.mjs';

const variants = {
  marlowe: {
    name: 'marlowe',
    rule: 'ref="${ref//[0-9]/}"',
    mapping: { production: 'production', main: 'staging', 'sprint-': 'staging', 'deploy-hernan': 'hernan' },
    branches: ['main # staging', 'production', 'deploy-hernan', 'sprint-*'],
  },
  plutus: {
    name: 'plutus',
    rule: 'ref="${ref/v[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]/vYYYY-MM-DD}"',
    mapping: { 'vYYYY-MM-DD': 'plutusProduction', main: 'plutusStaging' },
    branches: ['main # staging'],
    tags: ['v[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9] # production'],
  },
  website: {
    name: 'marloweWebsite',
    rule: 'readonly ref',
    mapping: { production: 'production', main: 'staging' },
    branches: ['main', 'production'],
  },
};

const { folder, settings } = readArguments({ variant: 'marlowe' });
const { name, rule, mapping, branches, tags } =
  variants[settings.variant] ?? fail('variant is marlowe, plutus or website');
const list = (key, items) => [`    ${key}:`, ...items.map((item) => `      - ${item}`)].join('\n');

const checkout = new Checkout(folder);
checkout.copy('upstream');
checkout.fill('deploy-bitte', {
  name,
  rule,
  mapping: Object.entries(mapping)
    .map(([ref, environment]) => `    [${ref}]=${environment}`)
    .join('\n'),
});
checkout.fill('deploy.yml', { push: [list('branches', branches), ...(tags ? [list('tags', tags)] : [])].join('\n') });
for (const [file, place] of [
  ['deploy-bitte', 'scripts/deploy-bitte'],
  ['deploy.yml', '.github/workflows/deploy.yml'],
]) {
  checkout.write(place, '');
  renameSync(join(folder, file), join(folder, place));
}
chmodSync(join(folder, 'scripts/deploy-bitte'), 0o755);
checkout.commit('A project');
