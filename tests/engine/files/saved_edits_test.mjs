// CI jobs restore the edits that earlier jobs of a run have made to tracked files.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';

import { APPLY, APPROVE, CiJobs, COMMIT, SET_IMAGE } from '../cli/ci_jobs.mjs';
import { testSavedEdits } from './saved_edits.mjs';

const GATED = `${SET_IMAGE} gate 'go' ${APPLY}`;
const LACKS = "lacks the run's edits of";

testSavedEdits(() => ({}));

test('a file with other content stops the resume, and is left alone if it is accepted', async (t) => {
  const ci = await CiJobs.create(t, GATED);
  await ci.job(10, 'run', 'r.lua');
  await ci.sh(`cd origin; echo shop:9 >app.yaml; ${COMMIT}`);
  assert.match(await ci.job(12, ...APPROVE, '--accept-changes'), new RegExp(`${LACKS} app.yaml: the content here is not`));
  assert.match(await ci.here(0, ...APPROVE, '--accept-changes', '--accept-files', '-o', 'quiet'), new RegExp(`warning: .*${LACKS} app.yaml`));
  assert.deepEqual(ci.done(), ['shop:9']);
});

test('an ignored build output that is missing leads to --rerun of its step, and not to a second payment', async (t) => {
  const ci = await CiJobs.create(t, `step('build', function() sh { 'echo built >out', idempotent = true } end)
    shell('pay', 'echo paid >>$DONE') gate 'go' shell('ship', 'cat out >>$DONE')`, { setup: 'echo out >.gitignore' });
  await ci.job(10, 'run', 'r.lua');
  assert.match(await ci.job(1, ...APPROVE), /Next:.* If build created the missing file\. runbook resume [^.]* --rerun build/);
  await ci.here(0, 'resume', '--rerun', 'build');
  assert.deepEqual(ci.done(), ['paid', 'built']);
});

test('new build outputs leave room for the edit of a tracked file', async (t) => {
  const ci = await CiJobs.create(t, `shell('build', 'for n in 1 2 3 4; do head -c 8388600 /dev/zero >out$n; done')
    shell('edit', 'seq 1000 >app.yaml') gate 'go' shell('look', 'tail -n 1 app.yaml >$DONE')`);
  await ci.job(10, 'run', 'r.lua');
  assert.match(await ci.job(0, ...APPROVE), /lacks the run's edits of out2, out3, out4/);
  assert.deepEqual(ci.done(), ['1000']);
});

test('a file that was modified before the run is restored only over that modification', async (t) => {
  const ci = await CiJobs.create(t, GATED);
  await ci.clone('echo extra >>app.yaml');
  await ci.here(10, 'run', 'r.lua');
  assert.match(await ci.job(12, 'resume'), new RegExp(`${LACKS} app.yaml: the content`));
  await ci.clone('echo extra >>app.yaml');
  await ci.here(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['shop:2', 'extra']);
});

test('a runner that resets its checkout, or checks out the commit of an earlier edit, gets the latest edit', async (t) => {
  const ci = await CiJobs.create(t, `${SET_IMAGE} shell('scale', 'echo big >>app.yaml') gate 'go' ${APPLY}`);
  await ci.job(10, 'run', 'r.lua');
  await ci.sh('git -C work reset -q --hard');
  await ci.here(10, 'resume');
  assert.equal(ci.read('work/app.yaml'), 'shop:2\nbig\n');
  await ci.sh(`cd origin; echo shop:2 >app.yaml; ${COMMIT}`);
  await ci.job(0, ...APPROVE, '--accept-changes');
  assert.deepEqual(ci.done(), ['shop:2', 'big']);
});

test('an edit stays saved if its step runs again in the same checkout and changes nothing', async (t) => {
  const ci = await CiJobs.create(t, GATED);
  await ci.job(10, 'run', 'r.lua');
  await ci.here(10, 'resume', '--rerun', 'set image');
  await ci.job(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['shop:2']);
});

test("a failed attempt's edit is dropped when another job finishes the step, and so is that of on_fail", async (t) => {
  const ci = await CiJobs.create(t, `on_fail(function() sh 'echo reverted >app.yaml' end) ${SET_IMAGE}
    shell('check', 'test -e $OUTSIDE/up || { echo broken >app.yaml; false; }') gate 'go' ${APPLY}`);
  await ci.job(1, 'run', 'r.lua');
  ci.write('up', '');
  assert.match(await ci.job(12, 'resume'), /--repeat check/);
  assert.match(await ci.job(11, 'resume', '--repeat', 'check'), /may have rolled back/);
  await ci.job(10, 'resume', '--reuse', 'check');
  await ci.job(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('an edit that a concurrent step finds first is still restored', async (t) => {
  const ci = await CiJobs.create(t, `each('both', { 'edit', 'fail' }, { jobs = 2, keep_going = true }, function(item)
      if item == 'edit' then
        sh 'sed -i s/1/2/ app.yaml; until ls $RUNBOOK_STATE/runs/*/files/edits-1; do sleep 0.02; done'
      else
        sh 'until grep 2 app.yaml || test -e $OUTSIDE/up; do sleep 0.02; done; test -e $OUTSIDE/up'
      end
    end) ${APPLY}`);
  await ci.job(1, 'run', 'r.lua');
  ci.write('up', '');
  await ci.job(0, 'resume', '--repeat', 'both/fail');
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('files beyond the limits stop the resume, and the others are restored', async (t) => {
  const ci = await CiJobs.create(t, `shell('grow', 'truncate -s 15M a b; truncate -s 17M huge') shell('more', 'truncate -s 15M c; rm old') ${GATED}`,
    { setup: 'touch a b c huge; truncate -s 17M old' });
  await ci.job(10, 'run', 'r.lua');
  assert.match(await ci.job(12, ...APPROVE), new RegExp(`${LACKS} c, huge: the run has no copy`));
  await ci.here(0, ...APPROVE, '--accept-files');
  assert.deepEqual([ci.done(), fs.statSync(ci.path('work/b')).size, ci.exists('work/old')], [['shop:2'], 15 << 20, false]);
});

test('a long loop keeps only its recent edits, and a rewind beyond them stops', async (t) => {
  const ci = await CiJobs.create(t, `for i = 1, 110 do step('s' .. i, function() sh('echo ' .. i .. ' >app.yaml') end) end gate 'go'`);
  await ci.job(10, 'run', 'r.lua');
  assert.equal(await ci.sh('ls store/runs/*/files | wc -l'), '101');
  await ci.job(10, 'resume');
  assert.equal(ci.read('work/app.yaml'), '110\n');
  await ci.job(0, 'rewind', '@last', '--to', 's3', '--yes');
  assert.match(await ci.job(12, 'resume', '--until', 's3'), new RegExp(`${LACKS} app.yaml: the run has no copy`));
});

test('a command that was running at a kill gets a warning', async (t) => {
  const ci = await CiJobs.create(t, "shell('edit', 'echo 2 >app.yaml; kill -9 $PPID')");
  await ci.job(null, 'run', 'r.lua');
  assert.match(await ci.job(11, 'resume'), /warning: the previous session was killed during a command of step "edit"/);
});

test('the content is private, and not in the journal', async (t) => {
  const ci = await CiJobs.create(t, "shell('edit', 'echo swordfish | rev >app.yaml') gate 'go'");
  assert.doesNotMatch(await ci.job(10, 'run', 'r.lua', '-o', 'json'), /hsifdrows/);
  const holders = await ci.sh('grep -rl hsifdrows store | xargs stat -c "%a %n"');
  assert.match(holders, /^600 store\/runs\/[^/]+\/files\/edits-1$/);
});

test('edits are found in a large checkout, also after a directory was replaced', async (t) => {
  const ci = await CiJobs.create(t, `
    shell('one', 'echo one >d1/f1; rm d2/f1') shell('swap', 'mv d3 old; cp -r old d3; echo swapped >d3/f1')
    shell('two', 'echo two >>d3/f2; rm -r d4') shell('three', 'mkdir d4; echo three >d4/f1') shell('four', 'echo four >>d4/f1')
    gate 'go' shell('look', 'test ! -e d2/f1 && cat d1/f1 d3/f1 d3/f2 d4/* >$DONE')`,
  { setup: 'for d in $(seq 30); do mkdir d$d; (cd d$d; touch $(seq -f f%g 10)); done' });
  await ci.job(10, 'run', 'r.lua');
  await ci.job(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['one', 'swapped', 'two', 'three', 'four']);
});

test('converted line endings, submodules and files above the project are covered', async (t) => {
  const ci = await CiJobs.create(t, `shell('edit', 'sed -i s/1/2/ ../app.yaml ../sub/version')
    gate 'go' shell('look', 'cat ../app.yaml ../sub/version >$DONE')`, {
    setup: `(git init -q ../sub; cd ../sub; echo v1 >version; ${COMMIT}); git -c protocol.file.allow=always submodule -q add "$OUTSIDE/sub"
      echo 'app.yaml text eol=crlf' >.gitattributes; mkdir ops; mv r.lua ops`,
  });
  Object.assign(ci, { directory: 'work/ops' });
  ci.env.RUNBOOK_STATE = ci.path('work/ops/.runbook');
  const submodules = 'git -c protocol.file.allow=always submodule -q update --init';
  await ci.clone(submodules);
  await ci.here(10, 'run', 'r.lua');
  await ci.sh('mv work/ops/.runbook cache');
  await ci.clone(`${submodules}; cp -a ../cache ops/.runbook`);
  await ci.here(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['shop:2\r', 'v2']);
});

test('a library that the run has edited does not count as another recipe', async (t) => {
  const ci = await CiJobs.create(t, "require 'version' shell('bump', 'sed -i s/1/2/ lib/version.lua') gate 'first' gate 'go'",
    { setup: 'mkdir lib; echo "return 1" >lib/version.lua' });
  await ci.job(10, 'run', 'r.lua');
  await ci.job(10, 'resume', '--approve', 'first');
  await ci.job(0, ...APPROVE);
});

test('git lists the tracked files once, and only for a step that may change files', async (t) => {
  const ci = await CiJobs.create(t, `step('pure', function() end) step('read', function() sh { 'true', reads = true } end)
    if env 'ACT' == 'yes' then shell('a', 'true') shell('b', 'true') end`);
  await ci.clone();
  ci.install('git', `echo "$*" >>$DONE; exec '${await ci.sh('command -v git')}' "$@"`);
  for (const [variables, count] of [[{ ACT: 'no' }, 0], [{ ACT: 'yes', CI: '' }, 1], [{ CI: 'true' }, 2]]) {
    Object.assign(ci.env, variables);
    await ci.here(0, 'run', 'r.lua');
    assert.equal(ci.done().filter((line) => count === 0 || line.includes('--stage')).length, count);
  }
});

test('a session warns at once if git fails, and still saves the files that its calls name', async (t) => {
  const ci = await CiJobs.create(t, `step('write', function() fs.write('new.yaml', 'shop:2') end) gate 'go'
    shell('apply', 'cat new.yaml >>$DONE')`);
  await ci.clone('echo damaged >.git/index');
  assert.match(await ci.here(10, 'run', 'r.lua'), /warning: this session cannot save .*: Git cannot read this checkout .*index/);
  await ci.job(0, ...APPROVE);
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('there is no warning outside a checkout, or without git', async (t) => {
  const ci = await CiJobs.create(t, "step('write', function() fs.write('app.yaml', 'shop:2') end)");
  for (const script of ['rm -rf .git', 'rm -rf .git; mkdir .git']) {
    await ci.clone(script);
    assert.doesNotMatch(await ci.here(0, 'run', 'r.lua'), /warning/);
  }
  await ci.clone();
  const { code, output } = await ci.start('env', '-C', 'work', 'PATH=/nonexistent', ci.program, 'run', 'r.lua').ended;
  assert.equal(code, 0, output);
  assert.doesNotMatch(output, /warning/);
});
