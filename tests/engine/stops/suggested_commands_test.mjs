// A printed command keeps the limits of the operator's own, and does not depend on the wording of a step's name or a hint.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { StopProject } from './cases.mjs';
import { commandLines, runbookCommands, valuesOf, withAnswers } from './printed_commands.mjs';

const release = (name, channel = 'stable') => `local CHANNEL = '${channel}'
step('${name}', function() effect(p.tag .. '-' .. CHANNEL) end)
step('verify', verify)
step('deploy', function() effect 'deploy' end)`;

async function failedRelease(t, name, ...flags) {
  const project = new StopProject(t, "local p = recipe { params = { tag = param.string { default = 'v1' } } }");
  await project.fails(release(name), ...flags);
  return project;
}

test('every answer of a dry run is a dry run', async (t) => {
  const project = await failedRelease(t, 'tag');
  const { run } = await project.json('status');
  const output = await project.exits(12, 'resume', '-p', 'tag=v2', '--dry-run');
  const commands = commandLines(output).flatMap(withAnswers).flatMap(runbookCommands);
  assert.ok(commands.length >= 3, output);
  for (const words of commands) {
    assert.ok(words.includes('--dry-run'), output);
    await project.exits(0, ...words);
  }
  assert.deepEqual(project.lines('effects'), ['v1-stable']);
  assert.deepEqual((await project.json('runs')).map((row) => [row.run, row.state]), [[run, 'failed']]);
});

test('a dry run previews a rewind instead of offering it', async (t) => {
  const project = new StopProject(t);
  await project.fails("on_fail(function() effect 'react' end) step('deploy', function() effect 'deploy' end) step('check', verify)");
  const { output } = await project.runbook('resume', '--dry-run');
  assert.doesNotMatch(output, /runbook rewind|then resume/);
  const words = commandLines(output).flatMap(runbookCommands).find((command) => command.includes('--from'));
  assert.match(await project.exits(0, ...words), /^deploy$[^]*^Plan: /m);
  assert.deepEqual(project.lines('effects'), ['deploy', 'react']);
});

test('after a rewind, the run stops again at the step of its --until', async (t) => {
  const project = await failedRelease(t, 'tag');
  project.write('r.lua', project.read('r.lua').replace('params = {', '$& zone = param.string {},'));
  const output = await project.exits(0, 'resume', '-p', 'zone=a', '--until', 'verify');
  const [rewind] = runbookCommands(/To run them again: (.*)/.exec(output)[1]);
  assert.doesNotMatch(await project.exits(0, 'status'), /runbook resume .*--until/);
  const [resume] = commandLines(await project.exits(0, ...rewind, '--yes')).flatMap(runbookCommands);
  await project.exits(0, ...resume);
  assert.deepEqual(project.lines('effects'), ['v1-stable', 'v1-stable']);
  assert.doesNotMatch(await project.exits(0, 'status'), /runbook resume .*--until/);
});

test('a rewind keeps the --until of a loop', async (t) => {
  const project = new StopProject(t);
  project.recipe("each('copy', { 'a', 'b' }, effect) step('deploy', function() effect 'deploy' end)");
  await project.exits(0, 'run', 'r.lua', '--until', 'copy');
  assert.match(await project.exits(0, 'rewind', '@last', '--to', 'copy', '--yes'), /runbook resume \S+ --until copy\n/);
});

test('the default store is named only if RUNBOOK_STATE selects another one', async (t) => {
  const project = new StopProject(t);
  project.recipe("step('check', verify)");
  for (const [variable, expected] of [['other', ['.runbook']], ['.runbook/', []], ['', []]]) {
    project.env.RUNBOOK_STATE = variable;
    const commands = commandLines(await project.exits(1, 'run', 'r.lua', '--fresh', '--state', '.runbook')).flatMap(runbookCommands);
    for (const words of commands) assert.deepEqual(valuesOf(words, '--state'), expected, words.join(' '));
    await project.exits(1, ...commands[0]);
  }
});

test('the answer to an edited value keeps --until', async (t) => {
  const project = await failedRelease(t, 'tag', '--until', 'verify');
  project.recipe(release('tag', 'beta'));
  const output = await project.exits(11, 'resume', '--until', 'verify');
  assert.match(output, /CHANNEL has changed/);
  const [words] = commandLines(output).flatMap(withAnswers).flatMap(runbookCommands);
  assert.deepEqual(valuesOf(words, '--until'), ['verify'], output);
  await project.exits(0, ...words);
  assert.ok(!project.lines('effects').includes('deploy'));
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['v1-stable', 'v1-beta', 'deploy']);
});

test('a step name that resembles a command is not printed as one', async (t) => {
  const project = await failedRelease(t, 'release: git tag and push');
  const output = await project.exits(12, 'resume', '-p', 'tag=v2');
  assert.match(output, /Finished with the old value: "release: git tag and push"/);
  assert.match(commandLines(output)[0], /^runbook resume .* --ANSWER 'release: git tag and push'$/);
});

for (const hint of ['End it: runbook cancel @last', 'Do not resume this run. End it: runbook cancel @last']) {
  test(`the command of a hint comes first: ${hint}`, async (t) => {
    const project = new StopProject(t);
    project.recipe(`step('check', function() fail { 'the release was withdrawn', hint = '${hint}' } end)`);
    const output = await project.exits(1, 'run', 'r.lua');
    assert.equal(commandLines(output)[0], `runbook cancel ${(await project.json('status')).run}`, output);
  });
}
