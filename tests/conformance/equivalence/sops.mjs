// sops.encrypt beside `sops encrypt` and `sops set`, with the age keys $PROD, $CI_KEY and $DEV.
import { recipeOf } from '../comparison.mjs';

export const systems = {
  async sops(server) {
    await server.sh('for key in 1 2 3; do age-keygen >>keys; done');
    const [PROD, CI_KEY, DEV] = (await server.sh('age-keygen -y keys')).split('\n');
    return (project) => Object.assign(project.env, { PROD, CI_KEY, DEV, SOPS_AGE_KEY_FILE: server.path('keys') });
  },
};

/** The plaintext, and the lines that determine who can read which values. */
async function stateOf(project, file) {
  const lines = project.lines(file).filter((line) => /recipient|regex|threshold/.test(line));
  return project.exists(file) && [await project.sh(`sops decrypt ${file}`), lines];
}

const PLAINTEXT = {
  yaml: 'account: 123456789012\nmax: 10485760\nnote: "no\\n\\"é\\" \\x7f \\N # x"\npassword: old-password\npin: 12345678\n',
  json: '{"max": 10485760, "password": "old-password"}',
  env: 'max=10485760\npassword=old-password\n',
  ini: '[db]\nmax = 10485760\npassword = old-password\n',
};
const writeRule = (rule) => `echo "creation_rules: [{${rule}}]" >.sops.yaml`;
const TWO_KEYS = `age: '$PROD,$CI_KEY'`;
const GROUPS = 'encrypted_regex: ^pass, shamir_threshold: 2, key_groups: [{age: [$PROD]}, {age: [$CI_KEY]}, {age: [$DEV]}]';

/** Changes one value of a file that was created with the rule `created`. .sops.yaml now has `rule`. */
function edit({ type = 'yaml', text = PLAINTEXT[type], created = TWO_KEYS, rule = 'age: $DEV', options = '', then = ':', ...expected }) {
  const file = `app.${type}`;
  const path = type === 'ini' ? '["db"]["password"]' : '["password"]';
  return async (project) => {
    project.write(file, text);
    await project.sh(`${writeRule(created)}; sops encrypt -i ${file}; ${writeRule(rule)}`);
    return {
      direct: `sops set ${file} '${path}' '"new-password"'; ${then}`,
      recipe: recipeOf('sops', `local values = sops.decrypt '${file}'
        values${path} = 'new-password'
        sops.encrypt('${file}', values, { ${options} })`),
      state: () => stateOf(project, file),
      ...expected,
    };
  };
}

/** Creates a dotenv file for the key $PROD. */
function create({ before = ':', flags = '' }) {
  return async (project) => {
    project.write('plain.env', PLAINTEXT.env);
    await project.sh(before);
    return {
      direct: `sops ${flags} encrypt --age $PROD plain.env >app.env`,
      recipe: recipeOf('sops', `sops.encrypt('app.env', { max = 10485760, password = 'old-password' }, { age = env 'PROD' })`),
      state: () => project.read('app.env').includes('sops_') && stateOf(project, 'app.env'),
    };
  };
}

const KEEP = { created: GROUPS, options: `recipients = 'file'` };
const PARTIAL = { created: `${TWO_KEYS}, encrypted_regex: ^pass`, rule: TWO_KEYS };
const TYPED = `expires: 2027-01-02T03:04:05Z
ids: [1234567890123456789, null, "1234567890123456789"]
none: null
password: old-password
since_unencrypted: 2020-01-02
text: "2027-01-02T03:04:05Z"`;

export const sops = {
  'sops: an edit keeps timestamps and large integers': edit({ rule: TWO_KEYS, text: TYPED }),
  'sops: an edit keeps a large integer in JSON':
    edit({ rule: TWO_KEYS, type: 'json', text: '{"id": 1234567890123456789, "note": "a \\"b\\"\\n", "password": "old-password"}' }),
  'sops: a string replaces a timestamp': edit({ rule: TWO_KEYS, text: 'password: 2020-01-02', tolerates: /as strings: password/ }),
  'sops: the rule encrypts more than the file':
    edit({ ...PARTIAL, rule: `${TWO_KEYS}, encrypted_regex: ^p` }),
  'sops: an edit keeps integers and strings': edit({ rule: TWO_KEYS }),
  'sops: an integer in a new dotenv file': create({}),
  'sops: a binary file is overwritten': create({ before: String.raw`printf '\377\376\375' >app.env` }),
  'sops: the rule has other recipients': edit({ fails: /changes the recipients/ }),
  'sops: the recipients of the rule': edit({ options: `recipients = 'rule'`, then: 'sops updatekeys -y app.yaml' }),
  'sops: the recipients of a YAML file': edit({ options: KEEP.options }),
  'sops: the key groups of a JSON file': edit({ ...KEEP, type: 'json' }),
  'sops: the key groups of a dotenv file': edit({ ...KEEP, type: 'env' }),
  'sops: the key groups of an INI file': edit({ ...KEEP, type: 'ini' }),
  'sops: the settings of a file': edit(PARTIAL),
  'sops: the age option keeps the settings of the rule': create({ before: writeRule('age: $DEV, encrypted_regex: ^pass') }),
  'sops: the age option needs no matching rule': create({ before: writeRule('path_regex: other'), flags: '--config /dev/null' }),
};
