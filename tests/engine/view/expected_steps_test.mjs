// Every view of an unfinished run lists the steps that its source still has.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const HELPERS = 'local function work(name) step(name, function() end) end';
const STOP = "local function stop() step('stop', function() fail 'no' end) end";
const RELEASE = "work 'build' gate('go live', { text = 'This **cannot be undone**.' }) work 'tag' work 'push'";

function projectWith(t, recipe) {
  const project = new Project(t);
  project.write('r.lua', `${HELPERS} ${recipe.includes('stop()') ? STOP : ''}\n${recipe}`);
  return project;
}

async function expected(project) {
  const { expected: found } = JSON.parse(await project.exits(0, 'status', '-o', 'json'));
  return found?.steps.map(({ path, items }) => (items ? `${path} ${items}` : path));
}

test('a first run shows its remaining steps in its error report, in status and in the report', async (t) => {
  const project = projectWith(t, RELEASE);
  assert.match(await project.exits(10, 'run', 'r.lua'), /This cannot be undone\.\n +then +expected: tag, push\n/);
  assert.match(await project.exits(0, 'status'), /waiting +go live.*\n\nExpected next .*\n {2}tag\n {2}push\n\n/);
  assert.deepEqual(await expected(project), ['tag', 'push']);
  assert.match(await project.exits(0, 'report', '--format', 'markdown'), /### Expected steps\n\n.*\n\n- `tag`\n- `push`\n/);
  assert.match(await project.exits(0, 'report'), /<h2>Expected steps<\/h2>[^]*>tag<[^]*>push</);
  assert.doesNotMatch(await project.exits(10, 'resume', '-o', 'quiet'), /expected/);
  await project.exits(0, 'resume', '--approve', 'go live');
  assert.doesNotMatch(await project.exits(0, 'status'), /Expected/);
  assert.equal(await expected(project), undefined);
});

test('a gate and a question at a terminal show them above the answers', async (t) => {
  const project = projectWith(t, `${RELEASE} ask('where', { region = param.string {} }) work 'announce'`);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.answer(/This cannot be undone\.\n +Expected next: tag, push, where, announce\n +\[a\]pprove/, 'a');
  await terminal.shows(/Expected next: announce\nregion/);
});

const ROLLOUT = (stopsAt) => `each('roll', { 'a', 'b', 'c' }, function(host)
  work 'drain' if host == '${stopsAt}' then stop() end work 'upgrade' end)`;
const CASES = {
  'a branch that was not taken': ["if env('NEVER', '') ~= '' then work 'other' end stop() work 'z'", ['z']],
  'the rest of an unfinished step': ["step('outer', function() work 'a' stop() work 'b' end) work 'z'", ['outer/b', 'z']],
  'a step that stands for its nested steps': ["stop() step('outer', function() work 'a' end) group('g', function() work 'b' end)", ['outer', 'g/b']],
  'a finished step': ["step('outer', function() if env('NEVER', '') ~= '' then work 'a' end end) error 'no'", []],
  'the rest of a loop and of its item': [`${ROLLOUT('b')} work 'z'`, ['roll 1', 'roll/…/upgrade', 'z']],
  'a finished loop': [`${ROLLOUT('none')} error 'no'`, []],
  'concurrent branches': ["parallel('both', { a = function() stop() work 'x' end, b = function() work 'y' end }, { keep_going = true }) work 'z'", ['both/a/x', 'z']],
  'computed names': ["local v = env('V', '1') work('build ' .. v) work(v) stop() work('ship ' .. v) work(v .. v .. '!')", ['ship …', '……!']],
  'handlers': ["finally(function() work 'clean' end) stop()", []],
};
for (const [name, [recipe, steps]] of Object.entries(CASES)) {
  test(`the expected steps with ${name}`, async (t) => {
    const project = projectWith(t, recipe);
    await project.exits(1, 'run', 'r.lua');
    assert.deepEqual(await expected(project), steps);
  });
}

test('a skip in advance, a rewind, an edit and a missing source change the list', async (t) => {
  const project = projectWith(t, "work 'a' work 'b' stop() work 'c' work 'd' work 'e'");
  await project.exits(1, 'run', 'r.lua');
  await project.exits(0, 'skip', '@last', 'd', '--reason', 'not needed');
  assert.deepEqual(await expected(project), ['c', 'e']);
  await project.exits(0, 'rewind', '@last', '--to', 'b', '--yes');
  assert.deepEqual(await expected(project), ['b', 'stop', 'c', 'e']);
  project.write('r.lua', `${HELPERS} work 'a' work 'b' require(env 'LIBRARY')`);
  assert.match(await project.exits(0, 'status'), /Expected next .*\n {2}b\n {2}and perhaps others\n/);
  await project.sh('rm r.lua');
  assert.doesNotMatch(await project.exits(0, 'status'), /Expected/);
});

test('status counts the end of a long list, and --all has all of it', async (t) => {
  const project = projectWith(t, `stop() ${Array.from({ length: 15 }, (_, index) => `work 's${index}'`).join(' ')}`);
  await project.exits(1, 'run', 'r.lua');
  assert.match(await project.exits(0, 'status'), /s11\n {2}and 3 more \(--all lists them\)\n/);
  assert.match(await project.exits(0, 'status', '--all'), /s13\n {2}s14\n/);
});

test('a report mentions the cleanup only if the recipe has one', async (t) => {
  for (const [handler, row] of [['', false], ["finally(function() work 'clean' end)", true]]) {
    const project = projectWith(t, `${handler} stop()`);
    await project.exits(1, 'run', 'r.lua');
    assert.equal(/cleanup: `pending/.test(await project.exits(0, 'report', '--format', 'markdown')), row);
  }
});
