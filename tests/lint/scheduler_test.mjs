// tests/real/run.sh: the order of the integration parts and their results, in a repository with made-up parts and tools.
import { strict as assert } from 'node:assert';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';

const source = (path) => readFileSync(join(top, path), 'utf8');

const CHECKOUT = 'it\'s a "copy"';
const SCRIPTS = ['.ci/run', 'tests/support/suite.sh', ...['run', 'plan', 'part', 'change'].map((name) => `tests/real/${name}.sh`)];
const PARTS = `[core]
store | 100 | 100 | database |
[rotating]
helm | 400 | 100 | cluster | modules/helm
git | 100 | 100 | | modules/git
ssh | 100 | 100 | | modules/ssh
[named]
long | 100 | 100 | |
`;

/** Returns a function that runs a shell command in a new repository. `bodies` are the commands of its parts. */
async function repository(t, bodies = {}) {
  const project = new Project(t, { CHECKOUT, RUNBOOK_SEED: '7', GIT_CONFIG_NOSYSTEM: '1' });
  const files = {
    'examples/setup.sh': '',
    'modules/ssh/a.cc': '',
    'tests/support/build.sh': '',
    'tests/real/parts.txt': PARTS,
    'tests/real/parts.sh': ['store', 'helm', 'git', 'ssh', 'long'].map((name) => `prove_${name}() { ${bodies[name] ?? ':'}; }\n`).join(''),
    'tests/real/setup.sh': 'if [ "$1" = --seconds ]; then echo 0; elif [ "$1" = "$MISSING" ]; then echo "no $1"; exit 1; fi',
    ...Object.fromEntries(SCRIPTS.map((path) => [path, source(path)])),
  };
  for (const [path, text] of Object.entries(files)) project.write(join(CHECKOUT, path), text);
  project.write('.gitconfig', '[user]\nname = a\nemail = a@example.test\n');
  const shell = (command) => project.start('sh', '-ec', `cd "$CHECKOUT"; ${command}`).ended;
  const { code, output } = await shell(`git init -q; git add -A; GIT_COMMITTER_DATE=2020-01-01T00:00:00Z git commit -qm old
    git commit -qm new --allow-empty`);
  assert.equal(code, 0, output);
  return shell;
}

/** The plan as "REASON NAME" lines. */
async function planOf(shell, prefix = '') {
  const { code, stdout, output } = await shell(`${prefix} sh tests/real/run.sh --plan`);
  assert.equal(code, 0, output);
  return stdout.trim().split('\n').slice(1).map((line) => line.split(/ +/, 2).join(' '));
}

function assertEnding({ code, stdout, output }, expectedCode, totals, pattern = /== report/) {
  assert.deepEqual([code, stdout.trim().split('\n').at(-1)], [expectedCode, totals], output);
  assert.match(stdout, pattern);
}

const firstTimeOnly = (command) => `test -e mark || { : >mark; ${command}; }`;

test('the core comes first, then the parts that the change touches, committed or not', async (t) => {
  const shell = await repository(t);
  for (const change of ['echo >modules/ssh/a.cc;', 'git commit -qam ssh;', 'git commit -qm later --allow-empty;']) {
    const [first, second, ...rest] = await planOf(shell, change);
    assert.deepEqual([first, second, ...rest.sort()], ['core store', 'touched ssh', 'rotating git', 'rotating helm']);
  }
  assert.ok((await planOf(shell, 'RUNBOOK_BASE=HEAD')).includes('rotating ssh'));
  assert.ok((await planOf(shell, 'RUNBOOK_BASE=0000000')).includes('touched ssh'));
});

test('the seed decides the order, and each rotating part gets to be first', async (t) => {
  const shell = await repository(t);
  assert.deepEqual(await planOf(shell), await planOf(shell));
  const firsts = new Set();
  for (let seed = 1; seed <= 12; seed++) firsts.add((await planOf(shell, `RUNBOOK_SEED=${seed}`))[1]);
  assert.deepEqual([...firsts].sort(), ['rotating git', 'rotating helm', 'rotating ssh']);
});

test('a shallow clone and a tree without Git have a full plan', async (t) => {
  const shell = await repository(t);
  const expected = await planOf(shell);
  assert.deepEqual(await planOf(shell, 'git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow;'), expected);
  assert.deepEqual(await planOf(shell, 'rm -rf .git;'), expected);
});

test('the core runs even without time, and cannot skip itself', async (t) => {
  const command = 'RUNBOOK_TEST_MINUTES=0 sh tests/real/run.sh';
  assertEnding(await (await repository(t))(command), 0, '1 passed, 0 failed, 3 skipped', /^passed +store/m);
  assertEnding(await (await repository(t, { store: 'return 77' }))(command), 1, '0 passed, 1 failed, 3 skipped');
});

test('a scheduled part is shortened, and a named part runs in full', async (t) => {
  const shell = await repository(t, { helm: 'echo "share $RUNBOOK_SHARE"' });
  assertEnding(await shell('sh tests/real/run.sh'), 0, '4 passed, 0 failed, 0 skipped', /^share 25$/m);
  assertEnding(await shell('sh tests/real/run.sh helm core'), 0, '2 passed, 0 failed, 0 skipped', /^share 100$/m);
});

test('a missing tool fails the core and a named part, and skips a rotating part', async (t) => {
  const shell = await repository(t);
  assertEnding(await shell('MISSING=database sh tests/real/run.sh'), 1, '3 passed, 1 failed, 0 skipped');
  assertEnding(await shell('MISSING=cluster sh tests/real/run.sh helm'), 1, '0 passed, 1 failed, 0 skipped');
  assertEnding(await shell('MISSING=cluster sh tests/real/run.sh'), 0, '3 passed, 0 failed, 1 skipped', /SKIPPED: helm.*no cluster/);
});

test('a part that hangs twice fails', async (t) => {
  const shell = await repository(t, { git: 'sleep 600' });
  assertEnding(await shell('RUNBOOK_PART_TIMEOUT=1 sh tests/real/run.sh git'), 1, '0 passed, 1 failed, 0 skipped', /git: hung, then hung/);
});

// SIGALRM makes `timeout` expire at once, so these tests do not depend on the speed of the machine.
const HANG = 'kill -ALRM "$PPID"; while :; do sleep 0.1; done';

test('a part that hangs once is flaky, and its retry has the same seed', async (t) => {
  const shell = await repository(t, { git: `echo $RUNBOOK_SEED $(seq 9 | shuffle) >>cases; ${firstTimeOnly(HANG)}` });
  assertEnding(await shell('RUNBOOK_SEED= sh tests/real/run.sh git'), 0, '1 passed, 0 failed, 0 skipped, 1 flaky', /FLAKY: git: hung/);
  assert.match((await shell('cat cases')).stdout, /^(\d+( \d){9}\n)\1$/);
});

test('a failed check is not forgiven by a retry, even if the part then hangs', async (t) => {
  for (const ending of ['return 1', HANG]) {
    const shell = await repository(t, { helm: firstTimeOnly(`echo AssertionError: paid twice; ${ending}`) });
    const repeat = /RUNBOOK_SEED=7 RUNBOOK_SHARE=25 sh tests\/real\/run.sh helm\n {4}AssertionError/;
    assertEnding(await shell('sh tests/real/run.sh'), 1, '3 passed, 1 failed, 0 skipped', repeat);
  }
});

test('skipped parts, and skipped or flaky cases inside a part, are counted', async (t) => {
  const shell = await repository(t, { git: 'echo no data; return 77', ssh: 'record_skip a; record_flaky b </dev/null' });
  assertEnding(await shell('sh tests/real/run.sh git ssh'), 0, '1 passed, 0 failed, 2 skipped, 1 flaky', /SKIPPED: git: no data/);
});

test('an unknown part or an invalid setting is rejected before anything runs', async (t) => {
  const shell = await repository(t);
  const typo = 'sed -i s/400/400s/ tests/real/parts.txt;';
  for (const prefix of ['set git gti;', 'set -- --plan git;', 'RUNBOOK_SEED=x', 'RUNBOOK_TEST_MINUTES=5m', 'RUNBOOK_SHARE=0', typo]) {
    const { code, stdout } = await shell(`${prefix} sh tests/real/run.sh "$@"`);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
  }
});

test('CI adds up both runs, and fails if one fails or ends without a result', async (t) => {
  const shell = await repository(t);
  const ci = (script) => shell(`echo '. tests/support/suite.sh; passed=2; ${script}' >tests/run.sh; bash .ci/run`);
  assertEnding(await ci('record_flaky a; finish'), 0, '6 passed, 0 failed, 0 skipped, 1 flaky', /== default tests.*\n!! FLAKY: a/);
  assertEnding(await ci('record_failure a; finish'), 1, '6 passed, 1 failed, 0 skipped');
  assertEnding(await ci('exit 0'), 1, '4 passed, 1 failed, 0 skipped');
  assertEnding(await shell('echo false >tests/support/build.sh').then(() => ci('finish')), 1, '2 passed, 1 failed, 0 skipped');
});

test('an interrupted CI run stops its part', async (t) => {
  const shell = await repository(t, { store: 'echo $$ >part; echo begun; until grep -q begun log; do sleep 0.1; done; kill -TERM "-$CI_GROUP"; sleep 6000' });
  const { stdout } = await shell(`echo '. tests/support/suite.sh; finish' >tests/run.sh
    setsid --wait sh -c 'CI_GROUP=$$ exec bash .ci/run' >log || echo "exit $?"
    while grep -qs 'State:.[RSD]' "/proc/$(cat part)/status"; do sleep 0.1; done`);
  assert.equal(stdout, 'exit 130\n');
});

test('each real part has a command and existing paths, and each command has a part', () => {
  const rows = source('tests/real/parts.txt').match(/^[a-z].*/gm).map((row) => row.split(/ *\| */));
  const commands = (source('tests/real/parts.sh') + source('tests/real/sanitizers.sh')).match(/(?<=^prove_)\w+/gm);
  assert.deepEqual(rows.map(([name]) => name).sort(), commands.sort());
  assert.deepEqual(rows.flatMap((row) => row[4].split(' ')).filter((path) => !existsSync(join(top, path))), []);
});
