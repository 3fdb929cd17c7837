// A file that finished work has used must be as the run left it, whatever its name and whether Git tracks it.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { CHECKOUTS, EVERYWHERE, PLACE, SAME_DIRECTORY, test, testIn } from '../../../support/resume_place.mjs';
import { checkout, COMMIT } from './checkout.mjs';
import { keeping } from './project.mjs';

const step = (name, script) => `step('${name}', function() change [[${script}]] end)`;
const use = (script) => step('use', script);
const ENV = { before: 'echo old >.env', steps: use('cat .env'), change: 'echo new >.env', finding: /\.env has changed since it was read while "use" ran/ };
const IGNORE_DATA = 'echo data >>.git/info/exclude; mkdir data';
const service = (script) => `step('start', function() require('service').start { 'sh', '-c', '${script}; echo up; exec sleep 600', name = 's', ready = { log = 'up' } } end)
  finally(function() require('service').stop { name = 's' } end)`;
const KILL = step('check', 'test -e online || { sleep 0.03; kill -9 $PPID; }');
const REWRITE = (files) => step('build', `test -e online || { sleep 0.03; echo own | tee ${files} >site/b; kill -9 $PPID; }`);
// A read does not wait for the journal, so it must see an event before it kills the session.
const untilStored = (type) => `until runbook show @last --output json | grep ${type}; do sleep 0.05; done`;
const WAIT_FOR_REAPER = 'while test -s .runbook/runs/*/children.lock; do sleep 0.02; done';
const OUTSIDE = '"$PWD.outside"';

/** Returns a project whose first session has ended with `code`, and in which `change` has then been run. */
async function changed(t, { steps = use('cat conf'), before = ':', change = 'echo new >conf', last = "step('check', verify)", code = 1, header, run = '' }) {
  const project = await checkout(t, `${steps}\n${last}`, { conf: 'old', 'site/a': 'old' }, header);
  project.env.OUTSIDE = `${project.root}.outside`;
  project.defer(() => project.sh(`rm -f ${OUTSIDE}${steps.includes('service') ? '; runbook cancel @last --force || :' : ''}`));
  await project.sh(`${before}; sleep 0.03`);
  await project.follow(code, `runbook run r.lua ${run}; exit $?`);
  await project.sh(`${WAIT_FOR_REAPER}; sleep 0.03; touch online; ${change}`);
  return project;
}

const killed = (situation) => ({ ...situation, last: KILL, code: 137 });

describe('a resume asks, and one printed command gets past', { concurrency: 2 }, () => {
  const WRITE = "step('write', function() fs.write('conf', 'own') end)";
  const NEW_FILE = { steps: use('ls site'), change: 'touch site/b', finding: /site\/b is new since its directory was listed while "use" ran/ };
  const CASES = {
    'a tracked file': { places: EVERYWHERE },
    'a committed fix': { change: `echo new >conf; ${COMMIT} -a`, places: EVERYWHERE },
    'a new tracked file': { ...NEW_FILE, change: 'touch site/b; git add site', places: EVERYWHERE },
    'a file that setup has read': { steps: `setup(function() return fs.read 'conf' end) ${use(':')}`, finding: /conf has changed/, places: EVERYWHERE },
    'a backup of live data': {
      before: `${IGNORE_DATA}; touch data/a`, steps: use('cp -r data out'), change: 'echo new >data/a', finding: /data\/a has changed/,
    },
    'a rebuild with a timestamp': { steps: `${step('build', 'date +%N >out')} ${use('cat out')}`, change: 'date +%N >out', finding: /out has changed/ },
    'a power loss during a build that rewrites its inputs': {
      last: REWRITE('.env conf'), code: 137, change: 'rm .runbook/runs/*/children.lock',
    },
    'an ignored file': ENV,
    'a deleted ignored file': { ...ENV, change: 'rm .env', finding: /\.env was deleted after it was read while "use" ran/ },
    'a file that the run has appended to': { ...ENV, steps: use('cat .env; echo address >>.env') },
    'a file that the run has overwritten': { steps: `step('read', function() return fs.read 'conf' end) ${WRITE}`, finding: /since "read" used it/ },
    'an encrypted file': { change: "echo 'token: ENC[AES256_GCM,data:AA==]' >conf" },
    'a file with a secret and settings': {
      ...ENV, before: 'echo very-private | tee token.log >.env; echo port=1 >>.env', steps: `secret('token', { file = 'token.log' }) ${ENV.steps}`, change: 'sed -i s/1/2/ .env',
    },
    'a file beside a running service': { steps: `${use('cat conf')} ${service(':')}` },
    'a file that an open manual step does not name': { last: "manual('edit', { text = 'Confirm the change in conf.d/conf and reconf' })", code: 10, flags: ' --approve edit' },
    'a deleted input of a module': { steps: "step('use', function() fs.read 'conf' change ':' end)", change: 'rm conf', finding: /conf was deleted after "use" used it/, places: CHECKOUTS },
    'an outside file that a module has read': {
      before: `echo old >${OUTSIDE}`, steps: "step('use', function() fs.copy(env 'OUTSIDE', 'out') end)", change: `echo new >${OUTSIDE}`, finding: /\.outside has changed/,
    },
    'a link that points to another file': { before: 'ln -s conf link.log', steps: use('cat link.log'), change: 'ln -sf site/a link.log', finding: /link\.log has changed since it was read while "use" ran/ },
    'an ignored link in a listed directory': {
      before: 'ln -s conf link.log', steps: use('ls; cat link.log'), change: 'ln -sf site/a link.log', finding: /link\.log has changed since it was read while "use" ran/,
    },
    'a link that points to another directory': {
      before: 'cp -r site bin/site; ln -s site link.log', steps: use('cat link.log/a'), change: 'ln -sfn bin/site link.log', finding: /link\.log has changed since it was read while "use" ran/,
    },
    'a new untracked file': NEW_FILE,
    'a new ignored file like those that the step has read': {
      before: `${IGNORE_DATA}; touch data/1.csv`, steps: use('cat data/*.csv'), change: 'touch data/2.csv', finding: /data\/2\.csv is new/,
    },
    'a new ignored input of Terraform': { before: "echo '*.tfvars' >>.git/info/exclude", steps: use('ls site'), change: 'touch site/a.auto.tfvars', finding: /tfvars is new/ },
    'a file in a directory that a step has created': {
      steps: `${step('make', 'mkdir -p out/a; echo old >out/a/b')} ${use('cat out/a/b')}`, change: 'echo new >out/a/b', finding: /out\/a\/b has changed since it was read while "use" ran/,
    },
    'an untracked directory beside a virtual environment': {
      before: `${IGNORE_DATA}; echo old >data/a; mkdir .venv; cd .venv; echo '*' >.gitignore; touch pyvenv.cfg; mkdir $(seq 250)`,
      steps: use('cat data/a'), change: 'echo new >data/a', finding: /data\/a has changed/,
    },
    'one of many uncommitted files': { before: `cd site; touch $(seq 210); git add .; ${COMMIT}; echo draft | tee *`, steps: use('cat site/*'), change: 'echo new >site/99', finding: /site\/99 has/ },
    'an edit that git stash has reverted': { steps: WRITE, change: 'git checkout -q conf', finding: /conf was deleted or reverted after "write" wrote it/ },
    'a backup that git clean has removed': {
      steps: "step('back up', function() process.sh { 'echo data >backup', creates = 'backup' } end)", change: 'git clean -qf', finding: /backup was deleted or reverted/,
    },
    'a file that a finished command of the failed step has read': {
      steps: '', last: "step('load', function() process.sh 'cat conf >>out' verify() end)", finding: /conf has changed since the finished process\.sh used it/,
      places: EVERYWHERE,
    },
    'a correction after a kill': killed(ENV),
    'a tracked file after a kill': killed({ places: CHECKOUTS }),
    'a tracked link that points to another file after a kill': killed({
      before: `ln -s conf link; git add link; ${COMMIT}`, steps: use('cat link'), change: 'ln -sf site/a link', finding: /link has changed since it was read while "use" ran/,
    }),
    'a new file after a kill': killed(NEW_FILE),
    'a deleted file after a kill': killed({ change: 'rm conf', finding: /conf was deleted after it was read while "use" ran/ }),
    'a reverted edit after a kill': killed({ steps: WRITE, change: 'git checkout -q conf', finding: /conf was deleted or reverted/ }),
    'a file of a finished command after a kill': {
      steps: '', code: 137,
      last: `step('load', function() process.sh 'cat conf >>out' process.sh { 'test -e online || { ${untilStored('call.ended')}; kill -9 $PPID; }', reads = true } end)`,
      finding: /conf has changed since the finished/,
    },
    'an edit of a tracked file during a wait that is then killed': {
      last: `wait_until('w', { timeout = '1m' }, function()
        return process.sh { 'test -e online || { ${untilStored('step.finished')}; sleep 0.03; echo new >conf; kill -9 $PPID; }', reads = true } end)`,
      code: 137, change: ':',
    },
    'a correction without a baseline': { ...ENV, change: 'rm .runbook/runs/*/baseline; echo new >.env' },
    'a correction with a damaged baseline': { ...ENV, change: 'truncate -s 20 .runbook/runs/*/baseline; echo new >.env' },
    'an edit during a test': { last: "step('check', function() process.sh { 'test -e online || { sleep 0.05; echo new >conf; false; }', reads = true } end)", change: ':' },
    'an edit during a sleep': {
      ...ENV, change: ':', last: "sleep('pause', '1s') step('check', verify)",
      run: '& until runbook status | grep -q "ok  *use"; do sleep 0.05; done; sleep 0.05; echo new >.env; wait $!',
    },
  };
  for (const [name, situation] of Object.entries(CASES)) {
    testIn(situation.places ?? SAME_DIRECTORY, name, async (t) => {
      const project = await changed(t, situation);
      const report = await project.exits(11, 'resume');
      assert.match(report, situation.finding ?? /conf has changed since it was read while "use" ran/);
      await project.follow(0, keeping(report) + (situation.flags ?? ''));
    });
  }
});

describe('a resume says nothing', { concurrency: 2 }, () => {
  const BUILD = `${step('build', 'cat conf >out')} ${use('cat out')}`;
  const TOKEN = { before: 'echo first-token >.env', steps: use('cat .env'), change: 'echo second-token >.env' };
  // A job that follows a local session lacks its ignored outputs, and the times that reveal the edits of a killed command.
  const NO_MOVE_TO_JOB = EVERYWHERE.filter((place) => place !== 'to_nomad');
  const LISTED = { steps: use('ls site; cat site/*') };
  const CASES = {
    'nothing has changed': { steps: use('cat conf; ls -R'), change: ':' },
    "the run's own edits": { steps: `${use('cat conf site/*')} ${step('bump', 'echo own >conf')} step('write', function() fs.write('site/a', 'own') end)`, change: ':' },
    'a command that commits a file and then edits it again': {
      steps: `${use('cat conf')} ${step('release', `echo own >conf; ${COMMIT} -a; echo more >>conf`)}`, change: ':', places: SAME_DIRECTORY,
    },
    "the run's own edits, commits and tags": {
      steps: `${use('cat conf')} ${step('release', `echo own >conf; ${COMMIT} -a; git tag v1`)} ${step('next', 'echo more >>conf')}`, change: ':', places: CHECKOUTS,
    },
    'a replaced link that no step has read, after a kill': killed({
      before: `ln -s site/a link; git add link; ${COMMIT}`, change: 'ln -sf site link', places: SAME_DIRECTORY,
    }),
    'an identical rebuild': { steps: BUILD, change: 'rm -f out; cat conf >out', places: NO_MOVE_TO_JOB },
    'an output that no finished step has read': {
      steps: "step('write', function() fs.write('out', 'a') fs.write('conf', 'a') end)", change: 'echo b | tee out >conf', places: SAME_DIRECTORY,
    },
    'a script that only the failed call has read': {
      before: `echo false >site/a; ${COMMIT} -a`, steps: '', last: "step('load', function() process.sh 'cat conf' process.sh 'sh site/a' end)", change: 'echo true >site/a',
    },
    'a cache that a test run has written': {
      ...LISTED, change: 'cd site; mkdir __pycache__ node_modules .terraform .pytest_cache; touch __pycache__/a node_modules/a .terraform/a .pytest_cache/CACHEDIR.TAG',
      places: SAME_DIRECTORY,
    },
    'a changed file in a cache': { before: 'mkdir -p out/v; touch out/CACHEDIR.TAG out/v/a', steps: use('cat out/v/a'), change: 'echo new >out/v/a', places: CHECKOUTS },
    'a new ignored file': { ...LISTED, change: 'touch site/b.log' },
    'an untracked file that was only listed': { before: 'touch site/b site/c', steps: use('ls site'), change: 'echo new >site/b; rm site/c', places: SAME_DIRECTORY },
    "the run's log": { steps: use('cat cron.log'), run: '>>cron.log 2>&1', change: 'echo failed >>cron.log', places: CHECKOUTS },
    "the run's log through tee": {
      steps: use('cat tee.log'), before: 'touch tee.log', run: '2>&1 | tee -a tee.log', code: 0, change: 'echo failed >>tee.log', flags: '2>&1 | tee -a tee.log; grep -q " ok " tee.log',
      places: SAME_DIRECTORY,
    },
    "a service's log": { steps: `${service('exec 3>>s.log')} ${use('cat s.log')}`, change: 'echo request >>s.log', places: SAME_DIRECTORY },
    'the log of the resume': { steps: use('ls; cat cron.txt'), before: 'touch cron.txt', change: ':', resume: 'exec >>cron.txt 3>new.txt; echo start;', places: SAME_DIRECTORY },
    "a service's open database": { steps: `${service('exec 3<>chain.log')} ${use('cat chain.log')}`, change: 'echo new >chain.log', places: SAME_DIRECTORY },
    'a rotated token file': { ...TOKEN, header: "params = { token = param.secret { file = '.env', may_change = true } }", places: CHECKOUTS },
    'a file that an open manual step names': { last: "manual('edit', { text = 'Set the port in ./conf.' })", code: 10, resume: 'runbook approve @last edit;', places: CHECKOUTS },
    'such a file, if the resume confirms the step': { last: "manual('edit', { text = 'Set the port in ./conf.' })", code: 10, flags: '--approve edit' },
    "live data of a step with on_replay = 'reuse'": {
      before: `${IGNORE_DATA}; touch data/.keep data/a; git add -f data/.keep`, change: 'echo new | tee data/a >data/b',
      steps: "step('back up', { on_replay = 'reuse' }, function() fs.copy('data', 'out') change 'cat data/*' end)", places: SAME_DIRECTORY,
    },
    'a kill during a build that rewrites its inputs': {
      ...ENV, steps: use('cat .env conf; ls site'), last: REWRITE('.env conf'), code: 137, change: ':', places: CHECKOUTS,
    },
    // Nomad retries a killed job, which then reaches the check.
    'a single kill during a build that rewrites a tracked file': {
      last: `${step('build', 'test -e live || { touch live; sleep 0.03; echo own >conf; kill -9 $PPID; }')} step('check', verify)`,
      code: ['nomad', 'from_nomad'].includes(PLACE) ? 1 : 137, change: ':', places: NO_MOVE_TO_JOB,
    },
    'no baseline, and no edit': { ...ENV, change: 'rm .runbook/runs/*/baseline', places: SAME_DIRECTORY },
    'an untracked file that a test has rewritten': {
      ...ENV, last: "step('check', function() process.sh { 'sleep 0.03; echo own >.env; test -e online', reads = true } end)", change: ':', places: CHECKOUTS,
    },
  };
  for (const [name, situation] of Object.entries(CASES)) {
    testIn(situation.places ?? EVERYWHERE, name, async (t) => {
      const project = await changed(t, situation);
      assert.doesNotMatch(await project.follow(0, `${situation.resume ?? ''} runbook resume @last ${situation.flags ?? ''}`), /(has changed|is new) since|warning/);
    });
  }
});

test('--reuse accepts only the present content of an untracked file', async (t) => {
  const project = await changed(t, { ...ENV, change: 'rm online; echo new >.env' });
  await project.exits(1, 'resume', '--reuse', 'use');
  await project.exits(1, 'resume');
  project.write('.env', 'newer');
  await project.exits(11, 'resume');
});

test('undoing an edit after a kill answers the question', async (t) => {
  const project = await changed(t, killed({}));
  await project.exits(11, 'resume');
  await project.follow(0, 'git checkout -q conf; runbook resume');
});

test('the baseline is private, and is removed when the run ends', async (t) => {
  const project = await changed(t, { change: ':' });
  assert.equal(await project.sh('stat -c %a .runbook/runs/*/baseline'), '600');
  await project.exits(0, 'resume');
  assert.equal(await project.sh('find .runbook -name baseline'), '');
});

describe('a gate covers every tracked file', { concurrency: 2 }, () => {
  const APPROVED = { steps: "gate 'go'", run: '--approve go' };
  const WAITING = { steps: "gate 'go'", code: 10 };
  const CLONE = 'git clone -q . bin/clone; mv .runbook online bin/clone; cd bin/clone';

  for (const [name, change] of [['an edit', 'echo new >conf'], ['a commit', `echo new >conf; ${COMMIT} -a`], ['a new file', 'touch site/conf; git add site']]) {
    testIn(EVERYWHERE, `${name} after the approval needs another one`, async (t) => {
      const project = await changed(t, { ...APPROVED, change });
      assert.match(await project.exits(10, 'resume'), /conf has changed since the approval of "go"/);
      await project.exits(0, 'resume', '--approve', 'go');
    });
  }

  for (const [name, change] of [['an unrelated commit', `touch notes; git add notes; ${COMMIT}`], ['a fix of a script', 'echo true >site/a']]) {
    testIn(EVERYWHERE, `--reuse keeps the approval after ${name}`, async (t) => {
      const project = await changed(t, { ...APPROVED, change });
      await project.exits(0, 'resume', '--reuse', 'go');
    });
  }

  test('so does a commit in another checkout', async (t) => {
    const project = await changed(t, { ...APPROVED, change: `echo new >conf; ${COMMIT} -a` });
    assert.match(await project.follow(10, `${CLONE}; runbook resume --accept-changes`), /conf has changed since the approval/);
  });

  test('so does an edit when Git can no longer read the checkout', async (t) => {
    const project = await changed(t, APPROVED);
    assert.match(await project.follow(10, 'echo damaged >.git/index; runbook resume'), /conf has changed since the approval/);
  });

  for (const [approve, places] of [['runbook resume --approve go', EVERYWHERE], ['runbook approve @last go; runbook resume', CHECKOUTS]]) {
    testIn(places, `a waiting gate lists the changed files before this counts: ${approve}`, async (t) => {
      const project = await changed(t, WAITING);
      assert.match(await project.follow(10, approve), /Changed since this gate last asked: conf/);
      await project.exits(0, 'resume', '--approve', 'go');
    });
  }

  for (const [name, change, place = ':'] of [
    ['a committed fix of the recipe', `echo '-- fixed' >>r.lua; ${COMMIT} -a`],
    ['an untracked file', 'touch notes'],
    ['a file that was only touched', 'touch conf'],
    ['a fresh clone at the same commit', ':', CLONE],
  ]) {
    testIn(place === CLONE ? [] : EVERYWHERE, `${name} is no change`, async (t) => {
      await (await changed(t, { ...APPROVED, change })).follow(0, `${place}; runbook resume`);
      await (await changed(t, { ...WAITING, change })).follow(0, `${place}; runbook resume --approve go`);
    });
  }
});
