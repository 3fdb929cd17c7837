// A file is corrected after finished steps have used it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { KUBECONFIG } from '../../../support/project.mjs';
import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve, status } from '../../web/server.mjs';
import { advice, applying, flagsOf, InputProject, keeping, planIn } from './project.mjs';

const CONFIGURE = `each('configure', { 'a', 'b', 'c' }, function(host)
  fs.copy('conf', host)
  if host == 'c' then verify() end
end)`;
const READ = "local text = step('read', function() return fs.read 'conf' end)";
const CHECK = "step('check', verify)";
const hosts = (project) => ['a', 'b', 'c'].map((host) => project.read(host));
const corrected = (t, steps) => new InputProject(t, steps).failAndCorrect();

test('a resume names the file and its steps, and the plan updates every host', async (t) => {
  const project = await corrected(t, CONFIGURE);
  const finding = /conf has changed since "configure\/a", "configure\/b" used it/;
  assert.match(await project.exits(0, 'resume', '--dry-run'), finding);
  await project.exits(11, 'resume');
  const report = await project.exits(11, 'resume');
  assert.match(report, finding);
  assert.equal(flagsOf(planIn(report)), '--ANSWER configure');
  await project.applyChange(report);
  assert.deepEqual(hosts(project), ['new', 'new', 'new']);
});

test('--reuse holds until the file changes again, and restoring the file also answers', async (t) => {
  const project = await corrected(t, `${CONFIGURE} gate 'go'`);
  await project.follow(10, keeping(await project.exits(11, 'resume')));
  await project.exits(10, 'resume');
  project.write('conf', 'newer');
  await project.exits(11, 'resume');
  project.write('conf', 'new');
  await project.exits(0, 'resume', '--approve', 'go');
  assert.deepEqual(hosts(project), ['old', 'old', 'new']);
});

test('a rerun of one step leaves the question about the others', async (t) => {
  const project = await corrected(t, CONFIGURE);
  assert.match(await project.exits(11, 'resume', '--rerun', 'configure/a'), /since "configure\/b" used it/);
  await project.exits(0, 'resume', '--reuse', 'configure/b');
  assert.deepEqual(hosts(project), ['new', 'old', 'new']);
});

test('a terminal asks once about a loop', async (t) => {
  const project = await corrected(t, CONFIGURE);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"configure" is outdated/, 'e');
  await terminal.exits(0);
  assert.deepEqual(hosts(project), ['new', 'new', 'new']);
});

for (const [answer, expected] of [['--rerun', 'new'], ['--reuse', 'old']]) {
  test(`the web UI asks, and takes the answer ${answer}`, async (t) => {
    const project = await corrected(t, CONFIGURE);
    const [server, { run }] = [await serve(project), await status(project)];
    await server.submit((await server.form(run, 'resume')).fields);
    await server.shows(run, /conf has changed[^]*Decide…/);
    await server.act(run, 'resume', '', { 'verdict.1': answer });
    await server.shows(run, /Succeeded/);
    assert.deepEqual(hosts(project), [expected, expected, 'new']);
  });
}

const fund = (between = '') => `local rows = step('read', function() return fs.rows 'list' end) ${between}
each('fund', rows, { key = function(row) return row[1] end }, function(row)
  assert(#row[1] == 4, 'invalid address')
  process.sh('echo ' .. row[1] .. ' >>paid')
end)`;
const LIST = { list: '0xab\n0xc\n' };

test('a corrected list is read again, and nobody is paid twice', async (t) => {
  const project = await new InputProject(t, fund(), LIST).failAndCorrect({ list: '0xab\n0xcd\n' });
  const report = await project.exits(11, 'resume');
  assert.deepEqual(advice(report).map(flagsOf), ['--ANSWER read']);
  await project.applyChange(report);
  assert.deepEqual(project.lines('paid'), ['0xab', '0xcd']);
});

test('a paid item whose key was corrected is not paid again unasked', async (t) => {
  const project = await new InputProject(t, fund(), LIST).failAndCorrect({ list: '0xAB\n0xcd\n' });
  assert.match(await project.follow(11, applying(await project.exits(11, 'resume'))), /no longer has "fund\/0xab",/);
  await project.exits(11, 'resume');
  await project.exits(0, 'skip', '@last', 'fund/0xAB', '--reason', 'paid', '--allow-unknown-step');
  await project.exits(0, 'resume', '--reuse', 'fund/0xab');
  assert.deepEqual(project.lines('paid'), ['0xab', '0xcd']);
});

test('on_replay does not waive the question about a removed item', async (t) => {
  const project = new InputProject(t, fund(), LIST, "on_replay = 'repeat'");
  await project.failAndCorrect({ list: '0xcd\n' });
  const terminal = new TerminalRun(project, ['resume', '--rerun', 'read']);
  await terminal.answer(/no longer has/, 'u');
  await terminal.exits(0);
});

test('a rerun asks the gates again, although the stopped command had approved them', async (t) => {
  const project = new InputProject(t, fund("gate 'go'"), LIST);
  await project.exits(1, 'run', 'r.lua', '--approve', 'go');
  project.write('list', '0xab\n0xcd\n');
  await project.follow(10, applying(await project.exits(11, 'resume', '--approve', 'go')));
});

test('a gate shows the plan of the file that is deployed', async (t) => {
  const steps = `${READ} gate('go', { show = { plan = text } }) step('deploy', function() fs.copy('conf', 'live') end)`;
  const project = await new InputProject(t, steps).failAndCorrect(undefined, 10);
  assert.match(await project.exits(10, 'resume', '--approve', 'go'), /plan: new/);
  assert.ok(!project.exists('live'));
});

const UNSAFE = {
  'a backup in a later step': `${READ} step('back up', function() change 'touch backup' end) step('migrate', function() change ':' end)`,
  'a backup in the same step': "step('install', function() change 'touch backup' fs.copy('conf', 'live') end)",
  'a backup between upload and activation': "step('install', function() fs.copy('conf', 'next') change 'touch backup' change 'cp next live' end)",
  'a backup after the read': "step('back up', function() fs.read 'conf' change 'touch backup' end) step('migrate', function() change ':' end)",
  'a payment in the same step': "step('pay', function() process.sh { 'cat', stdin_file = 'conf' } end)",
  'a step that passes the content on': `${READ} step('parse', function() return text end) each('e', { 1 }, function() change ':' end)`,
};
for (const [name, steps] of Object.entries(UNSAFE)) {
  test(`nothing is repeated unasked: ${name}`, async (t) => {
    const report = await (await corrected(t, `${steps} ${CHECK}`)).exits(11, 'resume');
    assert.match(advice(report).map(flagsOf).join('\n'), /^--ANSWER .*$/);
    assert.doesNotMatch(planIn(report), /--rerun/);
  });
}

const NO_QUESTION = {
  'only an unfinished step used it': { steps: "step('s', function() fs.read 'conf' verify() end)" },
  'a wait polled it': { steps: "wait_until('w', { timeout = '1m' }, function() return fs.read 'conf' end)" },
  'it was absent': { steps: "step('s', function() pcall(fs.read, 'online') end)" },
  'it holds credentials': {
    steps: "step('s', function() change 'echo password >conf' fs.rows { 'conf', keep = { key = '/0/0' } } end)",
  },
  'the run wrote it': { steps: `${READ} step('w', function() fs.write('conf', 'new') end)` },
  'a command of the run replaced it': { steps: `${READ} step('w', function() change 'printf new >conf' end)` },
  'on_replay decides': { steps: "step('read', { on_replay = 'reuse' }, function() fs.read 'conf' end)" },
  'an open manual step names it': { steps: `${READ} manual('edit', { text = 'Edit conf.' })`, code: 10, flags: ['--approve', 'edit'] },
};
for (const [name, { steps, code = 1, flags = [] }] of Object.entries(NO_QUESTION)) {
  test(`no question: ${name}`, async (t) => {
    const project = await new InputProject(t, `${steps} ${CHECK}`).failAndCorrect(undefined, code);
    const output = await project.exits(0, 'resume', ...flags);
    assert.doesNotMatch(output, /has changed since/);
  });
}

test('a file that is generated again before its use has not changed since', async (t) => {
  const project = await corrected(t, "step('pack', function() change 'cp conf archive' end) step('install', function() fs.read 'archive' verify() end)");
  assert.doesNotMatch(await project.exits(0, 'resume', '--rerun', 'pack'), /has changed since/);
});

/** Returns a project whose run was killed after `script`, and whose processes have all ended. */
async function killedAfter(t, script) {
  const project = new InputProject(t, `${READ}
    step('w', function() change 'test -e online || { sleep 0.05; ${script}; kill -9 $PPID; }' end)
    step('use', function() fs.write('used', text) end)`);
  await project.exits(null, 'run', 'r.lua');
  await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.05; touch online');
  return project;
}

test('a correction after a kill during a command stops the resume', async (t) => {
  const project = await killedAfter(t, 'printf new >prepared');
  await project.sh('mv prepared conf');
  assert.match(await project.exits(0, 'resume', '--dry-run'), /conf has changed since "read" used it. This plan/);
  assert.match(await project.exits(11, 'resume'), /conf has changed since "read" used it/);
  await project.follow(0, 'runbook rewind @last --to read --yes');
  assert.equal(project.read('used'), 'new');
});

test('no question: the killed command changed the file', async (t) => {
  const project = await killedAfter(t, 'printf new >conf; touch -d +1hour conf');
  assert.doesNotMatch(await project.exits(0, 'resume'), /has changed/);
});

test('if nothing shows when the killed command ended, a change after the start of its step asks', async (t) => {
  const project = await killedAfter(t, 'true');
  await project.sh('rm .runbook/runs/*/children.lock; printf new >conf');
  assert.match(await project.exits(11, 'resume'), /conf has changed/);
});

test('a kill outside a side effect does not hide a later correction', async (t) => {
  const steps = `${READ} wait_until('w', { timeout = '1m' }, function()
    return process.sh { 'test -e online || { until runbook status | grep -q "ok  *read"; do :; done; kill -9 $PPID; }', reads = true }
  end)`;
  const project = await new InputProject(t, steps).failAndCorrect({}, null);
  await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.05; printf new >conf');
  assert.match(await project.exits(0, 'resume'), /conf has changed.*so this resume repeats "read"/);
});

test('in another checkout, only a file that Git does not ignore is compared', async (t) => {
  const project = new InputProject(t, `${READ} step('local', function() fs.read 'ignored' end) ${CHECK}`);
  await project.sh('mkdir a; mv r.lua conf a; cd a; git init -q; echo ignored >.gitignore; echo a >ignored');
  await project.follow(1, 'cd a; runbook run r.lua');
  const report = await project.follow(1, 'cp -r a b; rm -r a; cd b; echo b | tee conf >ignored; runbook resume');
  assert.deepEqual([...new Set(report.match(/\w+(?= has changed since)/g))], ['conf']);
});

test('templates, manifest directories and the inputs of a library are compared', async (t) => {
  const project = new InputProject(t, `step('render', function() require('template').render_file 'conf' end)
    step('diff', function() require('kubectl').diff { 'manifests', context = 'test', namespace = 'web' } end)
    step('put', function() require('shelf').put 'book' end) ${CHECK}`, {
    conf: 'old', book: 'old', 'manifests/a.yaml': 'kind: A',
    'lib/shelf.lua': 'local M = {}\n--- Puts.\n--- Effect: idempotent\n--- Input: file\n--- @param file path\nfunction M.put(file) end\nreturn M',
  });
  project.install('kubectl', `case "$*" in
    *view*) echo '${KUBECONFIG}' ;;
    *version*) echo '{"clientVersion":{"gitVersion":"v1.31.0"}}' ;;
  esac`);
  await project.failAndCorrect({ conf: 'new', book: 'new', 'manifests/b.yaml': 'kind: B' });
  const report = await project.exits(11, 'resume');
  assert.match(report, /book has changed since "put"[^]*conf has changed since "render"[^]*manifests\/\*\S+ has changed since "diff"/);
  await project.applyChange(report);
});

test('similar steps share one record', async (t) => {
  const project = new InputProject(t, "for i = 1, 50 do step('s' .. i, function() fs.read 'conf' end) end");
  assert.equal((await project.exits(0, 'run', 'r.lua', '-o', 'json')).match(/"key":"usage /g).length, 1);
});
