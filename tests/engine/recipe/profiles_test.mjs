// runbook.yaml and --profile. PROFILE_CASES sets the number of damaged files in the property test.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';

const RUN = ['run', 'r.lua', '--profile', 'prod'];
const SECRET = 'hunter2-from-store';
const PROFILES = `version: 1
profiles:
  prod:
    params: { host: web1, jobs: 2 }
    secrets:
      token: { command: [store, token] }
      late: { command: [store, late] }
      unused: { command: [store, unused] }
  staging:
`;
const RECIPE = `local process = require 'process'
local p = recipe { params = {
  host = param.string { env = 'HOST', default = 'localhost' },
  jobs = param.integer { default = 1, may_change = true },
  token = param.secret { env = 'TOKEN' } } }
step('first', function() process.run { 'true', env = { T = p.token } } end)
step('use', function()
  process.sh { 'echo "$T $L" | tee -a used; while test -e hold; do sleep 0.05; done; test ! -e fail',
    env = { T = p.token, L = secret('late', { env = 'LATE' }) }, idempotent = true }
end)
output { host = p.host, jobs = p.jobs }`;

function setUp(t, env = {}) {
  const project = new Project(t, env);
  project.write('runbook.yaml', PROFILES);
  project.write('r.lua', RECIPE);
  project.install('store', `echo "$1" >> asked; echo "${SECRET}-$1$(cat suffix 2>/dev/null)"`);
  return project;
}

const assertNotStored = (project, value) => project.sh(`! grep -rq -- '${value}' .runbook`);

test('the precedence is -p, -P, profile, environment, default; only needed commands run', async (t) => {
  const project = setUp(t, { HOST: 'env-host', TOKEN: 'env-token', LATE: 'env-late', RUNBOOK_LOG: 'debug' });
  const first = await project.exits(0, ...RUN);
  assert.match(first, /host: web1\s+jobs: 2/);
  assert.match(first, /profile prod overrides the environment variable TOKEN/);
  assert.doesNotMatch(first, /hunter2/);
  assert.deepEqual(project.lines('asked'), ['token', 'late']);
  assert.deepEqual(project.lines('used'), [`${SECRET}-token ${SECRET}-late`]);
  await assertNotStored(project, SECRET);
  project.write('p.env', 'host=file-host\njobs=3\nTOKEN=file-token\n');
  assert.match(await project.exits(0, ...RUN, '-P', 'p.env', '-p', 'jobs=4'), /host: file-host\s+jobs: 4/);
  assert.match(await project.exits(0, 'run', 'r.lua', '--profile', 'staging'), /host: env-host\s+jobs: 1/);
  assert.match(await project.exits(0, 'run', 'r.lua'), /note: no profile is used; runbook.yaml defines prod, staging/);
  assert.deepEqual(project.lines('asked'), ['token', 'late', 'late']);
});

test('commands that only read execute nothing; plan reads the secrets', async (t) => {
  const project = setUp(t);
  project.write('fail', '');
  await project.exits(1, ...RUN);
  project.write('asked', '');
  project.write('r_test.lua', `local test = require 'test'
test('runs', function()
  local run = test.run('r.lua', { env = { TOKEN = 'test-token', LATE = 'test-late' }, calls = { process = {} } })
  test.equal(run.outputs.host, 'localhost')
end)`);
  for (const command of ['list', 'check', 'test', 'runs', 'logs']) await project.exits(0, command);
  assert.match((await project.runbook('status')).output, /r\.lua/);
  assert.match(await project.exits(0, '__complete', 'zsh', 'run', 'r.lua', '--profile', ''), /prod[^]*staging/);
  assert.equal(project.read('asked'), '');
  assert.doesNotMatch((await project.runbook('run', 'r.lua', '--dry-run', '--fresh', '--profile', 'prod')).output, /hunter2|RB0\d/);
  assert.deepEqual(project.lines('asked'), ['token', 'late']);
  assert.equal(project.lines('used').length, 1);
});

test('a killed run reuses its profile, and asks about a parameter after the file changes', async (t) => {
  const project = setUp(t);
  project.write('hold', '');
  const started = project.start(runbook, ...RUN);
  await waitUntil(() => project.read('used'), { process: started });
  started.child.kill('SIGKILL');
  await started.ended;
  await project.sh('rm hold');
  for (const command of [['resume'], ['run', 'r.lua', '--continue']]) {
    assert.match(await project.exits(12, ...command, '--profile', 'staging'), /started with --profile prod.*--profile staging/);
  }
  project.write('runbook.yaml', PROFILES.replace('web1, jobs: 2', 'web9, jobs: 5'));
  assert.match(await project.exits(12, 'resume', '-p', 'host=other'), /runbook run r.lua --profile prod .*-p host=other/);
  project.write('suffix', '-rotated');
  assert.match(await project.exits(12, 'resume'), /--may-change token/);
  project.write('suffix', '');
  assert.match(await project.exits(12, 'resume'), /RB0108 +host was "web1" .* "web9" \(profile prod\)/);
  const resumed = await project.exits(0, 'resume', '--keep', 'host');
  assert.match(resumed, /host: web1\s+jobs: 5/);
  await assertNotStored(project, SECRET);
});

test('--may-change takes the new value, but not over -p; cancel --force needs no file', async (t) => {
  const project = setUp(t);
  project.write('fail', '');
  await project.exits(1, ...RUN, '-p', 'jobs=7');
  project.write('runbook.yaml', PROFILES.replace('web1', 'web9'));
  await project.sh('rm fail');
  assert.match(await project.exits(0, 'resume', '--may-change', 'host'), /host: web9\s+jobs: 7/);
  project.write('fail', '');
  await project.exits(1, ...RUN);
  project.write('runbook.yaml', 'version: 1\nprofiles: [');
  project.write('asked', '');
  assert.match(await project.exits(2, 'resume'), /RB0120[^]*--force/);
  assert.match((await project.runbook('cancel', '@last', '--force')).output, /cancelled/i);
  assert.equal(project.read('asked'), '');
});

test('a cancel with another profile is refused before it is recorded', async (t) => {
  const project = setUp(t);
  project.write('fail', '');
  await project.exits(1, ...RUN);
  assert.match(await project.exits(12, 'cancel', '@last', '--profile', 'staging'), /started with --profile prod/);
  await project.sh('rm fail');
  await project.exits(0, 'resume');
});

test('check validates the file', async (t) => {
  const project = setUp(t);
  project.write('runbook.yaml', PROFILES.replace('host:', 'hots:'));
  assert.match(await project.exits(0, 'check'), /profiles.prod.params.hots is not a parameter of any recipe/);
  project.write('runbook.yaml', PROFILES.replace('profiles:', 'profile:'));
  assert.match(await project.exits(2, 'check'), /RB0120.*did you mean profiles\?/);
});

test('secret() and a called recipe read their sources during the session, and resume after a failure', async (t) => {
  const project = setUp(t);
  project.write('child.lua', `local p = recipe { params = { key = param.secret {} } }
step('use', function() require('process').sh { 'echo "$K" >> used', env = { K = p.key } } end)`);
  project.write('r.lua', `${RECIPE}\nrun_recipe 'child'`);
  const profiles = PROFILES.replace('unused: { command: [store, unused] }', 'child/key: { file: key.txt }');
  project.write('runbook.yaml', profiles.replace('[store, late]', '["false"]'));
  assert.match((await project.runbook(...RUN)).output, /RB0122[^]*cannot read the secret late/);
  project.write('runbook.yaml', profiles);
  assert.match((await project.runbook('resume')).output, /cannot read the secret child\/key/);
  project.write('key.txt', 'child-key\r\n');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('used'), [`${SECRET}-token ${SECRET}-late`, 'child-key']);
  await assertNotStored(project, 'child-key');
});

test('a source command does not outlive runbook', async (t) => {
  const project = setUp(t);
  project.env.TMPDIR = project.root;
  project.install('store', 'echo $$ > pid; exec sleep 300');
  const started = project.start(runbook, ...RUN);
  const pid = await waitUntil(() => project.read('pid').trim(), { process: started });
  started.child.kill('SIGINT');
  await started.ended;
  await waitUntil(async () => !(await project.sh(`cat /proc/${pid}/cmdline || true`)));
});

test('a source that fails shows none of its output', async (t) => {
  const project = setUp(t, { EMPTY: '' });
  project.install('noisy', `echo ${SECRET}; echo ${SECRET} >&2; test "$1" = slow && exec sleep 30; exit 3`);
  for (const [source, message] of [
    ['command: [noisy]', /exited with status 3/],
    ['command: [noisy, slow], timeout: 200ms', /did not finish within/],
    ['command: [cat]', /printed nothing/],
    ['command: [not-installed]', /not-installed/],
    ['env: EMPTY', /EMPTY is empty/],
    ['file: ~/absent', /absent/],
  ]) {
    project.write('runbook.yaml', PROFILES.replace('command: [store, token]', source));
    const output = await project.exits(2, ...RUN);
    assert.match(output, /RB0122/);
    assert.match(output, message);
    assert.doesNotMatch(output, /hunter2/);
  }
});

test('values follow the declared types, with a BOM, CRLF and anchors', async (t) => {
  const project = new Project(t, { RPC: 'https://me:url-password@node.test/' });
  project.write('r.lua', `local p = recipe { params = { tag = param.string {}, no = param.string {}, on = param.boolean {},
  hex = param.string {}, n = param.integer {}, tags = param.list {}, csv = param.list {}, wei = param.bigint {},
  data = param.json {}, rpc = param.url {} } }
output { all = table.concat({ p.tag, p.no, tostring(p.on), p.hex, p.n, p.tags[1], p.csv[2], tostring(p.wei), p.data.a + 1 }, ' '),
  rpc = p.rpc }`);
  project.write('runbook.yaml', `\ufeffversion: 1
profiles:
  no:
    params: &shared
      { tag: 1.10, no: no, on: true, hex: 0x1F, n: 0x1F, tags: [2.50], csv: 'a,b', wei: 100000000000000000000, data: { a: 1 } }
  prod:
    params: *shared
    secrets: { rpc: { env: RPC } }
`.replaceAll('\n', '\r\n'));
  const output = await project.exits(0, ...RUN);
  assert.match(output, /all: 1.10 no true 0x1F 31 2.50 b 100000000000000000000 2\n/);
  assert.match(output, /rpc: https:\/\/me:\[secret rpc.password\]@node.test/);
});

test('a typo is an error, but a parameter of another recipe is not', async (t) => {
  const project = setUp(t);
  project.write('runbook.yaml', PROFILES.replace('host:', 'colour: red, hosts:'));
  assert.match(await project.exits(2, ...RUN), /hosts is not a parameter of any recipe \(profile prod\); did you mean host\?/);
  project.write('other.lua', 'recipe { params = { hosts = param.list {} } }');
  const output = await project.exits(0, ...RUN);
  assert.match(output, /ignoring colour/);
  assert.doesNotMatch(output, /hosts/);
  assert.match(await project.exits(2, 'run', 'r.lua', '--profile', 'prd'), /RB0121[^]*did you mean prod\?/);
});

test('mistakes name the line or key, and never the value', async (t) => {
  const project = setUp(t);
  for (const [body, message] of [
    ['parms: {}', /runbook.yaml:4: profiles.prod.parms is not a known key; did you mean params\?/],
    ['\tparams: {}', /runbook.yaml:4: .*tab/],
    ['params: { token: hunter2-literal }', /token is a secret/],
    ['secrets: { host: { env: PATH }, token: { env: PATH } }', /host is in profiles.prod.secrets/],
    ['secrets: { token: hunter2-literal }', /secrets.token must be \{ env: NAME \}/],
    ['secrets: { token: { env: A, file: b } }', /exactly one of/],
    ['secrets: { token: { command: echo hunter2 } }', /must be a list of arguments/],
    ['notify: [{ webhook: "https://hooks.test/hunter2" }]', /notify\[0\].webhook must be/],
    ['notify: [{ webhook: { "https://hooks.test/hunter2" } }]', /is not a known key/],
    ['notify: [{ command: [x], on: [faild] }]', /on\[0\] is not valid; did you mean failed\?/],
  ]) {
    project.write('runbook.yaml', `version: 1\nprofiles:\n  prod:\n${body.startsWith('\t') ? '' : '    '}${body}\n`);
    const output = await project.exits(2, ...RUN);
    assert.match(output, message);
    assert.doesNotMatch(output, /hunter2/);
  }
});

test("another tool's runbook.yaml is ignored with a note, unless a profile is requested", async (t) => {
  const project = new Project(t);
  project.write('r.lua', 'output { a = 1 }');
  for (const text of ['version: "3.8"\nservices: {}\n', 'a: !own {}\n', '']) {
    project.write('runbook.yaml', text);
    const output = await project.exits(0, 'run', 'r.lua');
    assert.equal(output.match(/note: runbook.yaml is ignored: it does not have "version: 1"/g)?.length, 1, output);
  }
  assert.match(await project.exits(2, ...RUN), /RB0120/);
});

test('a damaged file gives a numbered error (seeded)', async (t) => {
  const project = new Project(t);
  project.write('r.lua', 'output { a = 1 }');
  const valid = `${PROFILES}    notify:\n      - webhook: { env: URL }\n        on: [failed]\n        format: slack\n`;
  const pieces = ['', '~', '[', ']', '{', '}', ': ', '- ', '\n', '\t', '"', '&a ', '*a', '? ', '#', '!!str ', '---\n', 'é', '[]', '{}'];
  const random = new Random(seed, 'damaged profiles');
  for (let i = 0; i < Number(process.env.PROFILE_CASES ?? 25); i++) {
    const at = random.below(valid.length);
    const text = valid.slice(0, at) + random.pick(...pieces) + valid.slice(at + random.below(12));
    project.write('runbook.yaml', text);
    const ran = await project.runbook('run', 'r.lua', '--profile', 'absent');
    assert.equal(ran.code, 2, text + ran.output);
    assert.match(ran.output, /RB012[01]/, text);
  }
});

test('an unquoted question mark inside { } or [ ] is part of its value', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local p = recipe { params = { page = param.string {} } }
step('read', function() require('fs').write('page', p.page) end)`);
  project.write('runbook.yaml', 'version: 1\nprofiles:\n  prod: { params: { page: /search?page=2 } }\n');
  await project.exits(0, ...RUN);
  assert.equal(project.read('page'), '/search?page=2');
  project.write('runbook.yaml', 'version: 1\nprofiles:\n  prod:\n    notify: [{ command: [a?b], on: [fail?d] }]\n');
  assert.match(await project.exits(2, ...RUN), /runbook.yaml:4: .*on\[0\] is not valid/);
});
