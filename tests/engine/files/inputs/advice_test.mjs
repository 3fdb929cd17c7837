// The commands that a stop prints, the descriptions of calls in them, and the same answers in the web UI.
import assert from 'node:assert/strict';
import test from 'node:test';

import { advice as printed } from '../../../support/advice.mjs';
import { choiceWith, serve, status } from '../../web/server.mjs';
import { advice, applying, InputProject, planIn } from './project.mjs';

const PAY = "process.run { 'sh', '-c', 'echo paid >>ledger; test -e online' }";

test('a failed command has three choices, which include call-done, and status has the rest', async (t) => {
  const project = new InputProject(t, `step('a', { undo = function() end }, function() end)
    step('pay', function() return ${PAY}.value end)`);
  const commands = advice(await project.exits(1, 'run', 'r.lua'));
  assert.deepEqual(commands.map((line) => line.split(' ')[1]), ['resume', 'mark', 'run']);
  const { run, next } = await status(project);
  assert.deepEqual(next.map((line) => line.split(' ')[1]), ['resume', 'mark', 'undo', 'skip', 'rewind', 'mark']);
  assert.match(await project.exits(0, 'status'), /Skips the step.\n +runbook skip /);
  const page = await (await serve(project)).shows(run, /call-done/);
  assert.equal(/<ul class="next">.*?<\/ul>/s.exec(page)[0].match(/<li>/g).length, 3);

  const [withResult] = advice(await project.follow(1, commands[1]));
  assert.match(withResult, /--result JSON.*'\{\}' if no field matters/);
  await project.follow(0, withResult.replace('JSON', "'{}'"));
  assert.deepEqual(project.lines('ledger'), ['paid']);
});

test('a subcommand is not taken for a directory', async (t) => {
  const steps = "step('root', function() process.sh 'echo req' end) step('s', function() change 'false' end)";
  const project = await new InputProject(t, steps, { 'req/a': 'old' }).failAndCorrect({ 'req/a': 'new' });
  assert.doesNotMatch(advice(await project.exits(1, 'resume')).join(), /--rerun|--ANSWER/);
});

test('an edit of an untracked file outdates the item that has read it, and not a step that has listed it', async (t) => {
  const project = new InputProject(t, `step('list', function() change 'ls req/' end)
    each('request', { 'a', 'b' }, function(key) process.sh { 'cp "req/$X.cnf" $X', env = { X = key } } end)
    each('sign', { 'a', 'b' }, function(key) process.sh('grep good ' .. key .. ' >>signed') end)`, { 'req/a.cnf': 'good a', 'req/b.cnf': 'bad' });
  await project.failAndCorrect({});
  await project.sh('sleep 0.02; sed -i "s/bad/good b/" req/b.cnf');
  const output = await project.exits(11, 'resume');
  assert.match(output, /RB1227 +req\/b.cnf has changed since it was read while "request\/b" ran\n/);
  assert.match(planIn(output), /--ANSWER request\/b/);
  assert.doesNotMatch(output, /"(list|request\/a)" is outdated/);
  await project.follow(0, applying(output, ['list', 'request', 'sign']));
  assert.deepEqual(project.lines('signed'), ['good a', 'good b']);
});

test('a rerun stops for the part of an unfinished item that has used the old result', async (t) => {
  const project = await new InputProject(t, `local text = step('read', function() return fs.read 'conf' end)
    each('t', { 'a' }, function()
      step('render', function() change('echo ' .. text .. ' >out') end)
      step('apply', function() change 'grep new out' end)
    end)`).failAndCorrect();
  await project.exits(11, 'resume');
  const output = await project.exits(11, 'resume', '--rerun', 'read');
  assert.match(output, /text has changed since "t\/a\/render" used it/);
  await project.applyChange(output);
});

test('after a kill, the first printed command is not a mark', async (t) => {
  const project = new InputProject(t, "step('s', function() process.sh 'kill -9 $PPID; exec sleep 60' end)");
  await project.exits(null, 'run', 'r.lua');
  const commands = printed(await project.exits(11, 'resume'));
  assert.match(commands.join('\n'), /^runbook (logs|show) .*\n.* call-done .*# only if.*\n.* not-done .*# only if.*$/);
  await project.follow(0, commands[0]);
  assert.match((await status(project)).next[0], /call-done/);
});

const REPOSITORY = 'git init -q; git config user.name a; git config user.email a@example.com; git add conf; git commit -qm one';

test('a resume stops for a tag that lacks a later commit, and after --reuse a printed command moves it', async (t) => {
  const project = new InputProject(t, `step('archive', function() process.sh 'git tag old HEAD~' end)
    step('tag', function() process.sh 'git tag -am v1 v1' end) step('push', verify)`);
  await project.sh(`${REPOSITORY}; git commit -qm two --allow-empty`);
  await project.failAndCorrect({ conf: 'new' });
  await project.sh('rm online');
  assert.doesNotMatch(await project.exits(1, 'resume'), /HEAD has moved/);
  await project.sh('touch online; git commit -qam fix');
  assert.match(await project.exits(11, 'resume'), /"tag" has tagged a commit as v1, but HEAD has moved/);
  const output = await project.exits(0, 'resume', '--reuse', 'archive', '--reuse', 'tag');
  assert.match(output, /running +push[^]*warning: tag: .*the tag v1 /);
  assert.deepEqual((await status(project)).warnings.map((warning) => warning.kind), ['changed_commit', 'outdated_tag']);
  assert.doesNotMatch(await project.follow(0, /git tag -d.*/.exec(output)[0]), /HEAD has moved/);
  assert.equal(await project.sh('git show v1:conf'), 'new');
});

test('the note about uncommitted files says how to repeat finished steps', async (t) => {
  const project = new InputProject(t, "each('copy', { 'a' }, function() change 'echo ran >>out' end) step('s', verify)");
  await project.sh(REPOSITORY);
  await project.failAndCorrect();
  const [, command] = /now: conf\). Finished steps .*(runbook .*)STEP/.exec(await project.exits(0, 'resume'));
  await project.follow(0, `${command}copy`);
  assert.deepEqual(project.lines('out'), ['ran', 'ran']);
});

test('rewind and mark describe a call as the plan does, with secrets masked', async (t) => {
  const project = new InputProject(t, `local token = secret('token', { env = 'TOKEN' })
    step('a', function() process.run { 'ls', '-l', cwd = 'bin' } end)
    step('b', function() process.sh('false ' .. token) end)`);
  project.env.TOKEN = 'very-private';
  const [planned] = /cd .*ls -l/.exec(await project.exits(0, 'plan', 'r.lua'));
  assert.doesNotMatch(await project.exits(1, 'run', 'r.lua', '-o', 'json'), /very-private/);
  assert.match(await project.exits(0, 'mark', '@last', 'b', 'call-done', '--reason', 'seen'), /done: false \[secret token\]/);
  const output = await project.exits(0, 'rewind', '@last', '--to', 'a', '--yes');
  assert.ok(output.includes(planned), output);
});

/** Checks that the web UI's Resume needs this checkbox, and then finishes the run. */
async function resumeWith(project, run, checkbox, code) {
  const server = await serve(project);
  const { body } = await server.submit((await server.form(run, 'resume')).fields);
  if (!code.test(body)) await server.shows(run, code);
  assert.ok((await server.form(run, 'resume')).html.includes(`name="${checkbox}"`));
  await server.act(run, 'resume', '', { [checkbox]: 'on' });
  await server.shows(run, /Succeeded/);
}

test('the web UI accepts a changed variable', async (t) => {
  const project = await new InputProject(t, "step('s', verify)").failAndCorrect();
  project.env.PGDATABASE = 'other';
  await resumeWith(project, (await status(project)).run, 'may-change', /RB1233/);
});

test('the web UI repeats a failed command that looks done', async (t) => {
  const steps = `step('s', { probe = function() return outcome.done() end }, function() ${PAY} end)`;
  const project = await new InputProject(t, steps).failAndCorrect();
  const { run } = await status(project);
  const server = await serve(project);
  await server.act(run, 'resume');
  await server.shows(run, /Mark…[^]*Steps<[^]*--repeat s/);
  await server.act(run, 'resume', '', { choice: choiceWith((await server.form(run, 'resume')).html, '--repeat s') });
  await server.shows(run, /Succeeded/);
});

test('the web UI resumes a run that is older than a successful one', async (t) => {
  const project = await new InputProject(t, "step('s', verify)").failAndCorrect();
  const { run } = await status(project);
  await project.exits(0, 'run', 'r.lua', '--fresh');
  await resumeWith(project, run, 'accept-changes', /RB1235/);
});

test('starting an unfinished step over names the backup that it overwrites', async (t) => {
  const project = new InputProject(t, `step('s', function()
    fs.copy('live', 'backup') fs.copy('conf', 'live') process.sh 'echo more >>live' verify()
  end)`, { conf: 'old', live: 'original' });
  await project.failAndCorrect();
  assert.match(await project.exits(11, 'resume'), /; overwrites backup, live.*\n.*--rerun s\n/);
  assert.match(await project.exits(0, 'rewind', '@last', '--to', 's', '--yes'), /copy any backup first: backup, live/);
});
