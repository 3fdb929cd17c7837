// The tests of saved edits that apply to every store.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { APPLY, APPROVE, CiJobs, SET_IMAGE } from '../cli/ci_jobs.mjs';

/** Ends the engine with SIGKILL the first time. */
const KILL = `step('crash', function()
  sh { 'test -e $OUTSIDE/killed || { touch $OUTSIDE/killed; kill -9 $PPID; }', idempotent = true }
end)`;
const append = (name) => `shell('${name}', 'echo ${name} >>app.yaml')`;

/** `storeOf(t)` returns the environment variables that select the store. */
export function testSavedEdits(storeOf) {
  const create = (t, recipe, setup) => CiJobs.create(t, recipe, { setup, env: storeOf(t) });

  test('the job after a gate applies the file that the gate showed', async (t) => {
    const ci = await create(t, `${SET_IMAGE}
      gate('go', { show = step('review', function() return { manifest = fs.read 'app.yaml' } end) }) ${APPLY}`);
    assert.match(await ci.job(10, 'run', 'r.lua', '--once-for', '1'), /shop:2/);
    assert.match(await ci.job(0, 'resume', '--dry-run'), /first restores the run's edits of app\.yaml/);
    assert.equal(ci.read('work/app.yaml'), 'shop:1\n');
    const output = await ci.job(0, 'run', 'r.lua', '--once-for', '1', '--approve', 'go');
    assert.match(output, /restored the run's edits of app\.yaml/);
    assert.doesNotMatch(output, /uncommitted|warning/);
    await ci.job(0, 'resume', '@last', '--rerun', 'apply');
    assert.deepEqual(ci.done(), ['shop:2', 'shop:2']);
  });

  test('renamed and rebuilt files survive a gate, and ignored ones are not saved', async (t) => {
    const ci = await create(t, `
      shell('rename', 'mv app.yaml site.yaml; mv tool bin; rm -r dist')
      shell('build', 'mkdir -p dist/js; echo new >dist/js/2.js; touch cache')
      gate 'go'
      shell('look', 'cat site.yaml bin dist/js/* >$DONE; test ! -e cache; test ! -e app.yaml')`,
    'mkdir -p dist/js; echo old >dist/js/1.js; echo tool >tool; echo cache >.gitignore');
    await ci.job(10, 'run', 'r.lua');
    await ci.job(0, ...APPROVE);
    assert.deepEqual(ci.done(), ['shop:1', 'tool', 'new']);
  });

  test('a new file that a command writes survives a gate', async (t) => {
    const ci = await create(t, `shell('propose', 'mkdir out') shell('write', 'echo 7 >out/proposal') gate 'go'
      shell('vote', 'cat out/proposal >$DONE')`);
    await ci.job(10, 'run', 'r.lua');
    await ci.job(0, ...APPROVE);
    assert.deepEqual(ci.done(), ['7']);
  });

  test('modes, links, deletions and binary content are as in an uninterrupted run', async (t) => {
    const ci = await create(t, `
      shell('edit', [[chmod +x tool; chmod 600 key; ln -sfn key link; rm gone emptied/a; rm -r tree; printf 'a\\0\\377' >"odd name"
        rm to-link; ln -s key to-link; rm to-file; echo text >to-file; touch same]])
      gate 'go'
      shell('look', [[find . -name .git -prune -o -name .runbook -prune -o -printf '%p %y %m %l\\n' -type f -exec cksum {} ';' | sort >$DONE]])`,
    `mkdir -p tree/deep emptied; for f in tool key gone emptied/a tree/deep/a 'odd name' to-link same; do echo "$f" >"$f"; done
      ln -s tool link; ln -s tool to-file`);
    await ci.job(0, 'run', 'r.lua', '--approve', 'go');
    const expected = ci.done();
    await ci.job(10, 'run', 'r.lua');
    assert.doesNotMatch(await ci.job(0, ...APPROVE), /same|warning/);
    assert.deepEqual(ci.done(), expected);
  });

  test('an edit survives a kill, also if only its call has finished', async (t) => {
    const ci = await create(t, `${append('one')} step('outer', function() sh 'echo two >>app.yaml' ${KILL} end) ${APPLY}`);
    await ci.job(null, 'run', 'r.lua');
    await ci.sh('for lock in store/runs/*/children.lock work/.runbook/runs/*/children.lock; do [ ! -e $lock ] || flock $lock true; done');
    await ci.job(0, 'resume');
    assert.deepEqual(ci.done(), ['shop:1', 'one', 'two']);
  });

  test('the edit of a failed command is not restored, because the command runs again', async (t) => {
    const ci = await create(t, `${append('one')} shell('two', 'echo two >>app.yaml; test -e $OUTSIDE/up') gate 'go' ${APPLY}`);
    await ci.job(1, 'run', 'r.lua');
    ci.write('up', '');
    await ci.job(10, 'resume', '--repeat', 'two');
    await ci.job(0, ...APPROVE);
    assert.deepEqual(ci.done(), ['shop:1', 'one', 'two']);
  });

  test('a step that runs again after --rerun or rewind starts without its earlier edit', async (t) => {
    const ci = await create(t, `${append('one')} ${append('two')} gate 'go' ${APPLY}`);
    await ci.job(10, 'run', 'r.lua');
    await ci.job(10, 'resume', '--rerun', 'two');
    assert.equal(ci.read('work/app.yaml'), 'shop:1\none\ntwo\n');
    await ci.job(0, 'rewind', '@last', '--to', 'one', '--yes');
    await ci.job(10, 'resume');
    await ci.job(0, ...APPROVE);
    assert.deepEqual(ci.done(), ['shop:1', 'one', 'two']);
  });

  test('files that calls name are restored although Git does not track them', async (t) => {
    const ci = await create(t, `
      step('write', function() fs.write('app.yaml', 'shop:3\\n') fs.write('notes', 'notes\\n') fs.make_directory 'dist/empty' fs.make_directory 'out' end)
      shell('fill', 'echo built >out/app; echo more >>notes')
      gate 'go' shell('apply', 'test -d dist/empty; cat app.yaml notes out/app >>$DONE')`);
    await ci.job(10, 'run', 'r.lua');
    assert.doesNotMatch(await ci.job(0, 'resume', '--dry-run'), /RB1225/);
    await ci.clone('echo other >notes');
    assert.match(await ci.here(12, ...APPROVE), /RB1225.*notes is different.*artifact/);
    await ci.job(0, ...APPROVE);
    assert.deepEqual(ci.done(), ['shop:3', 'notes', 'more', 'built']);
  });
}
