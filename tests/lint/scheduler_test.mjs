// tests/real/run.sh: the selection of the integration parts and their results, in a repository with made-up parts and tools.
import { strict as assert } from 'node:assert';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';

const source = (path) => readFileSync(join(top, path), 'utf8');

const CHECKOUT = 'it\'s a "copy"';
const SCRIPTS = ['.ci/run', 'tests/support/suite.sh', ...['run', 'plan', 'part', 'change', 'attempts'].map((name) => `tests/real/${name}.sh`)];
const PARTS = `[ci]
store | 100 | 100 | database | engine/store
[campaign]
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
    'modules/ssh/a.cc': '#include "a.h"\n\nint a;\n',
    'tests/lint/run.sh': '. tests/support/suite.sh; finish',
    'tests/run.sh': '. tests/support/suite.sh; finish',
    'tests/support/build.sh': '',
    'tests/real/parts.txt': PARTS,
    'tests/real/parts.sh': ['store', 'helm', 'git', 'ssh', 'long'].map((name) => `prove_${name}() { ${bodies[name] ?? ':'}; }\n`).join(''),
    'tests/real/setup.sh': 'if [ "$1" = --seconds ]; then echo 0; elif [ "$1" = "$MISSING" ]; then echo "no $1"; exit "${STATUS:-1}"; fi',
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

/** The names of the planned parts. */
async function planOf(shell, flags = '', prefix = '') {
  const { code, stdout, output } = await shell(`${prefix} sh tests/real/run.sh --plan ${flags}`);
  assert.equal(code, 0, output);
  return stdout.trim().split('\n').slice(0, -1).map((line) => line.split(' ')[0]);
}

function assertEnding({ code, stdout, output }, expectedCode, totals, pattern = /== report/) {
  assert.deepEqual([code, stdout.trim().split('\n').at(-1)], [expectedCode, totals], output);
  assert.match(stdout, pattern);
}

const firstTimeOnly = (command) => `test -e mark || { : >mark; ${command}; }`;

const CAMPAIGN = ['store', 'helm', 'git', 'ssh'];

test('CI runs the same parts and cases for every commit and caller', async (t) => {
  const shell = await repository(t, { store: 'echo "cases $RUNBOOK_SEED $RUNBOOK_SHARE ${CONFORMANCE_CASES:-all}"' });
  for (const prefix of ['', 'echo >modules/ssh/a.cc; git commit -qam ssh;', 'RUNBOOK_SEED=8 RUNBOOK_SHARE=5 CONFORMANCE_CASES=x']) {
    assertEnding(await shell(`${prefix} bash .ci/run`), 0, '1 passed, 0 failed, 0 skipped', /^cases 1 100 all$/m);
  }
});

test('a skipped part or case fails CI', async (t) => {
  for (const [store, skipped] of [['return 77', 0], ['echo SKIPPED: no root', 1]]) {
    const shell = await repository(t, { store });
    assertEnding(await shell('bash .ci/run'), 1, `0 passed, 1 failed, ${skipped} skipped`, /^FAILED +store/m);
  }
});

test('each campaign takes a new seed, and prints a command that repeats a failure', async (t) => {
  const shell = await repository(t, { helm: 'echo "AssertionError $RUNBOOK_SEED $RUNBOOK_SHARE $CONFORMANCE_CASES"; return 1' });
  const failureIn = ({ stdout }) => /^AssertionError.*/m.exec(stdout)[0];
  const failures = new Set();
  for (let round = 0; round < 3; round++) {
    const campaign = await shell(`RUNBOOK_SEED= CONFORMANCE_CASES="it's (a|b)" sh tests/real/run.sh`);
    assertEnding(campaign, 1, '3 passed, 1 failed, 0 skipped');
    assert.equal(failureIn(await shell(/To repeat it: (.*)/.exec(campaign.stdout)[1])), failureIn(campaign));
    failures.add(failureIn(campaign));
  }
  assert.ok(failures.size > 1);
});

test('the shards together contain each part once, whatever their seeds', async (t) => {
  const shell = await repository(t);
  for (const count of [1, 2, 3, 6]) {
    const shards = [];
    for (let number = 1; number <= count; number++) shards.push(await planOf(shell, `--shard ${number}/${count}`, `RUNBOOK_SEED=${number}`));
    assert.deepEqual(shards.flat(), CAMPAIGN);
    assert.equal(Math.max(...shards.map((shard) => shard.length)), Math.ceil(CAMPAIGN.length / count));
  }
});

test('--changed selects the parts that the change touches, committed or not', async (t) => {
  const shell = await repository(t);
  for (const change of ['echo >modules/ssh/a.cc;', 'git commit -qam ssh;', 'git commit -qm later --allow-empty;']) {
    assert.deepEqual(await planOf(shell, '--changed', change), ['ssh']);
  }
  assert.deepEqual(await planOf(shell, '--changed', 'RUNBOOK_BASE=HEAD'), []);
  assert.deepEqual(await planOf(shell, '--changed', 'RUNBOOK_BASE=0000000'), ['ssh']);
  assert.deepEqual(await planOf(shell, '--changed', 'echo >tests/support/project.mjs;'), CAMPAIGN);
});

test('in a shallow clone and a tree without Git, all parts count as changed', async (t) => {
  const shell = await repository(t);
  assert.deepEqual(await planOf(shell, '--changed', 'git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow;'), CAMPAIGN);
  assert.deepEqual(await planOf(shell, '--changed', 'rm -rf .git;'), CAMPAIGN);
});

test('the C++ checks skip a file that only moved or changed its includes', async (t) => {
  const shell = await repository(t);
  const edited = async (change) => (await shell(`${change}; . tests/real/change.sh; edited_cpp_files`)).output;
  assert.equal(await edited('cp modules/ssh/a.cc modules/copy.cc'), 'modules/copy.cc\n');
  assert.equal(await edited(`rm modules/copy.cc; sed -i '1a\\\\n#include <map>' modules/ssh/a.cc`), '');
  assert.equal(await edited('mv modules/ssh/a.cc modules/b.cc'), '');
  assert.equal(await edited('git add -A; git commit -qm move'), '');
  assert.equal(await edited('echo "int b;" >>modules/b.cc'), 'modules/b.cc\n');
});

test('a file is new to the linters if it was added after their commit, and that needs the history', async (t) => {
  const shell = await repository(t);
  const first = (await shell('git rev-parse HEAD~')).stdout.trim();
  const newFiles = (change) => shell(`${change}; . tests/real/change.sh; new_files ${first} modules`);
  for (const change of ['git mv modules/ssh/a.cc modules/b.cc', 'git commit -qm move; echo "int b;" >modules/b.cc; git commit -qam rewrite']) {
    const { code, output } = await newFiles(change);
    assert.deepEqual([code, output], [0, '']);
  }
  for (const change of ['mkdir -p modules/ssh; echo "int c;" >modules/ssh/a.cc', 'git add -A; git commit -qm add']) {
    assert.equal((await newFiles(change)).output, 'modules/ssh/a.cc\n');
  }
  for (const change of ['git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow', 'rm -rf .git']) {
    const { code, output } = await newFiles(change);
    assert.equal(code, 1);
    assert.match(output, /need the Git history.*git fetch --unshallow/);
  }
});

test('the campaign shortens a part, and a named part runs in full', async (t) => {
  const shell = await repository(t, { helm: 'echo "share $RUNBOOK_SHARE"' });
  assertEnding(await shell('sh tests/real/run.sh'), 0, '4 passed, 0 failed, 0 skipped', /^share 25$/m);
  assertEnding(await shell('sh tests/real/run.sh helm long'), 0, '2 passed, 0 failed, 0 skipped', /^share 100$/m);
});

test('a part without a function runs the Node.js files of its rows until one fails', async (t) => {
  const shell = await repository(t);
  const run = (...lines) => shell(`echo 'twice() { "$@" && "$@"; }' >tests/real/parts.sh; : >ran
    for name in a b; do echo "import fs from 'node:fs'; fs.appendFileSync('ran', '$name');" >$name.mjs; done
    printf '%s\\n' '${lines.join("' '")}' >tests/support/tiers.txt; sh tests/real/run.sh git >log 2>&1 || echo failed; cat ran`);
  assert.equal((await run('a.mjs | git', 'a.mjs | ssh', 'b.cc | git', 'b.mjs | git | twice node')).stdout, 'abb');
  assert.equal((await run('a.mjs | git | false', 'b.mjs | git')).stdout, 'failed\n');
  assert.equal((await run('a.mjs | ssh')).stdout, 'failed\n');
});

test('a failed installation fails its part', async (t) => {
  const shell = await repository(t);
  assertEnding(await shell('MISSING=database sh tests/real/run.sh --ci'), 1, '0 passed, 1 failed, 0 skipped');
  assertEnding(await shell('MISSING=cluster sh tests/real/run.sh'), 1, '3 passed, 1 failed, 0 skipped');
});

test('with --no-skips, a part that the machine cannot run fails unless it is left out', async (t) => {
  const shell = await repository(t);
  const campaign = (flags) => shell(`MISSING=cluster STATUS=77 sh tests/real/run.sh ${flags}`);
  assertEnding(await campaign(''), 0, '3 passed, 0 failed, 1 skipped', /SKIPPED: helm.*no cluster/);
  assertEnding(await campaign('--no-skips'), 1, '3 passed, 1 failed, 0 skipped');
  assertEnding(await campaign('--no-skips --except helm,git'), 0, '2 passed, 0 failed, 0 skipped', /left out by --except: helm git/);
});

test('a part that hangs twice fails', async (t) => {
  const shell = await repository(t, { git: 'sleep 600' });
  assertEnding(await shell('RUNBOOK_PART_TIMEOUT=1 sh tests/real/run.sh git'), 1, '0 passed, 1 failed, 0 skipped', /git: hung, then hung/);
});

// SIGALRM makes `timeout` expire at once, so these tests do not depend on the speed of the machine.
const HANG = 'kill -ALRM "$PPID"; while :; do sleep 0.1; done';

test('a part that hangs once is flaky, and its retry has the same seed', async (t) => {
  const shell = await repository(t, { git: `echo $RUNBOOK_SEED >>cases; ${firstTimeOnly(HANG)}` });
  assertEnding(await shell('RUNBOOK_SEED= sh tests/real/run.sh git'), 0, '1 passed, 0 failed, 0 skipped, 1 flaky', /FLAKY: git: hung/);
  assert.match((await shell('cat cases')).stdout, /^(\d+\n)\1$/);
});

test('a part that fails is retried only if its set-up has failed', async (t) => {
  const shell = await repository(t, { git: firstTimeOnly('return 1'), ssh: 'test -e up || { touch up; echo SET-UP FAILED: no port; return 1; }' });
  assertEnding(await shell('sh tests/real/run.sh git ssh'), 1, '1 passed, 1 failed, 0 skipped, 1 flaky', /FLAKY: ssh/);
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
  const flags = ['git gti', '--ci git', '--except gti', '--except git ssh', '--except', '--shard', '--shard 3/2', '--shard 0/2', '--shard 1/2/3', '--fast'];
  for (const prefix of [...flags.map((words) => `set -- ${words};`), 'RUNBOOK_SEED=x', 'RUNBOOK_SHARE=0', typo]) {
    const { code, stdout } = await shell(`${prefix} sh tests/real/run.sh "$@"`);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
  }
});

test('CI adds up its stages, and fails if one fails or ends without a result', async (t) => {
  const shell = await repository(t);
  const ci = (script) => shell(`echo '. tests/support/suite.sh; passed=2; ${script}' >tests/run.sh; bash .ci/run`);
  assertEnding(await ci('record_flaky a; finish'), 0, '3 passed, 0 failed, 0 skipped, 1 flaky', /== default tests.*\n!! FLAKY: a/);
  assertEnding(await ci('record_failure a; finish'), 1, '3 passed, 1 failed, 0 skipped');
  assertEnding(await ci('record_skip a; finish'), 1, '3 passed, 0 failed, 1 skipped', /FAILED: CI must run all/);
  assertEnding(await ci('exit 0'), 1, '1 passed, 1 failed, 0 skipped');
  assertEnding(await shell('echo false >tests/support/build.sh').then(() => ci('finish')), 1, '2 passed, 1 failed, 0 skipped');
});

test('a finding of the static checks ends CI before the build', async (t) => {
  const shell = await repository(t);
  const result = await shell(`echo '. tests/support/suite.sh; step format false; finish' >tests/lint/run.sh; bash .ci/run`);
  assertEnding(result, 1, '0 passed, 1 failed, 0 skipped', /FAILED: format[^]*The tests did not run/);
});

for (const [receiver, target] of [['its process group', '-$CI_PID'], ['its process', '$CI_PID']]) {
  test(`a signal to ${receiver} stops CI and its part`, async (t) => {
    const shell = await repository(t, { store: `echo $$ >part; echo begun; until grep -q begun log; do sleep 0.1; done; kill -TERM ${target}; sleep 6000` });
    const { stdout } = await shell(`setsid --wait sh -c 'CI_PID=$$ exec bash .ci/run' >log || echo "exit $?"
      while grep -qs 'State:.[RSD]' "/proc/$(cat part)/status"; do sleep 0.1; done`);
    assert.equal(stdout, 'exit 130\n');
  });
}

test('an interrupted campaign reports its finished parts', async (t) => {
  const shell = await repository(t, { git: 'echo begun; until grep -q begun log; do sleep 0.1; done; kill -TERM $CAMPAIGN; sleep 6000' });
  const { stdout } = await shell(`sh -c 'CAMPAIGN=$$ exec sh tests/real/run.sh' >log || echo "exit $?" >>log; cat log`);
  assert.match(stdout, /^passed +helm .*\nInterrupted in git\..*\nexit 130$/m);
});

const rows = source('tests/real/parts.txt').match(/^[a-z].*/gm).map((row) => row.split(/ *\| */));

const functionsIn = (script) =>
  new Map([...source(`tests/real/${script}.sh`).matchAll(/^prove_(\w+)\(\) \{(?: .*|\n(?: {2}.*\n)*)/gm)].map(([body, name]) => [name, body]));
const functions = new Map(['parts', 'sanitizers', 'ci_samples'].flatMap((script) => [...functionsIn(script)]));
const fileRows = source('tests/support/tiers.txt').match(/^\S+\.mjs .*/gm).map((row) => row.split(' | '));
const runsRows = (part) => !functions.has(part) || functions.get(part).includes('run_files');
const filesOf = (part) => fileRows.filter(([, name]) => name === part).map(([path]) => path);

test('each real part has a function or files, and existing paths, and each function has a part', () => {
  const parts = rows.map(([name]) => name);
  assert.deepEqual(parts.filter((part) => runsRows(part) && filesOf(part).length === 0), []);
  assert.deepEqual([...functions.keys()].filter((name) => !parts.includes(name)), []);
  assert.deepEqual(fileRows.filter(([, part, command]) => command && part !== 'extended' && !runsRows(part)), []);
  assert.deepEqual(rows.flatMap((row) => row[4].split(' ')).filter((path) => !existsSync(join(top, path))), []);
});

test('a change to a test file selects the part that runs it', () => {
  const missing = rows.flatMap(([name, , , , paths]) => {
    const files = runsRows(name) ? filesOf(name) : [];
    files.push(...functionsIn('parts').get(name)?.match(/tests\/[\w/]+\.mjs/g) ?? []);
    return files.filter((file) => !paths.split(' ').some((path) => `${file}/`.startsWith(`${path}/`)))
      .map((file) => `add ${file} to the paths of ${name} in parts.txt`);
  });
  assert.deepEqual(missing, []);
});

test('the workflow names exactly the parts that need cgroup v1', async (t) => {
  const checks = rows.map(([name, , , tools]) => `for set in ${tools}; do case $(members_of $set) in *cgroup_v1*) echo ${name} ;; esac; done`);
  const needing = await new Project(t).sh([source('tests/real/tool_sets.sh'), ...checks].join('\n'));
  const named = /NEED_CGROUP_V1: >-\n((?: +[a-z_ ]+\n)+)/.exec(source('.github/workflows/ci.yml'))[1];
  assert.deepEqual(named.trim().split(/\s+/), needing.split('\n'));
});
