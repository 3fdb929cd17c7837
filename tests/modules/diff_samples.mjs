// Generates configuration files with credentials, for the property tests of diffs.
import assert from 'node:assert/strict';

import { Random, seed } from '../support/random.mjs';

// Each % stands for a credential.
const CREDENTIALS = [
  'password: %', 'DB_PASSWORD=%', 'export API_TOKEN="% %"', 'db.pass = %', 'client_secret: no %', 'token: 1h%',
  '{"user": "app", "password": "%\\",%", "apiKey": "%"}', 'json: "{\\"password\\": \\"%\\"}"', 'text: "a: b\\npass: %"',
  '<password>%</password>', '<password>\n  %\n</password>', '<property name="db.password" value="%"/>',
  '<name>db.password</name>\n<value>%</value>', "define('DB_PASSWORD', '%');", "$config['password'] = '%';",
  "'secret' => '%',", 'requirepass %', '# masterauth %', 'machine example.test login app password %', 'ENV API_TOKEN %',
  'ExecStart=/bin/app --password %', 'app --auth=true --db-password=%', 'app --token \\\n  %', "ALTER USER app PASSWORD '%';",
  'proxy_set_header Authorization "Bearer %";', 'url: postgres://app:%@db/shop', 'url: redis://:%@%@cache?token=%',
  'args: [--api-token, %]', 'args: ["--api-token", "%"]', 'args:\n- --api-token\n- %', 'passwords:\n- %\n- %',
  'env:\n- name: DB_PASSWORD\n  value: %', 'env:\n- value: %\n  name: DB_PASS', 'env: [{name: API_TOKEN, value: %}]',
  'env:\n- name: API_TOKEN\n  value: |\n    %', 'secret: |\n  %\n\n  %\n  %\n  %\n  %', 'passphrase: %\n  %', '"tokens": [\n  "%"\n]',
  'vars:\n- name: DB_PASSWORD\n  default: %', 'env_name: DB_PASSWORD\nValue: %', 'env:\n- {name: DB_PASSWORD,\n  value: %}',
  'url: x://app:%"%@db', 'url: x://app:%@%/%@db',
];

// Each # stands for a number that a reviewer must see.
const SETTINGS = [
  'port #', 'max_tokens: #', 'token_ttl: #h', 'secretName: tls-#', 'PasswordAuthentication no ##', 'password_file: /run/#',
  'proxy_pass http://web:#;', 'dsn: postgres://app:%@db-#/shop', '{"password": "%", "pool": #}', 'app --no-auth --port #',
];

/** Returns `count` samples { before, after, visible }, which together use every form. RUNBOOK_SEED selects them. */
export function diffSamples(count) {
  const random = new Random(seed);
  const fill = (form) => form.replaceAll('%', () => `hunter${random.below(1000)}`);
  const samples = Array.from({ length: count }, () => ({ before: '', after: '', visible: [] }));
  const forms = Array.from({ length: Math.max(count * 8, 100) }, (_, i) => i);
  while (forms.length > 0) {
    const [number] = forms.splice(random.below(forms.length), 1);
    const sample = samples[forms.length % count];
    const form = [...CREDENTIALS, ...SETTINGS][number % (CREDENTIALS.length + SETTINGS.length)] + '\n';
    const old = fill(form);
    if (SETTINGS.includes(form.trimEnd())) {
      sample.before += old.replace(/#(?!#)/, '1');
      sample.after += old.replace(/#(?!#)/, `${700000 + number}`);
      sample.visible.push(`${700000 + number}`);
    } else {
      const [before, after] = random.pick([old, old], [old, fill(form)], [old, ''], ['', old]);
      sample.before += before;
      sample.after += after;
    }
  }
  return samples;
}

/** Asserts that a diff shows every changed setting of the samples, and none of their credentials. */
export function assertMasked(text, samples) {
  assert.deepEqual(text.split('\n').filter((line) => line.includes('hunter')), []);
  for (const { visible, after } of samples) {
    for (const value of visible) assert.ok(text.includes(value), `${value} is not shown in the diff of:\n${after}`);
  }
}
