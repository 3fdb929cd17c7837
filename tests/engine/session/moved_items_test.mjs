// A finished item of `each` whose key contains a path must not run again after the project has moved.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

/** Runs a loop over one key in old/NAME until a gate, and moves the project to new/NAME. */
async function movedRun(t, name, recipe, key) {
  const project = new Project(t);
  project.write(`old/${name}/.git/HEAD`, '');
  project.write(`old/${name}/caller.lua`, "run_recipe 'loop.lua'");
  project.write(`old/${name}/loop.lua`, `local process = require 'process'
    local p = recipe { params = { root = param.path { default = '.' },
      inside = param.path { default = 'out' }, outside = param.path { default = '../data' } } }
    local cwd = setup(function() return process.run { 'pwd', reads = true }.text end)
    each('pay', { ${key.replace('$TOP', project.root)} }, function() process.sh 'echo paid >>"$HOME/effects"' end)
    gate 'go'`);
  const runIn = (parent, ...args) => project.start('sh', '-c', 'cd "$0" && "$@"', `${parent}/${name}`, runbook, ...args).ended;
  const first = await runIn('old', 'run', recipe);
  assert.equal(first.code, 10, first.output);
  await project.sh('mv old new');
  return { project, runIn };
}

// Jenkins names the workspace of the branch feature/a "feature%2Fa".
for (const name of ['app', 'feature%2Fa']) {
  for (const recipe of ['loop.lua', 'caller.lua']) {
    for (const key of ['cwd', "cwd .. ':/mnt'", 'p.root', 'p.inside', "p.inside .. '.log'", "p.outside .. '-1'"]) {
      test(`the item ${key} of ${name}/${recipe} runs once`, async (t) => {
        const { project, runIn } = await movedRun(t, name, recipe, key);
        const choices = key.startsWith('cwd') ? ['new'] : ['new', 'parameters', 'old'];
        for (const flags of [[], ...choices.map((choice) => ['--paths', choice])]) {
          const { code, output } = await runIn('new', 'resume', ...flags);
          assert.ok([10, 12].includes(code), output);
          assert.deepEqual(project.lines('effects'), ['paid'], `resume ${flags.join(' ')}\n${output}`);
        }
        await project.sh('mv new old');
        const last = await runIn('old', 'resume');
        assert.deepEqual([last.code, project.lines('effects')], [10, ['paid']], last.output);
      });
    }
  }
}

test('an item in a sibling directory with a longer name does not stop the run', async (t) => {
  const { project, runIn } = await movedRun(t, 'app', 'loop.lua', "'$TOP/old/app-data/x'");
  const { code, output } = await runIn('new', 'resume');
  assert.deepEqual([code, project.lines('effects')], [10, ['paid']], output);
});

test('--paths new does not repeat an item that adds a suffix to a recorded project root', async (t) => {
  const { project, runIn } = await movedRun(t, 'app', 'loop.lua', "step('root', function() return cwd end) .. '-1'");
  const { code, output } = await runIn('new', 'resume', '--paths', 'new');
  assert.deepEqual([code, project.lines('effects')], [12, ['paid']], output);
});
